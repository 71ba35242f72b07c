// What the page cache has of a file. The event loop asks, so nothing here may wait for the disk.
#define _GNU_SOURCE
#include <errno.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

#include "CUV.h"

enum { pages_per_call = 1024 };

int cuv_is_in_memory(int file, size_t count) {
  if (count == 0) return 1;
  char *mapped = mmap(0, count, PROT_READ, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) return 0;
  size_t page = (size_t)sysconf(_SC_PAGESIZE);
  unsigned char flags[pages_per_call];
  int is_resident = 1;
  for (size_t offset = 0; is_resident && offset < count; offset += pages_per_call * page) {
    size_t length = count - offset < pages_per_call * page ? count - offset : pages_per_call * page;
    is_resident = mincore(mapped + offset, length, flags) == 0;
    for (size_t index = 0; is_resident && index * page < length; index++) is_resident = flags[index] & 1;
  }
  munmap(mapped, count);
  return is_resident;
}

int64_t cuv_read_cached(int file, void *bytes, size_t count, int64_t offset) {
  struct iovec space = {bytes, count};
  ssize_t result = preadv2(file, &space, 1, offset, RWF_NOWAIT);
  return result < 0 ? -errno : result;
}
