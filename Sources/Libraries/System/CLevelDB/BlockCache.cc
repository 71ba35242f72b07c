// See BlockCache.h.

#include "BlockCache.h"

#include <atomic>
#include <functional>
#include <string_view>
#include <vector>

namespace marquee {
namespace {

using leveldb::Slice;

class BlockCache final : public leveldb::Cache {
 public:
  BlockCache(size_t capacityBytes, size_t blockBytes)
      : capacityBytes_(capacityBytes),
        admitted_(leveldb::NewLRUCache(capacityBytes)),
        refused_(leveldb::NewLRUCache(0)),
        recentMisses_(capacityBytes / blockBytes + 1) {}

  Handle* Insert(const Slice& key, void* value, size_t charge, void (*deleter)(const Slice&, void*)) override {
    if (Admits(key, charge)) return admitted_->Insert(key, value, charge, deleter);
    return Toggled(refused_->Insert(key, value, charge, deleter));
  }

  void Release(Handle* handle) override {
    if (IsRefused(handle)) return refused_->Release(Toggled(handle));
    admitted_->Release(handle);
  }

  void* Value(Handle* handle) override {
    return IsRefused(handle) ? refused_->Value(Toggled(handle)) : admitted_->Value(handle);
  }

  Handle* Lookup(const Slice& key) override { return admitted_->Lookup(key); }
  void Erase(const Slice& key) override { admitted_->Erase(key); }
  uint64_t NewId() override { return admitted_->NewId(); }
  size_t TotalCharge() const override { return admitted_->TotalCharge(); }

 private:
  /// The lowest bit of a handle marks one of `refused_`.
  static bool IsRefused(Handle* handle) { return (reinterpret_cast<uintptr_t>(handle) & 1) != 0; }
  static Handle* Toggled(Handle* handle) { return reinterpret_cast<Handle*>(reinterpret_cast<uintptr_t>(handle) ^ 1); }

  bool Admits(const Slice& key, size_t charge) {
    // LevelDB never erases a block, so a cache that has been full stays full.
    if (offeredBytes_.fetch_add(charge, std::memory_order_relaxed) < capacityBytes_) return true;
    uint64_t hash = std::hash<std::string_view>()({key.data(), key.size()});
    auto fingerprint = static_cast<uint16_t>(hash >> 48);
    return recentMisses_[hash % recentMisses_.size()].exchange(fingerprint, std::memory_order_relaxed) == fingerprint;
  }

  const size_t capacityBytes_;
  const std::unique_ptr<Cache> admitted_;
  /// Has no capacity: it holds a block only until its reader releases it.
  const std::unique_ptr<Cache> refused_;
  std::atomic<uint64_t> offeredBytes_{0};
  std::vector<std::atomic<uint16_t>> recentMisses_;
};

}  // namespace

std::unique_ptr<leveldb::Cache> NewBlockCache(size_t capacityBytes, size_t blockBytes) {
  return std::make_unique<BlockCache>(capacityBytes, blockBytes);
}

}  // namespace marquee
