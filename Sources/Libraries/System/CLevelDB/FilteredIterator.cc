// Makes LevelDB's iterators consult the partition filters. LevelDB has no hook for that, so the linker redirects its
// calls of `TableCache::NewIterator` to this file (`--wrap` in Package.swift).
//
// A skipped file cannot look empty, because LevelDB would go on to the next file of the level. It shows one placeholder
// key right after the partition instead.

#include <array>
#include <cstring>

#include "PartitionFilters.h"
#include "leveldb/options.h"
#include "leveldb/table.h"

#define TABLE_CACHE_NEW_ITERATOR "_ZN7leveldb10TableCache11NewIteratorERKNS_11ReadOptionsEmmPPNS_5TableE"

namespace marquee {

using leveldb::Iterator;
using leveldb::Slice;
using leveldb::Status;

using NewTableIterator = Iterator*(void* cache, const leveldb::ReadOptions&, uint64_t, uint64_t, leveldb::Table**);
NewTableIterator NewPlainIterator asm("__real_" TABLE_CACHE_NEW_ITERATOR);
NewTableIterator NewFilteredIterator asm("__wrap_" TABLE_CACHE_NEW_ITERATOR);

namespace {

/// Set during `PartitionFilters::Seek`.
thread_local PartitionFilters* activeFilters = nullptr;

class FilteredIterator final : public Iterator {
 public:
  FilteredIterator(void* cache, const leveldb::ReadOptions& options, uint64_t table, uint64_t tableBytes)
      : cache_(cache), options_(options), table_(table), tableBytes_(tableBytes) {}

  bool Valid() const override { return isSkipping_ || (plain_ != nullptr && plain_->Valid()); }
  Slice key() const override { return isSkipping_ ? Placeholder() : plain_->key(); }
  Slice value() const override { return isSkipping_ ? Slice() : plain_->value(); }
  Status status() const override { return plain_ == nullptr ? Status::OK() : plain_->status(); }

  void SeekToFirst() override { Plain()->SeekToFirst(); }
  void SeekToLast() override { Plain()->SeekToLast(); }

  void Seek(const Slice& target) override {
    if (activeFilters == nullptr) return Plain()->Seek(target);
    Slice prefix(target.data(), kPartitionPrefixBytes);
    if (!activeFilters->MayContain(table_, {prefix.data(), prefix.size()})) return Skip(prefix);
    Plain()->Seek(target);
    if (plain_->Valid() && !plain_->key().starts_with(prefix)) activeFilters->NoteWastedSeek(table_, tableBytes_);
  }

  void Next() override { isSkipping_ ? Plain()->Seek(Placeholder()) : plain_->Next(); }

  void Prev() override {
    if (isSkipping_) Plain()->Seek(Placeholder());
    plain_->Valid() ? plain_->Prev() : plain_->SeekToLast();
  }

 private:
  Iterator* Plain() {
    isSkipping_ = false;
    if (plain_ == nullptr) plain_.reset(NewPlainIterator(cache_, options_, table_, tableBytes_, nullptr));
    return plain_.get();
  }

  void Skip(const Slice& prefix) {
    constexpr uint8_t kValueAtSequenceZero = 1;
    isSkipping_ = true;
    memcpy(placeholder_.data(), prefix.data(), prefix.size());
    for (size_t end = prefix.size(); end > 0; end -= 1) {
      placeholder_[end - 1] += 1;
      if (placeholder_[end - 1] != 0) break;
    }
    placeholder_[prefix.size()] = kValueAtSequenceZero;
  }

  Slice Placeholder() const { return {reinterpret_cast<const char*>(placeholder_.data()), placeholder_.size()}; }

  void* const cache_;
  const leveldb::ReadOptions options_;
  const uint64_t table_;
  const uint64_t tableBytes_;
  std::unique_ptr<Iterator> plain_;
  bool isSkipping_ = false;
  std::array<uint8_t, kPartitionPrefixBytes + 8> placeholder_{};
};

}  // namespace

Iterator* NewFilteredIterator(void* cache, const leveldb::ReadOptions& options, uint64_t table, uint64_t tableBytes,
                              leveldb::Table** opened) {
  // Only point reads set both options. LevelDB's own iterators must open the file at once, which checks it.
  bool isForPointReads = options.fill_cache && options.verify_checksums && opened == nullptr;
  if (isForPointReads) return new FilteredIterator(cache, options, table, tableBytes);
  return NewPlainIterator(cache, options, table, tableBytes, opened);
}

void PartitionFilters::Seek(Iterator* iterator, const Slice& target) {
  if (target.size() >= kPartitionPrefixBytes) activeFilters = this;
  iterator->Seek(target);
  activeFilters = nullptr;
}

}  // namespace marquee
