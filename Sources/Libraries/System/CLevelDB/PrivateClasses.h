// The shim's declarations of classes whose headers LevelDB does not install. SelfCheck.cc compares their layouts with
// those of the linked library.
#pragma once

#include <memory>

#include "leveldb/db.h"

static_assert(leveldb::kMajorVersion == 1 && leveldb::kMinorVersion == 23,
              "compare the declarations below with this LevelDB's db/memtable.h, db/dbformat.h and table/block.h");

namespace marquee::memtable {

class Contents;

/// The last memtable that Memtable.cc has constructed on this thread. Only for the self-check: it may have been freed.
inline thread_local void* lastConstructed = nullptr;

}  // namespace marquee::memtable

namespace leveldb {

class InternalKeyComparator;
enum ValueType { kDeletion, kValue };

struct LookupKey {
  const char* unused;
  const char* internalKey;
  const char* end;
};

class MemTable {
 public:
  explicit MemTable(const InternalKeyComparator&);
  ~MemTable();
  size_t ApproximateMemoryUsage();
  Iterator* NewIterator();
  void Add(uint64_t sequence, ValueType type, const Slice& key, const Slice& value);
  bool Get(const LookupKey& key, std::string* value, Status* status);

  /// LevelDB's inline code counts references at this offset, and allocates more bytes than this class has.
  void* unused[2] = {};
  int references = 0;
  std::unique_ptr<marquee::memtable::Contents> contents;
};

}  // namespace leveldb

namespace marquee {

/// The start of LevelDB's class. Its constructor has checked that the restart points lie within the data.
struct Block {
  const char* data;
  /// 0 if the block is malformed.
  size_t bytes;
  uint32_t restartsOffset;

  size_t RestartCount() const { return bytes < sizeof(uint32_t) ? 0 : (bytes - restartsOffset) / sizeof(uint32_t) - 1; }
};

}  // namespace marquee
