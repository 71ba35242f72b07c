// An iterator over a table's index block whose search prefetches. A large store's indexes do not fit in the processor's
// cache, and LevelDB's binary search waits for one miss after another. The linker redirects the tables' calls of
// `Block::NewIterator` to this file (`--wrap` in Package.swift).
//
// In an index every entry is a restart point, so its key is stored whole. Each entry is checked for that.

#include <endian.h>

#include <cstring>

#include "PrivateClasses.h"
#include "leveldb/comparator.h"
#include "leveldb/db.h"

#define BLOCK_NEW_ITERATOR "_ZN7leveldb5Block11NewIteratorEPKNS_10ComparatorE"

namespace marquee {

using leveldb::Comparator;
using leveldb::Iterator;
using leveldb::Slice;
using leveldb::Status;

Iterator* NewPlainBlockIterator(const Block*, const Comparator*) asm("__real_" BLOCK_NEW_ITERATOR);
Iterator* NewBlockIterator(const Block*, const Comparator*) asm("__wrap_" BLOCK_NEW_ITERATOR);

namespace {

/// No data block has this many while `DatabaseOptions.blockBytes` is below 16 KiB: it has one for 16 entries.
constexpr size_t kMinIndexRestarts = 256;

class IndexIterator final : public Iterator {
 public:
  IndexIterator(const Block& block, const Comparator* comparator)
      : block_(block), comparator_(comparator), count_(block.RestartCount()), position_(count_) {}

  bool Valid() const override { return position_ < count_ && !isCorrupt_; }
  Slice key() const override { return key_; }
  Slice value() const override { return value_; }
  Status status() const override { return isCorrupt_ ? Status::Corruption("bad entry in an index") : Status::OK(); }

  void SeekToFirst() override { MoveTo(0); }
  void SeekToLast() override { MoveTo(count_ - 1); }
  void Next() override { MoveTo(position_ + 1); }
  void Prev() override { MoveTo(position_ == 0 ? count_ : position_ - 1); }

  void Seek(const Slice& target) override {
    size_t smaller = 0;
    size_t depth = 0;
    for (size_t step = size_t{1} << (63 - __builtin_clzll(count_)); step > 0; step /= 2) {
      if (depth++ % 3 == 0) PrefetchThreeSteps(smaller, step);
      if (smaller + step > count_) continue;
      MoveTo(smaller + step - 1);
      if (isCorrupt_) return;
      if (comparator_->Compare(key_, target) < 0) smaller += step;
    }
    MoveTo(smaller);
  }

 private:
  /// The seven entries that this step and the next two may compare.
  void PrefetchThreeSteps(size_t smaller, size_t step) const {
    for (size_t quarters = 1; quarters < 8; quarters += 1) {
      size_t next = smaller + step * quarters / 4;
      if (next > 0 && next <= count_) __builtin_prefetch(block_.data + Offset(next - 1));
    }
  }

  size_t Offset(size_t position) const {
    if (position == count_) return block_.restartsOffset;
    uint32_t offset = 0;
    memcpy(&offset, block_.data + block_.restartsOffset + position * sizeof(offset), sizeof(offset));
    return le32toh(offset);
  }

  /// Returns more than any block has if it is malformed.
  static uint64_t ReadVarint(Slice* input) {
    uint64_t value = 0;
    for (int shift = 0; shift < 35 && !input->empty(); shift += 7) {
      auto byte = static_cast<uint8_t>((*input)[0]);
      input->remove_prefix(1);
      value |= uint64_t{byte & 0x7fu} << shift;
      if (byte < 0x80) return value;
    }
    return uint64_t{1} << 35;
  }

  void MoveTo(size_t position) {
    position_ = position;
    if (!Valid()) return;
    size_t start = Offset(position);
    size_t end = Offset(position + 1);
    isCorrupt_ = start > end || end > block_.restartsOffset;
    if (isCorrupt_) return;
    Slice entry(block_.data + start, end - start);
    uint64_t sharedBytes = ReadVarint(&entry);
    uint64_t keyBytes = ReadVarint(&entry);
    uint64_t valueBytes = ReadVarint(&entry);
    isCorrupt_ = sharedBytes != 0 || keyBytes + valueBytes != entry.size();
    if (isCorrupt_) return;
    key_ = Slice(entry.data(), keyBytes);
    value_ = Slice(entry.data() + keyBytes, valueBytes);
  }

  const Block block_;
  const Comparator* const comparator_;
  const size_t count_;
  size_t position_;
  bool isCorrupt_ = false;
  Slice key_;
  Slice value_;
};

}  // namespace

Iterator* NewBlockIterator(const Block* block, const Comparator* comparator) {
  if (block->RestartCount() < kMinIndexRestarts) return NewPlainBlockIterator(block, comparator);
  return new IndexIterator(*block, comparator);
}

}  // namespace marquee
