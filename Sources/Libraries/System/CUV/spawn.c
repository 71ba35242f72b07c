// Confines a child between libuv's fork and its exec. libuv has no hook there, so this uses the C library's.
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "CUV.h"

struct request {
  int rules;
  int has_forked;
};

static _Thread_local struct request *current;
static pthread_once_t handlers_once = PTHREAD_ONCE_INIT;
static int handlers_result;

static void in_parent(void) {
  if (current) current->has_forked = 1;
}

static void in_child(void) {
  if (current && cuv_confine(current->rules) < 0) _exit(cuv_not_confined_status);
}

static void add_handlers(void) { handlers_result = -pthread_atfork(NULL, in_parent, in_child); }

int cuv_spawn_confined(uv_loop_t *loop, uv_process_t *process, const uv_process_options_t *options, int rules) {
  pthread_once(&handlers_once, add_handlers);
  struct request request = {.rules = rules};
  // After 1.52.1, libuv prefers posix_spawn, which runs no handlers. It still forks when it has to set the group.
  uv_process_options_t forking = *options;
  forking.flags |= UV_PROCESS_SETGID;
  forking.gid = getegid();
  current = &request;
  int result = uv_spawn(loop, process, &forking);
  current = NULL;
  if (result < 0 || (request.has_forked && handlers_result == 0)) return result;
  // A libuv that does not call fork has started the program unconfined.
  kill(process->pid, SIGKILL);
  return -ENOTSUP;
}
