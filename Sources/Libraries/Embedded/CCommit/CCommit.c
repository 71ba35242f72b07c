// Tools/build overwrites this section after linking, so that one build serves every commit with the same sources.
#include "CCommit.h"

__attribute__((used, section(".marquee_commit"))) const char marquee_commit_text[80] = "unknown";

const char* marquee_commit(void) { return marquee_commit_text; }
