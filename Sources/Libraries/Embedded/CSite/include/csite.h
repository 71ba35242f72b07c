// The web apps' files, as Tools/embed-site lists them, taken in when this is built.
#pragma once
#include <stddef.h>

typedef struct {
  const char *_Nonnull path;
  const unsigned char *_Nonnull bytes;
  size_t size;
} csite_file;

size_t csite_count(void);
csite_file csite_file_at(size_t index);
