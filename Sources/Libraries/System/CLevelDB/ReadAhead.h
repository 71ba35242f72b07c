// Reads many blocks at a time, for a reader that goes through a file in order.
#pragma once

#include "Files.h"

namespace marquee {

class ReadAhead {
 public:
  /// As `File::ReadAt`.
  ssize_t Read(const File& file, uint64_t offset, char* into, size_t count) {
    if (count >= kBytes) return file.ReadAt(offset, into, count);
    if (offset < offset_ || offset + count > offset_ + buffer_.size()) {
      buffer_.resize(kBytes);
      offset_ = offset;
      ssize_t got = file.ReadAt(offset, buffer_.data(), buffer_.size());
      buffer_.resize(got < 0 ? 0 : static_cast<size_t>(got));
      if (got < 0) return got;
    }
    return static_cast<ssize_t>(buffer_.copy(into, count, offset - offset_));
  }

 private:
  static constexpr size_t kBytes = 128 << 10;

  std::string buffer_;
  uint64_t offset_ = 0;
};

}  // namespace marquee
