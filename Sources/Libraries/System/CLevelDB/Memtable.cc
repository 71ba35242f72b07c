// LevelDB's memtable, as a B-tree whose nodes hold the first bytes of each key. LevelDB's own skip list follows two
// pointers for every comparison, and most of them miss the processor's cache.
//
// This file defines all that the rest of libleveldb.a uses of memtable.cc.o, so the linker leaves that object out.
//
// Unlike the skip list, it cannot be read while another thread adds to it. Only the loop's thread uses the current
// memtable, and LevelDB's background thread reads one only after it has become immutable.

#include <endian.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "PrivateClasses.h"
#include "absl/container/btree_set.h"
#include "leveldb/db.h"

namespace marquee::memtable {

using leveldb::Slice;

/// An internal key ends with its sequence number and type, in little-endian order.
constexpr size_t kTagBytes = 8;

/// An internal key, whose value follows it in memory.
struct Entry {
  using absl_btree_prefer_linear_node_search = std::true_type;

  Entry(const Slice& internalKey, size_t valueBytes)
      : data(internalKey.data()),
        userKeyBytes(static_cast<uint32_t>(internalKey.size() - kTagBytes)),
        valueBytes(static_cast<uint32_t>(valueBytes)) {
    memcpy(head, data, std::min<size_t>(userKeyBytes, sizeof(head)));
    for (uint64_t& word : head) word = be64toh(word);
  }

  Slice UserKey() const { return {data, userKeyBytes}; }
  Slice InternalKey() const { return {data, userKeyBytes + kTagBytes}; }
  Slice Value() const { return {data + userKeyBytes + kTagBytes, valueBytes}; }

  uint64_t Tag() const {
    uint64_t tag = 0;
    memcpy(&tag, data + userKeyBytes, kTagBytes);
    return le64toh(tag);
  }

  /// By the user key's bytes, then the newest first.
  bool operator<(const Entry& other) const {
    // The rest of the tree's node, so that its cache misses overlap.
    for (size_t offset : {64, 128, 192, 256}) __builtin_prefetch(reinterpret_cast<const char*>(this) + offset);
    if (head[0] != other.head[0]) return head[0] < other.head[0];
    if (head[1] != other.head[1]) return head[1] < other.head[1];
    int order = UserKey().compare(other.UserKey());
    return order == 0 ? Tag() > other.Tag() : order < 0;
  }

  /// Padded with zeros. For a row it includes the table and the token.
  uint64_t head[2] = {};
  const char* data;
  uint32_t userKeyBytes;
  uint32_t valueBytes;
};

using Entries = absl::btree_set<Entry>;

class Contents {
 public:
  void Add(const Slice& key, uint64_t tag, const Slice& value) {
    size_t size = key.size() + kTagBytes + value.size();
    char* data = Allocate(size);
    tag = htole64(tag);
    memcpy(data, key.data(), key.size());
    memcpy(data + key.size(), &tag, kTagBytes);
    memcpy(data + key.size() + kTagBytes, value.data(), value.size());
    entries_.insert(Entry({data, key.size() + kTagBytes}, value.size()));
    bytes_ += size + kTreeBytesPerEntry;
  }

  const Entries& entries() const { return entries_; }
  size_t bytes() const { return bytes_; }

 private:
  static constexpr size_t kChunkBytes = 64 << 10;
  static constexpr size_t kTreeBytesPerEntry = 48;

  char* Allocate(size_t size) {
    if (size > kChunkBytes / 16) return chunks_.emplace_back(new char[size]).get();
    if (size > freeBytes_) {
      free_ = chunks_.emplace_back(new char[kChunkBytes]).get();
      freeBytes_ = kChunkBytes;
    }
    freeBytes_ -= size;
    return std::exchange(free_, free_ + size);
  }

  Entries entries_;
  std::vector<std::unique_ptr<char[]>> chunks_;
  char* free_ = nullptr;
  size_t freeBytes_ = 0;
  size_t bytes_ = 0;
};

class Cursor final : public leveldb::Iterator {
 public:
  explicit Cursor(const Entries& entries) : entries_(entries) {}

  bool Valid() const override { return current_.has_value(); }
  Slice key() const override { return current_->InternalKey(); }
  Slice value() const override { return current_->Value(); }
  leveldb::Status status() const override { return leveldb::Status::OK(); }

  void Seek(const Slice& target) override { MoveTo(entries_.lower_bound(Entry(target, 0))); }
  void SeekToFirst() override { MoveTo(entries_.begin()); }
  void SeekToLast() override { MoveBefore(entries_.end()); }
  void Prev() override { MoveBefore(Position()); }

  void Next() override {
    auto next = std::next(Position());
    while (skipsOverwritten && next != entries_.end() && next->UserKey() == current_->UserKey()) ++next;
    MoveTo(next);
    if (!Valid()) return;
    // Entries lie in memory in the order of their arrival.
    if (auto ahead = std::next(position_); ahead != entries_.end()) {
      for (size_t offset : {0, 64, 128}) __builtin_prefetch(ahead->data + offset);
    }
  }

  /// Whether `Next` passes over the older values of a key.
  bool skipsOverwritten = false;

 private:
  /// An insertion invalidates the tree's iterators.
  Entries::const_iterator Position() const {
    return entries_.size() == knownSize_ ? position_ : entries_.find(*current_);
  }

  void MoveBefore(Entries::const_iterator position) {
    MoveTo(position == entries_.begin() ? entries_.end() : std::prev(position));
  }

  void MoveTo(Entries::const_iterator position) {
    position_ = position;
    knownSize_ = entries_.size();
    current_ = position == entries_.end() ? std::nullopt : std::optional(*position);
  }

  const Entries& entries_;
  Entries::const_iterator position_;
  Entries::size_type knownSize_ = 0;
  std::optional<Entry> current_;
};

decltype(Flush) BuildTable asm("__real_" MARQUEE_BUILD_TABLE);

/// LevelDB would write every overwritten value, for its snapshots. The shim takes none, and an open iterator keeps its
/// memtable.
leveldb::Status Flush(const std::string& directory, leveldb::Env* env, const leveldb::Options& options, void* tables,
                      leveldb::Iterator* entries, void* file) {
  static_cast<Cursor*>(entries)->skipsOverwritten = true;
  return BuildTable(directory, env, options, tables, entries, file);
}

}  // namespace marquee::memtable

namespace leveldb {

MemTable::MemTable(const InternalKeyComparator&) : contents(std::make_unique<marquee::memtable::Contents>()) {
  marquee::memtable::lastConstructed = this;
}

MemTable::~MemTable() = default;
size_t MemTable::ApproximateMemoryUsage() { return contents->bytes(); }
Iterator* MemTable::NewIterator() { return new marquee::memtable::Cursor(contents->entries()); }

void MemTable::Add(uint64_t sequence, ValueType type, const Slice& key, const Slice& value) {
  contents->Add(key, sequence << 8 | type, value);
}

bool MemTable::Get(const LookupKey& key, std::string* value, Status* status) {
  marquee::memtable::Entry wanted({key.internalKey, static_cast<size_t>(key.end - key.internalKey)}, 0);
  auto found = contents->entries().lower_bound(wanted);
  if (found == contents->entries().end() || found->UserKey() != wanted.UserKey()) return false;
  if ((found->Tag() & 0xff) == kDeletion) {
    *status = Status::NotFound("");
  } else {
    value->assign(found->Value().data(), found->Value().size());
  }
  return true;
}

}  // namespace leveldb
