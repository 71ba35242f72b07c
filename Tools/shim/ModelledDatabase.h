// A database on the real disk, with a map of what it should contain. Every read is compared with the map.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <thread>

#include "CLevelDB.h"

#define REQUIRE(condition) ((condition) ? void() : Fail(__FILE__, __LINE__, #condition))

[[noreturn]] inline void Fail(const char* file, int line, const char* what) {
  fprintf(stderr, "%s:%d: failed: %s\n", file, line, what);
  _Exit(1);
}

/// Polls, because a lock would order the threads and hide races. Tools/check-shim has the time limit.
template <typename Condition>
void WaitUntil(Condition isMet) {
  while (!isMet()) std::this_thread::sleep_for(std::chrono::microseconds(200));
}

using Model = std::map<std::string, std::string>;
using Iterator = std::unique_ptr<mq_iterator, decltype(&mq_iterator_free)>;

inline const uint8_t* Bytes(const std::string& text) { return reinterpret_cast<const uint8_t*>(text.data()); }
inline std::string_view Text(mq_bytes bytes) { return {reinterpret_cast<const char*>(bytes.data), bytes.count}; }

inline bool Equals(const mq_entry& entry, const Model::value_type& row) {
  return Text(entry.key) == row.first && Text(entry.value) == row.second;
}

class ModelledDatabase {
 public:
  static constexpr size_t kBlockBytes = 1 << 10;

  /// The sizes are small, so that flushes, compactions and evictions are frequent.
  ModelledDatabase(const std::string& path, uint32_t seed) : path(path), random_(seed) {
    mq_options options{};
    options.write_buffer_bytes = 128 << 10;
    options.block_cache_bytes = 64 << 10;
    options.filter_bytes = 6 << 10;
    options.block_bytes = kBlockBytes;
    options.table_bytes = 1 << 20;
    auto count = [](void* self, int32_t event) {
      static_cast<ModelledDatabase*>(self)->events_[event].fetch_add(1, std::memory_order_relaxed);
    };
    db = mq_db_new(path.c_str(), nullptr, options, count, this);
  }
  ~ModelledDatabase() { mq_db_free(db); }

  void RequireOk(int32_t code, const char* file = __builtin_FILE(), int line = __builtin_LINE()) const {
    if (code != mq_ok) Fail(file, line, mq_db_message(db));
  }

  uint64_t Events(int event) const { return events_[event].load(std::memory_order_relaxed); }
  size_t Random(size_t limit) { return random_() % limit; }
  /// As long as a data key's partition prefix.
  std::string RandomPartition() { return "partition" + std::to_string(1000 + Random(4000)); }
  std::string RandomKey() { return RandomPartition() + "/row" + std::to_string(Random(4)); }

  Iterator NewIterator(bool fillsCache) const { return {mq_iterator_new(db, fillsCache), mq_iterator_free}; }

  void WriteBatch() {
    mq_batch* batch = mq_batch_new();
    for (size_t left = 1 + Random(24); left > 0; left -= 1) {
      std::string key = RandomKey();
      if (Random(5) == 0) {
        mq_batch_delete(batch, Bytes(key), key.size());
        model.erase(key);
        continue;
      }
      // The memtable allocates large values separately.
      std::string value(Random(200) == 0 ? 5000 : Random(240), '\0');
      for (char& byte : value) byte = static_cast<char>(Random(256));
      mq_batch_put(batch, Bytes(key), key.size(), Bytes(value), value.size());
      model[key] = value;
    }
    WaitUntil([this] { return mq_db_pressure(db) != mq_pressure_stop; });
    RequireOk(mq_db_write(db, batch));
    mq_batch_free(batch);
  }

  void StartCompaction(const std::string& from, const std::string& to) {
    mq_db_compact(db, Bytes(from), from.size(), Bytes(to), to.size());
  }

  bool GetMatches(const std::string& key) const {
    mq_bytes value;
    int32_t code = mq_db_get(db, Bytes(key), key.size(), &value);
    auto row = model.find(key);
    return row == model.end() ? code == mq_not_found : code == mq_ok && Text(value) == row->second;
  }

  bool PartitionMatches(mq_iterator* iterator, const std::string& prefix) const {
    mq_entry entry;
    bool isValid = mq_iterator_seek_in_partition(iterator, Bytes(prefix), prefix.size(), &entry);
    for (auto row = model.lower_bound(prefix); row != model.end() && row->first.find(prefix) == 0; ++row) {
      if (!isValid || !Equals(entry, *row)) return false;
      isValid = mq_iterator_next(iterator, &entry);
    }
    return (!isValid || Text(entry.key).find(prefix) != 0) && mq_iterator_status(iterator) == mq_ok;
  }

  /// Seeks a key, and takes steps in random directions.
  bool WalkMatches(mq_iterator* iterator, const std::string& key, const Model& expected) {
    mq_entry entry;
    bool isValid = mq_iterator_seek(iterator, Bytes(key), key.size(), &entry);
    auto row = expected.lower_bound(key);
    for (int step = 0; step < 8 && row != expected.end(); step += 1) {
      if (!isValid || !Equals(entry, *row)) return false;
      bool isForward = row == expected.begin() || Random(2) == 0;
      isValid = isForward ? mq_iterator_next(iterator, &entry) : mq_iterator_previous(iterator, &entry);
      std::advance(row, isForward ? 1 : -1);
    }
    return isValid == (row != expected.end()) && mq_iterator_status(iterator) == mq_ok;
  }

  /// Scans everything, backwards and forwards.
  void RequireContents() const {
    Iterator iterator = NewIterator(false);
    mq_entry entry;
    bool isValid = mq_iterator_seek_last(iterator.get(), &entry);
    for (auto row = model.rbegin(); row != model.rend(); ++row) {
      REQUIRE(isValid && Equals(entry, *row));
      isValid = mq_iterator_previous(iterator.get(), &entry);
    }
    REQUIRE(!isValid && PartitionMatches(iterator.get(), ""));
  }

  const std::string path;
  mq_db* db;
  Model model;

 private:
  std::minstd_rand random_;
  std::atomic<uint64_t> events_[mq_event_loaded + 1] = {};
};
