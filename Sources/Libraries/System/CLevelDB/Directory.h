// A database's directory, whose files are read and replaced as a whole. Errors are errno values.
#pragma once

#include "Files.h"

namespace marquee {

struct Directory {
  Files* files;
  std::string path;

  std::string PathOf(const std::string& name) const { return path + "/" + name; }
  int Read(const std::string& name, std::string* bytes) const;
  /// The old file or the new one is there at any moment; after a loss of power only where it `isSynced`.
  int Replace(const std::string& name, const std::string& bytes, bool isSynced = true) const;
  int Cut(const std::string& name, uint64_t bytes) const;
};

}  // namespace marquee
