// See PartitionFilters.h.

#include "PartitionFilters.h"

#include <algorithm>

#include "Formats.h"
#include "ReadAhead.h"
#include "leveldb/env.h"
#include "leveldb/filter_policy.h"
#include "leveldb/options.h"
#include "leveldb/table.h"

namespace marquee {
namespace {

using leveldb::Slice;
using leveldb::Status;

constexpr size_t kPrefixesPerPart = 16384;
/// A wasted seek costs as much as reading so many bytes in order.
constexpr uint64_t kBytesPerSeek = 16 << 10;
constexpr uint64_t kMinWastedSeeks = 16;

const leveldb::FilterPolicy& Bloom() {
  static const leveldb::FilterPolicy* policy = leveldb::NewBloomFilterPolicy(10);
  return *policy;
}

class TableReader final : public leveldb::RandomAccessFile {
 public:
  explicit TableReader(std::shared_ptr<File> file) : file_(std::move(file)) {}

  Status Read(uint64_t offset, size_t count, Slice* result, char* scratch) const override {
    if (ahead_.Read(*file_, offset, scratch, count) != static_cast<ssize_t>(count)) return Status::IOError("");
    *result = Slice(scratch, count);
    return IsSoundFooter({scratch, count}, offset) ? Status::OK() : Status::Corruption("");
  }

 private:
  const std::shared_ptr<File> file_;
  mutable ReadAhead ahead_;
};

}  // namespace

std::optional<PartitionFilter> PartitionFilter::Build(const Directory& directory, uint64_t table, uint64_t tableBytes) {
  std::shared_ptr<File> file;
  if (directory.files->OpenFile(directory.PathOf(TableName(table)), Open::kRead, &file) != 0) return std::nullopt;
  TableReader reader(std::move(file));
  leveldb::Options options;
  options.paranoid_checks = true;
  leveldb::Table* opened = nullptr;
  if (!leveldb::Table::Open(options, &reader, tableBytes, &opened).ok()) return std::nullopt;
  std::unique_ptr<leveldb::Table> owner(opened);
  leveldb::ReadOptions checked;
  checked.verify_checksums = true;
  std::unique_ptr<leveldb::Iterator> keys(opened->NewIterator(checked));

  PartitionFilter filter;
  std::vector<std::string> prefixes;
  for (keys->SeekToFirst(); keys->Valid(); keys->Next()) {
    std::string_view prefix = UserKey({keys->key().data(), keys->key().size()}).substr(0, kPartitionPrefixBytes);
    if (!prefixes.empty() && prefixes.back() == prefix) continue;
    if (prefixes.size() == kPrefixesPerPart) {
      filter.AddPart(prefixes);
      prefixes.clear();
    }
    prefixes.emplace_back(prefix);
  }
  if (!keys->status().ok()) return std::nullopt;
  if (!prefixes.empty()) filter.AddPart(prefixes);
  return filter;
}

void PartitionFilter::AddPart(const std::vector<std::string>& prefixes) {
  std::vector<Slice> slices(prefixes.begin(), prefixes.end());
  std::string& bits = parts_[prefixes.back()];
  Bloom().CreateFilter(slices.data(), static_cast<int>(slices.size()), &bits);
  bits.shrink_to_fit();
  bytes_ += bits.size();
}

bool PartitionFilter::MayContain(std::string_view prefix) const {
  auto part = parts_.lower_bound(prefix);
  // Beyond the file's last key the seek has to go on in the next file of the level, which a skip would prevent.
  return part == parts_.end() || Bloom().KeyMayMatch({prefix.data(), prefix.size()}, part->second);
}

bool PartitionFilters::MayContain(uint64_t table, std::string_view prefix) {
  std::lock_guard<std::mutex> guard(mutex_);
  lookups_ += 1;
  auto found = tables_.find(table);
  if (found == tables_.end() || !found->second.filter || found->second.filter->MayContain(prefix)) return true;
  found->second.skippedAt = lookups_;
  skips += 1;
  return false;
}

void PartitionFilters::NoteWastedSeek(uint64_t table, uint64_t tableBytes) {
  {
    std::lock_guard<std::mutex> guard(mutex_);
    Table& state = tables_[table];
    if (state.filter) return;
    wastedSeeks += 1;
    if (state.wastedSeeks == 0) state.wastingSince = lookups_;
    state.wastedSeeks += 1;
    if (state.wastedSeeks < std::max(kMinWastedSeeks, tableBytes / kBytesPerSeek) || isBuilding_) return;
    state.wastedSeeks = 0;
    if (!MakeRoom(state)) return;
  }
  if (simulated_) return Build(table, tableBytes);
  if (builder_.joinable()) builder_.join();
  isBuilding_ = true;
  builder_ = std::thread([this, table, tableBytes] {
    Build(table, tableBytes);
    isBuilding_ = false;
  });
}

/// Drops only filters that have saved nothing during all the candidate's wasted seeks, so none is built over and over.
bool PartitionFilters::MakeRoom(const Table& candidate) {
  if (bytes_ + candidate.neededBytes < maxBytes) return true;
  for (auto& [number, table] : tables_) {
    if (!table.filter || table.skippedAt >= candidate.wastingSince) continue;
    bytes_ -= table.filter->bytes();
    table.filter.reset();
  }
  return bytes_ + candidate.neededBytes < maxBytes;
}

void PartitionFilters::Build(uint64_t table, uint64_t tableBytes) {
  std::optional<PartitionFilter> filter = PartitionFilter::Build(directory_, table, tableBytes);
  std::lock_guard<std::mutex> guard(mutex_);
  auto found = tables_.find(table);
  if (!filter || found == tables_.end()) return;
  Table& state = found->second;
  state.wastedSeeks = 0;
  state.neededBytes = filter->bytes();
  if (bytes_ + state.neededBytes > maxBytes) return;
  bytes_ += state.neededBytes;
  built += 1;
  state.filter = std::move(filter);
  state.skippedAt = lookups_;
}

void PartitionFilters::Forget(uint64_t table) {
  std::lock_guard<std::mutex> guard(mutex_);
  auto gone = tables_.extract(table);
  if (gone && gone.mapped().filter) bytes_ -= gone.mapped().filter->bytes();
}

void PartitionFilters::Clear() {
  if (builder_.joinable()) builder_.join();
  std::lock_guard<std::mutex> guard(mutex_);
  tables_.clear();
  bytes_ = 0;
}

}  // namespace marquee
