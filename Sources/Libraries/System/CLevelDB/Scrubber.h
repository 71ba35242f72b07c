// Finds the tables of an open database that are damaged: behind a read or a compaction that has failed, for which LevelDB
// names no file, and one after the other in the background, before anybody needs them.
#pragma once

#include <map>
#include <set>

#include "ShimEnv.h"
#include "leveldb/db.h"

namespace marquee {

/// Called on the loop's thread.
class Scrubber {
 public:
  /// `found` is called, from another thread too, when a table is damaged.
  Scrubber(ShimEnv* env, bool simulated, std::function<void()> found)
      : env_(env), simulated_(simulated), found_(std::move(found)) {}

  /// Begins to check the next table, unless one is being checked, and returns the bytes that it has begun with. -1: there
  /// is none, and a new pass begins next time.
  int64_t Step(leveldb::DB* db);
  /// Checks those that were read lately, until one is damaged. Returns its path; empty if none is found.
  std::string Blame(leveldb::DB* db);
  /// Waits for the check that is under way: before the database is closed.
  void Finish();

  bool HasFound() const { return hasFound_; }
  bool IsDamaged(uint64_t table);
  /// They are mended, or cannot be now.
  void Forget();

  std::atomic<uint64_t> checkedBytes{0};

 private:
  bool Check(leveldb::DB* db, uint64_t table, uint64_t bytes);

  ShimEnv* const env_;
  const bool simulated_;
  const std::function<void()> found_;
  /// What is left of this pass, with lengths.
  std::map<uint64_t, uint64_t> left_;
  bool isInPass_ = false;
  std::thread thread_;
  std::atomic<bool> isChecking_{false};
  std::atomic<bool> hasFound_{false};
  std::mutex mutex_;
  std::set<uint64_t> damaged_;
};

}  // namespace marquee
