#include <errno.h>
#include <iconv.h>
#include <string.h>
#include <uchardet/uchardet.h>
