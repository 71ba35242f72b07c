// Lets the event loop read tables without waiting for the disk. During an attempt, a read that the page cache cannot
// answer is noted as a miss. The caller then discards what it has read, has the missed blocks loaded by other threads,
// and tries again.
//
// A miss cannot be an error: LevelDB would skip the block and try each later one of the level. It gets a placeholder
// block instead, whose one key ends the search.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <string_view>
#include <thread>

#include "Files.h"

namespace marquee {

/// Called on the loop's thread.
class BlockLoader {
 public:
  /// The smallest block that a placeholder fits into.
  static constexpr size_t kMinPlaceholderBytes = 40;

  /// `loaded` is called from another thread when `TakeLoaded` has something new. A simulated disk needs no threads.
  BlockLoader(bool simulated, std::function<void()> loaded) : simulated_(simulated), loaded_(std::move(loaded)) {}
  ~BlockLoader();

  void BeginAttempt();
  /// Returns whether there was a miss. No iterator that has met one may be used again.
  bool EndAttempt();
  bool IsAttempting() const { return isAttempting_; }
  bool HasMissed() const { return isAttempting_ && !misses_.empty(); }

  void NoteMiss(const std::shared_ptr<File>& file, uint64_t offset, size_t count);
  /// A valid block of `count` bytes, which lives until the next attempt.
  std::string_view Placeholder(size_t count);
  /// The direction of the iterator call under way.
  bool isBackward = false;

  /// Starts loading the last attempt's misses, each with `extra` bytes on both sides.
  void Load(uint64_t ticket, size_t extra);
  bool TakeLoaded(uint64_t* ticket);

 private:
  struct Extent {
    std::shared_ptr<File> file;
    uint64_t offset;
    size_t count;
  };
  struct Job {
    uint64_t ticket;
    size_t extra;
    std::vector<Extent> extents;
  };

  void Work();

  const bool simulated_;
  const std::function<void()> loaded_;
  bool isAttempting_ = false;
  std::vector<Extent> misses_;
  std::deque<std::string> placeholders_;

  std::mutex mutex_;
  std::condition_variable hasJobs_;
  std::deque<Job> jobs_;
  std::deque<uint64_t> finished_;
  std::vector<std::thread> threads_;
  size_t idleThreads_ = 0;
  bool isStopping_ = false;
};

}  // namespace marquee
