// Builds one log line without allocating or locking, in the formats of Serve/LogLine.swift.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Text beyond the capacity is dropped. The bytes always end with a zero.
typedef struct {
  char bytes[4096];
  size_t count;
  bool is_json;
} report_line;

void report_append(report_line* line, const char* text);
void report_append_number(report_line* line, uint64_t number, unsigned base, int min_digits);

// Starts over with the time, the level and the event.
void report_begin(report_line* line, const char* event);
// Ends the previous value, and starts that of this key.
void report_key(report_line* line, const char* key);
// Appends the start of a text, with '?' for whatever would need escaping.
void report_value(report_line* line, const char* text);
void report_end(report_line* line);
