// Checks that the shim fits the LevelDB in this binary. Each layout is compared before any code relies on it, so that a
// difference gives a message instead of a crash. Replacements are recognised by their effects on the library's own
// calls, so they need no counters.

#include <malloc.h>

#include <cstddef>
#include <cstring>
#include <string>

#include "CLevelDB.h"
#include "Formats.h"
#include "ManualCompaction.h"
#include "PrivateClasses.h"
#include "leveldb/env.h"
#include "leveldb/table.h"
#include "leveldb/table_builder.h"

namespace marquee {

using leveldb::Slice;
using leveldb::Status;

void ConstructLookupKey(void* at, const Slice& key, uint64_t sequence) asm("_ZN7leveldb9LookupKeyC1ERKNS_5SliceEm");
void ConstructBlock(void* at, const void* contents) asm("_ZN7leveldb5BlockC1ERKNS_13BlockContentsE");
decltype(memtable::Flush) LinkedFlush asm(MARQUEE_BUILD_TABLE);
decltype(WrappedWait) LinkedWait asm("_ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE");

namespace {

/// Memory for an object of the library, whose size is unknown.
struct alignas(std::max_align_t) ObjectBuffer {
  template <typename Copy>
  Copy As() const {
    Copy copy;
    memcpy(&copy, bytes, sizeof(copy));
    return copy;
  }

  char bytes[4096] = {};
};

const char* CheckLookupKey() {
  constexpr uint64_t kSequence = 0x01020304050607;
  ObjectBuffer object;
  ConstructLookupKey(&object, "key", kSequence);
  std::string expected = "key";
  AppendNumber(kSequence << 8 | leveldb::kValue, &expected);
  // A short key is stored inside the object.
  size_t offset = std::string_view(object.bytes, sizeof(object.bytes)).find(expected);
  if (offset == std::string_view::npos) return "LevelDB's internal key format differs from the shim's copy";
  auto key = object.As<leveldb::LookupKey>();
  bool matches = key.internalKey == object.bytes + offset && key.end == key.internalKey + expected.size();
  return matches ? nullptr : "LevelDB's LookupKey layout differs from the shim's copy";
}

const char* CheckBlock() {
  // 28 bytes of entries, two restart points, and their count.
  char data[40] = {};
  data[36] = 2;
  struct {
    Slice data;
    bool flags[64] = {};
  } contents{{data, sizeof(data)}};
  ObjectBuffer object;
  ConstructBlock(&object, &contents);
  auto block = object.As<Block>();
  bool matches = block.data == data && block.bytes == sizeof(data) && block.restartsOffset == 28;
  return matches ? nullptr : "LevelDB's Block layout differs from the shim's copy";
}

struct MemoryFile final : leveldb::WritableFile, leveldb::RandomAccessFile {
  Status Append(const Slice& data) override {
    bytes.append(data.data(), data.size());
    return Status::OK();
  }
  Status Read(uint64_t offset, size_t count, Slice* result, char* scratch) const override {
    *result = Slice(scratch, bytes.copy(scratch, count, offset));
    return Status::OK();
  }
  Status Close() override { return Status::OK(); }
  Status Flush() override { return Status::OK(); }
  Status Sync() override { return Status::OK(); }

  std::string bytes;
};

/// Builds a table of 1,000 keys with a restart point at every second one, and seeks a key in it.
bool CanSearchTable(size_t blockBytes) {
  leveldb::Options options;
  options.block_size = blockBytes;
  options.block_restart_interval = 2;
  options.compression = leveldb::kNoCompression;
  MemoryFile file;
  leveldb::TableBuilder builder(options, &file);
  for (int key = 1000; key < 2000; key += 1) builder.Add(std::to_string(key), "");
  leveldb::Table* opened = nullptr;
  if (!builder.Finish().ok() || !leveldb::Table::Open(options, &file, file.bytes.size(), &opened).ok()) return false;
  std::unique_ptr<leveldb::Table> table(opened);
  std::unique_ptr<leveldb::Iterator> keys(table->NewIterator({}));
  keys->Seek("1777");
  return keys->Valid() && keys->key() == "1777";
}

const char* CheckIndexIterator() {
  if (!CanSearchTable(1)) return "LevelDB's index format differs from what the shim reads";
  // Only the replacement takes one huge data block for an index, and rejects it.
  return CanSearchTable(1 << 20) ? "the replacement of LevelDB's Block::NewIterator is not in effect" : nullptr;
}

/// Needs a database that has just been created.
const char* CheckMemtable(mq_db* db) {
  auto* table = static_cast<leveldb::MemTable*>(memtable::lastConstructed);
  if (table == nullptr) return "the replacement of LevelDB's MemTable is not in effect";
  if (malloc_usable_size(table) < sizeof(*table)) return "LevelDB's MemTable is smaller than the shim's copy";
  const char* differs = "LevelDB's MemTable layout differs from the shim's copy";
  if (table->references != 1) return differs;
  mq_iterator* iterator = mq_iterator_new(db, false);
  if (table->references != 2) return differs;
  mq_iterator_free(iterator);
  return nullptr;
}

constexpr const char* kDatabaseFailed = "LevelDB cannot write a database in memory";
constexpr uint8_t kFirstKey[] = "partition A, row";
constexpr uint8_t kAbsentKey[] = "partition B, row";
constexpr uint8_t kLastKey[] = "partition C, row";

/// Reopening turns the log into a table at level 0.
bool AddTable(mq_db* db) {
  mq_batch* batch = mq_batch_new();
  mq_batch_put(batch, kFirstKey, sizeof(kFirstKey), kFirstKey, 1);
  mq_batch_put(batch, kLastKey, sizeof(kLastKey), kLastKey, 1);
  int32_t code = mq_db_write(db, batch);
  mq_batch_free(batch);
  return code == mq_ok && mq_db_close(db) == mq_ok && mq_db_open(db) == mq_ok;
}

/// Reads of an absent key must start no compaction, and must make the shim build a partition filter.
const char* CheckWastedReads(mq_db* db) {
  // LevelDB would compact a small table after 100.
  constexpr int kReads = 250;
  if (!AddTable(db) || !AddTable(db) || mq_db_files_at_level(db, 0) != 2) return kDatabaseFailed;
  mq_entry entry;
  for (int i = 0; i < kReads; i += 1) mq_db_get(db, kAbsentKey, sizeof(kAbsentKey), &entry.value);
  if (mq_db_files_at_level(db, 0) != 2) return "the replacement of LevelDB's Version::UpdateStats is not in effect";
  mq_iterator* iterator = mq_iterator_new(db, true);
  for (int i = 0; i < kReads; i += 1) mq_iterator_seek_in_partition(iterator, kAbsentKey, sizeof(kAbsentKey), &entry);
  mq_iterator_free(iterator);
  bool hasFilter = mq_db_counters(db).filter_bytes > 0;
  return hasFilter ? nullptr : "the replacement of LevelDB's TableCache::NewIterator is not in effect";
}

const char* CheckDatabase() {
  mq_options options{};
  options.block_bytes = 4 << 10;
  options.filter_bytes = 4 << 10;
  mq_disk* disk = mq_disk_new();
  mq_db* db = mq_db_new("/self-check", disk, options, nullptr, nullptr);
  memtable::lastConstructed = nullptr;
  // These failures leak the database, because freeing a memtable with another layout could crash.
  if (mq_db_open(db) != mq_ok) return kDatabaseFailed;
  if (const char* problem = CheckMemtable(db)) return problem;
  const char* problem = CheckWastedReads(db);
  mq_db_free(db);
  mq_disk_free(disk);
  return problem;
}

/// Checks only the linker's part, because the effect needs threads. Tools/check-shim tests the effect.
const char* CheckWait() {
  // Volatile, or the compiler would assume that the two addresses differ.
  auto* volatile linked = &LinkedWait;
  return linked == &WrappedWait ? nullptr : "the replacement of std::condition_variable::wait is not in effect";
}

const char* CheckFlush() {
  auto* volatile linked = &LinkedFlush;
  return linked == &memtable::Flush ? nullptr : "the replacement of LevelDB's BuildTable is not in effect";
}

const char* CheckAll() {
  [[maybe_unused]] uint64_t checksummed = mq_checksummed_bytes();
  for (auto check : {CheckLookupKey, CheckBlock, CheckIndexIterator, CheckDatabase, CheckWait, CheckFlush}) {
    if (const char* problem = check()) return problem;
  }
#if defined(__x86_64__)
  if (mq_checksummed_bytes() == checksummed) return "the replacement of LevelDB's crc32c::Extend is not in effect";
#endif
  return nullptr;
}

}  // namespace
}  // namespace marquee

const char* mq_leveldb_self_check(void) {
  static const char* const problem = marquee::CheckAll();
  return problem;
}

const char* mq_leveldb_version(void) {
  static const auto version = std::to_string(leveldb::kMajorVersion) + "." + std::to_string(leveldb::kMinorVersion);
  return version.c_str();
}
