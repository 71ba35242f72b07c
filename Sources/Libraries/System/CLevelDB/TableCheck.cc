// See TableCheck.h. LevelDB's own reader walks the table; the file below it looks at each block that is asked for.

#include "TableCheck.h"

#include <errno.h>

#include "leveldb/env.h"
#include "leveldb/iterator.h"
#include "leveldb/options.h"
#include "leveldb/table.h"

namespace marquee {
namespace {

using leveldb::Slice;
using leveldb::Status;

class WatchedTable final : public leveldb::RandomAccessFile {
 public:
  struct Block {
    uint64_t offset;
    size_t bytes;
  };

  /// Null from `Walk` where footer or index cannot be read.
  WatchedTable(const Directory& directory, uint64_t number) : directory_(directory) {
    std::string path = directory.PathOf(TableName(number));
    error = directory.files->Size(path, &bytes_);
    if (error == 0) error = directory.files->OpenFile(path, Open::kRead, &file_);
    leveldb::Options options;
    leveldb::Table* table = nullptr;
    if (error == 0) (void)leveldb::Table::Open(options, this, bytes_, &table);
    table_.reset(table);
  }

  bool IsReadable() const { return table_ != nullptr; }

  /// Stands on the first key. Without `wantsKeys` it has passed all blocks, and unpacked none.
  std::unique_ptr<leveldb::Iterator> Walk(bool wantsKeys) {
    wantsKeys_ = wantsKeys;
    damaged.clear();
    std::unique_ptr<leveldb::Iterator> iterator(table_->NewIterator(leveldb::ReadOptions()));
    iterator->SeekToFirst();
    return iterator;
  }

  Status Read(uint64_t offset, size_t count, Slice* result, char* scratch) const override {
    std::string_view bytes(scratch, count);
    bool isFooter = offset + count == bytes_;
    bool isGood = ReadWhole(offset, scratch, count) && (isFooter ? IsSoundFooter(bytes, offset) : IsSealed(bytes));
    if (!isGood) damaged.push_back({offset, count});
    if (isGood && copy != nullptr) copy->replace(offset, count, bytes);
    *result = Slice(scratch, count);
    return isGood && wantsKeys_ ? Status::OK() : Status::Corruption("");
  }

  mutable std::vector<Block> damaged;
  /// The disk has failed as a whole.
  mutable int error = 0;
  /// Gets the good blocks.
  std::string* copy = nullptr;

  /// Footer and index, once more.
  void CopyFrame() {
    wantsKeys_ = true;
    leveldb::Table* table = nullptr;
    if (!leveldb::Table::Open(leveldb::Options(), this, bytes_, &table).ok() && error == 0) error = EIO;
    delete table;
  }

 private:
  bool ReadWhole(uint64_t offset, char* into, size_t count) const {
    ssize_t got = file_->ReadAt(offset, into, count);
    if (got == -EIO && error == 0) {
      std::string other;
      error = directory_.Read("CURRENT", &other);
      got = file_->ReadAt(offset, into, count);
    }
    if (got < 0 && got != -EIO) error = static_cast<int>(-got);
    return got == static_cast<ssize_t>(count);
  }

  const Directory& directory_;
  uint64_t bytes_ = 0;
  std::shared_ptr<File> file_;
  std::unique_ptr<leveldb::Table> table_;
  bool wantsKeys_ = true;
};

TableHole Whole(const TableFile& table, std::string what) {
  return {std::move(what), 0, table.bytes, table.firstKey, table.lastKey};
}

/// A hole lies between the keys that can be read in front of it and behind it.
void FindHoles(WatchedTable* watched, const TableFile& table, std::vector<TableHole>* holes) {
  std::string before = table.firstKey;
  size_t seen = 0;
  for (auto iterator = watched->Walk(true);; iterator->Next()) {
    Slice internal = iterator->Valid() ? iterator->key() : Slice();
    std::string_view key = iterator->Valid() ? UserKey({internal.data(), internal.size()}) : table.lastKey;
    if (seen < watched->damaged.size()) {
      uint64_t offset = watched->damaged[seen].offset;
      uint64_t bytes = watched->damaged.back().offset + watched->damaged.back().bytes - offset;
      holes->push_back({"has a corrupt block", offset, bytes, before, std::string(key)});
      seen = watched->damaged.size();
    }
    if (!iterator->Valid()) return;
    before = key;
  }
}

}  // namespace

int CheckTableSize(const Directory& directory, uint64_t number, const TableFile& table, std::vector<TableHole>* holes) {
  uint64_t bytes = 0;
  int error = directory.files->Size(directory.PathOf(TableName(number)), &bytes);
  if (error == ENOENT) holes->push_back(Whole(table, "is missing"));
  if (error == 0 && bytes != table.bytes) {
    holes->push_back(Whole(table, "has " + std::to_string(bytes) + " bytes, not " + std::to_string(table.bytes)));
  }
  return error == ENOENT ? 0 : error;
}

int CheckTable(const Directory& directory, uint64_t number, const TableFile& table, std::vector<TableHole>* holes,
               std::string* mended) {
  if (int error = CheckTableSize(directory, number, table, holes)) return error;
  WatchedTable watched(directory, number);
  if (holes->empty() && watched.error != 0) return watched.error;
  if (holes->empty() && !watched.IsReadable()) holes->push_back(Whole(table, "has lost its index"));
  if (!holes->empty()) {
    if (mended != nullptr) *mended = EmptyTable(table.bytes);
    return 0;
  }
  watched.Walk(false);
  if (watched.damaged.empty() && mended == nullptr) return watched.error;
  watched.copy = mended;
  if (mended != nullptr) {
    mended->assign(table.bytes, '\0');
    watched.CopyFrame();
  }
  FindHoles(&watched, table, holes);
  for (const auto& block : watched.damaged) {
    if (mended != nullptr) mended->replace(block.offset, block.bytes, EmptyBlock(block.bytes));
  }
  return watched.error;
}

bool HasKeys(const Directory& directory, uint64_t number) {
  WatchedTable watched(directory, number);
  return watched.IsReadable() && watched.Walk(true)->Valid();
}

}  // namespace marquee
