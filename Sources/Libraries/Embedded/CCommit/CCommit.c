// Tools/build overrides this symbol when it links, so that a new commit recompiles no Swift module.
#include "CCommit.h"

__attribute__((weak)) const char marquee_commit_text[] = "unknown";

const char* marquee_commit(void) { return marquee_commit_text; }
