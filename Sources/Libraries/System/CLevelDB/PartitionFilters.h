// Bloom filters that let a read of one partition skip the table files that lack it.
//
// They are kept only in memory. A file gets one when seeks have wasted about as much on it as reading it once costs.
// So writes pay nothing, and the memory goes to the files where it helps.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <thread>
#include <unordered_map>

#include "Directory.h"
#include "leveldb/iterator.h"

namespace marquee {

/// A data key begins with its namespace, incarnation and token (StorageKey.swift).
constexpr size_t kPartitionPrefixBytes = 13;

/// The prefixes of one table file's keys.
class PartitionFilter {
 public:
  /// Nothing unless every block could be read.
  static std::optional<PartitionFilter> Build(const Directory& directory, uint64_t table, uint64_t tableBytes);

  bool MayContain(std::string_view prefix) const;
  size_t bytes() const { return bytes_; }

 private:
  void AddPart(const std::vector<std::string>& prefixes);

  /// Each by its last prefix. Parts limit the memory that building takes.
  std::map<std::string, std::string, std::less<>> parts_;
  size_t bytes_ = 0;
};

/// Called on the loop's thread, except `Forget`.
class PartitionFilters {
 public:
  /// On a simulated disk, filters are built within the call.
  PartitionFilters(Directory directory, bool simulated) : directory_(std::move(directory)), simulated_(simulated) {}
  ~PartitionFilters() { Clear(); }

  /// Seeks with an iterator of the database. It is right only going forwards, and only among the keys that share the
  /// target's prefix. See FilteredIterator.cc.
  void Seek(leveldb::Iterator* iterator, const leveldb::Slice& target);

  bool MayContain(uint64_t table, std::string_view prefix);
  void NoteWastedSeek(uint64_t table, uint64_t tableBytes);
  void Forget(uint64_t table);
  /// Needed before the database is opened again, since LevelDB may then reuse a file's number.
  void Clear();
  size_t bytes() const { return bytes_; }

  size_t maxBytes = 0;
  /// Filters that were built and kept, and seeks that they have saved.
  std::atomic<uint64_t> built{0};
  uint64_t skips = 0;
  /// Seeks in a file without a filter that lacked the partition.
  uint64_t wastedSeeks = 0;

 private:
  struct Table {
    std::optional<PartitionFilter> filter;
    uint64_t wastedSeeks = 0;
    /// Values of `lookups_`.
    uint64_t wastingSince = 0;
    uint64_t skippedAt = 0;
    /// The size of a filter that was built and found no room.
    size_t neededBytes = 0;
  };

  void Build(uint64_t table, uint64_t tableBytes);
  bool MakeRoom(const Table& candidate);

  const Directory directory_;
  const bool simulated_;
  std::thread builder_;
  std::atomic<bool> isBuilding_{false};
  std::atomic<size_t> bytes_{0};

  std::mutex mutex_;
  std::unordered_map<uint64_t, Table> tables_;
  uint64_t lookups_ = 0;
};

}  // namespace marquee
