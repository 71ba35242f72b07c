// <time.h> declares strptime only with _XOPEN_SOURCE, which Swift does not set.
#include <time.h>

char *strptime(const char *text, const char *form, struct tm *parts);
