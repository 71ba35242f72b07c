// The signal handler. It goes from the safest step to the riskiest, and writes each result at once: the signal, the
// stack's addresses, then their names. GCC's libbacktrace unwinds and reads the symbols without malloc. Demangling
// does allocate, so an alarm ends a report that hangs.
#define _GNU_SOURCE
#include <backtrace.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "CCrash.h"
#include "report_line.h"

extern const char __executable_start[], etext[];
char* swift_demangle(const char* name, size_t length, char* output, size_t* output_size, uint32_t flags);
__attribute__((weak)) char* __cxa_demangle(const char* name, char* output, size_t* output_size, int* status);

enum { max_frames = 48, signal_stack_bytes = 256 << 10, report_seconds = 10, log_wait_milliseconds = 200 };

static const char* const fatal_signals[NSIG] = {
    [SIGILL] = "SIGILL (a trap or an illegal instruction)",
    [SIGTRAP] = "SIGTRAP (a trap)",
    [SIGSEGV] = "SIGSEGV (a segmentation fault)",
    [SIGBUS] = "SIGBUS (a mapped file cannot be read)",
    [SIGFPE] = "SIGFPE (an arithmetic error)",
    [SIGABRT] = "SIGABRT (aborted)",
    [SIGSYS] = "SIGSYS (a forbidden system call)",
};

static const char* release_version;
static const char* release_commit;
static struct backtrace_state* symbols;
static pthread_key_t signal_stack_key;
static report_line path;

// Only the thread that crashes first uses the rest.
static pid_t reporting_thread;
static int first_signal;
static sigjmp_buf after_step;
static report_line line;
static int file = -1;
static bool is_log_blocked;
static uintptr_t frames[max_frames];
static int frame_count;

static void write_line(void) {
  report_end(&line);
  if (file >= 0 && write(file, line.bytes, line.count) < 0) file = -1;
  struct pollfd log = {.fd = STDERR_FILENO, .events = POLLOUT};
  is_log_blocked =
      is_log_blocked || poll(&log, 1, log_wait_milliseconds) == 0 || write(log.fd, line.bytes, line.count) < 0;
}

// An address in the binary is given as addr2line takes it. One in a shared library has no use outside this process.
static void append_address(uintptr_t address) {
  if (address >= (uintptr_t)__executable_start && address < (uintptr_t)etext) {
    report_append(&line, "0x");
    report_append_number(&line, address - (uintptr_t)__executable_start, 16, 1);
  } else {
    report_append(&line, "-");
  }
}

static void write_signal(void) {
  // The process may have run out of descriptors.
  close(STDIN_FILENO);
  if (path.count > 0) {
    report_append_number(&path, time(NULL), 10, 1);
    report_append(&path, ".log");
    file = open(path.bytes, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
  }
  report_begin(&line, "crashed");
  report_key(&line, "signal");
  report_value(&line, fatal_signals[first_signal]);
  report_key(&line, "version");
  report_value(&line, release_version);
  report_key(&line, "commit");
  report_value(&line, release_commit);
  write_line();
}

static void ignore_error(void* data, const char* message, int number) {}

static int add_frame(void* data, uintptr_t address) {
  // The frames before the faulting one are this handler's own.
  bool* has_passed_fault = data;
  if (*has_passed_fault && address != UINTPTR_MAX) frames[frame_count++] = address;
  if (address == frames[0]) *has_passed_fault = true;
  return frame_count == max_frames;
}

static void unwind(void) {
  bool has_passed_fault = false;
  backtrace_simple(symbols, 0, add_frame, ignore_error, &has_passed_fault);
}

static void write_addresses(void) {
  report_begin(&line, "stack");
  report_key(&line, "addresses");
  for (int index = 0; index < frame_count; index++) {
    if (index > 0) report_append(&line, " ");
    append_address(frames[index]);
  }
  write_line();
}

static void take_name(void* data, uintptr_t address, const char* name, uintptr_t start, uintptr_t size) {
  if (name == NULL) return;
  const char* readable = swift_demangle(name, strlen(name), NULL, NULL, 0);
  if (__cxa_demangle && strncmp(name, "_Z", 2) == 0) readable = __cxa_demangle(name, NULL, NULL, NULL);
  *(const char**)data = readable ? readable : name;
}

static void write_names(void) {
  // libbacktrace needs a descriptor too.
  close(STDOUT_FILENO);
  for (int index = 0; index < frame_count; index++) {
    const char* name = "unknown";
    backtrace_syminfo(symbols, frames[index], take_name, ignore_error, &name);
    report_begin(&line, "stack");
    report_key(&line, "frame");
    report_append_number(&line, index, 10, 1);
    report_key(&line, "function");
    report_value(&line, name);
    write_line();
  }
}

static void unblock(int number) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, number);
  pthread_sigmask(SIG_UNBLOCK, &set, NULL);
}

// By the original signal, so that a supervisor sees the cause and a core dump is still written.
static void end_process(int unused) {
  signal(first_signal, SIG_DFL);
  unblock(first_signal);
  raise(first_signal);
  // A container's first process ignores the signal.
  _exit(128 + first_signal);
}

// A fault within the step, as on a damaged stack, ends only that step.
static void attempt(void (*step)(void)) {
  if (sigsetjmp(after_step, 1) == 0) step();
}

static void handle(int number, siginfo_t* info, void* context) {
  pid_t reporter = __sync_val_compare_and_swap(&reporting_thread, 0, gettid());
  if (reporter != 0) {
    // Another process has sent this one, so nothing has faulted.
    if (info->si_code <= 0 && info->si_pid != getpid()) return;
    if (reporter == gettid()) siglongjmp(after_step, 1);
    while (true) pause();
  }
  first_signal = number;
  signal(SIGALRM, end_process);
  unblock(SIGALRM);
  alarm(report_seconds);
#if defined(__x86_64__)
  frames[frame_count++] = ((ucontext_t*)context)->uc_mcontext.gregs[REG_RIP];
#else
  frames[frame_count++] = ((ucontext_t*)context)->uc_mcontext.pc;
#endif
  attempt(write_signal);
  attempt(unwind);
  attempt(write_addresses);
  attempt(write_names);
  end_process(number);
}

static void free_signal_stack(void* memory) {
  sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
  free(memory);
}

void crash_prepare_thread(void) {
  if (symbols == NULL) return;
  for (int number = 1; number < NSIG; number++) {
    if (fatal_signals[number]) unblock(number);
  }
  void* memory = malloc(signal_stack_bytes);
  if (memory == NULL) return;
  pthread_setspecific(signal_stack_key, memory);
  sigaltstack(&(stack_t){.ss_sp = memory, .ss_size = signal_stack_bytes}, NULL);
}

void crash_install(const char* version, const char* commit) {
  release_version = strdup(version);
  release_commit = strdup(commit);
  // This path still opens the running binary after an upgrade has replaced its file.
  symbols = backtrace_create_state("/proc/self/exe", false, ignore_error, NULL);
  pthread_key_create(&signal_stack_key, free_signal_stack);
  crash_prepare_thread();
  struct sigaction action = {.sa_sigaction = handle, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER};
  for (int number = 1; number < NSIG; number++) {
    if (fatal_signals[number]) sigaction(number, &action, NULL);
  }
}

void crash_save_reports(const char* prefix, bool as_json) {
  path.count = 0;
  report_append(&path, prefix);
  line.is_json = as_json;
}
