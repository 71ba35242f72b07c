#include "report_line.h"

#include <time.h>

enum { max_value_bytes = 600, seconds_per_day = 86400 };

static void append_byte(report_line* line, char byte) {
  if (line->count + 1 >= sizeof line->bytes) return;
  line->bytes[line->count++] = byte;
  line->bytes[line->count] = 0;
}

void report_append(report_line* line, const char* text) {
  while (*text) append_byte(line, *text++);
}

void report_append_number(report_line* line, uint64_t number, unsigned base, int min_digits) {
  if (number >= base || min_digits > 1) report_append_number(line, number / base, base, min_digits - 1);
  append_byte(line, "0123456789abcdef"[number % base]);
}

static int days_in_month(int year, int month) {
  static const int days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  bool is_leap_year = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
  return days[month] + (month == 1 && is_leap_year);
}

// gmtime_r takes a lock, so a signal handler cannot call it.
static void append_time(report_line* line) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  long day = now.tv_sec / seconds_per_day;
  long second = now.tv_sec % seconds_per_day;
  int months = 1970 * 12;
  for (; day >= days_in_month(months / 12, months % 12); months++) day -= days_in_month(months / 12, months % 12);
  const long parts[] = {months / 12, months % 12 + 1, day + 1, second / 3600, second / 60 % 60, second % 60};
  for (int index = 0; index < 6; index++) {
    report_append_number(line, parts[index], 10, 2);
    append_byte(line, "--T::."[index]);
  }
  report_append_number(line, now.tv_nsec / 1000000, 10, 3);
  append_byte(line, 'Z');
}

void report_begin(report_line* line, const char* event) {
  line->count = 0;
  report_append(line, line->is_json ? "{\"time\":\"" : "time=");
  append_time(line);
  report_append(line, line->is_json ? "\",\"level\":\"error\",\"event\":\"" : " level=error event=\"");
  report_append(line, event);
}

void report_key(report_line* line, const char* key) {
  report_append(line, line->is_json ? "\",\"" : "\" ");
  report_append(line, key);
  report_append(line, line->is_json ? "\":\"" : "=\"");
}

void report_value(report_line* line, const char* text) {
  for (int index = 0; text[index] && index < max_value_bytes; index++) {
    char byte = text[index];
    bool is_plain = byte >= ' ' && byte <= '~' && byte != '"' && byte != '\\';
    append_byte(line, is_plain ? byte : '?');
  }
}

void report_end(report_line* line) { report_append(line, line->is_json ? "\"}\n" : "\"\n"); }
