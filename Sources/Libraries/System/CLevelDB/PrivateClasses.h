// The shim's declarations of classes whose headers LevelDB does not install. SelfCheck.cc compares their layouts with
// those of the linked library.
#pragma once

#include <memory>

#include "leveldb/db.h"

static_assert(leveldb::kMajorVersion == 1 && leveldb::kMinorVersion == 23,
              "compare the declarations below with this LevelDB's db/memtable.h, db/dbformat.h and table/block.h");

#define MARQUEE_BUILD_TABLE                                                                      \
  "_ZN7leveldb10BuildTableERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEEPNS_3EnvERKNS_" \
  "7OptionsEPNS_10TableCacheEPNS_8IteratorEPNS_12FileMetaDataE"

namespace marquee::memtable {

class Contents;

/// The last memtable that Memtable.cc has constructed on this thread. Only for the self-check: it may have been freed.
inline thread_local void* lastConstructed = nullptr;

/// Writes a memtable to a table file. The linker redirects the calls of LevelDB's `BuildTable` to it.
leveldb::Status Flush(const std::string& directory, leveldb::Env* env, const leveldb::Options& options, void* tables,
                      leveldb::Iterator* entries, void* file) asm("__wrap_" MARQUEE_BUILD_TABLE);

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
