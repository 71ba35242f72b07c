// The files of Sources/UI/Site, taken in when this is built. All are texts.
#pragma once
#include <stddef.h>

typedef struct {
  const char *_Nonnull path;
  const unsigned char *_Nonnull text;
} csite_file;

size_t csite_count(void);
csite_file csite_at(size_t place);
