// Which blocks of a table are not what was written, and which keys they held.
#pragma once

#include "Directory.h"
#include "Formats.h"

namespace marquee {

/// Neighbouring blocks that are damaged; or the whole table, where nothing says where its blocks lie.
struct TableHole {
  std::string what;
  uint64_t offset = 0;
  uint64_t bytes = 0;
  /// What is lost lies between these, both included.
  std::string firstKey;
  std::string lastKey;
};

/// Reads every block. A block that the disk cannot read, while it reads others, is damaged too.
/// `mended`, unless null, becomes the table with nothing in its holes: as long as before, so that the manifest stands.
/// Returns an errno where the disk reads nothing now.
int CheckTable(const Directory& directory, uint64_t number, const TableFile& table, std::vector<TableHole>* holes,
               std::string* mended = nullptr);

/// The same without reading it: whether it is there, and as long as it should be.
int CheckTableSize(const Directory& directory, uint64_t number, const TableFile& table, std::vector<TableHole>* holes);

/// Whether a row can be read from a table.
bool HasKeys(const Directory& directory, uint64_t number);

}  // namespace marquee
