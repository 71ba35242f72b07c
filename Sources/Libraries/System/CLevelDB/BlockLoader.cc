// See BlockLoader.h.

#include "BlockLoader.h"

#include <sched.h>

#include <algorithm>

#include "Formats.h"

namespace marquee {
namespace {

constexpr size_t kMaxThreads = 8;
/// More than one seek reads, with every file of level 0.
constexpr size_t kMaxMisses = 24;
constexpr size_t kChunkBytes = 64 << 10;

}  // namespace

BlockLoader::~BlockLoader() {
  {
    std::lock_guard<std::mutex> guard(mutex_);
    isStopping_ = true;
  }
  hasJobs_.notify_all();
  for (auto& thread : threads_) thread.join();
}

void BlockLoader::BeginAttempt() {
  misses_.clear();
  placeholders_.clear();
  isAttempting_ = true;
}

bool BlockLoader::EndAttempt() {
  isAttempting_ = false;
  return !misses_.empty();
}

void BlockLoader::NoteMiss(const std::shared_ptr<File>& file, uint64_t offset, size_t count) {
  if (misses_.size() < kMaxMisses) misses_.push_back({file, offset, count});
}

std::string_view BlockLoader::Placeholder(size_t count) {
  // The key lies beyond all real ones in the direction of reading. Going backwards, LevelDB stops only at a key that
  // is smaller than the last.
  std::string key(2, isBackward ? '\0' : '\xff');
  uint32_t rank = ~static_cast<uint32_t>(placeholders_.size());
  for (int shift = 24; shift >= 0; shift -= 8) key += static_cast<char>(rank >> shift);
  return placeholders_.emplace_back(BlockWithKey(key, count));
}

void BlockLoader::Load(uint64_t ticket, size_t extra) {
  std::vector<Extent> extents;
  extents.swap(misses_);
  std::unique_lock<std::mutex> guard(mutex_);
  if (simulated_) return finished_.push_back(ticket);
  jobs_.push_back({ticket, extra, std::move(extents)});
  if (idleThreads_ < jobs_.size() && threads_.size() < kMaxThreads) threads_.emplace_back([this] { Work(); });
  guard.unlock();
  hasJobs_.notify_one();
}

bool BlockLoader::TakeLoaded(uint64_t* ticket) {
  std::lock_guard<std::mutex> guard(mutex_);
  if (finished_.empty()) return false;
  *ticket = finished_.front();
  finished_.pop_front();
  return true;
}

void BlockLoader::Work() {
  // Waking a thread of this class does not take the processor from the loop.
  struct sched_param parameters = {};
  (void)::sched_setscheduler(0, SCHED_BATCH, &parameters);
  std::string chunk(kChunkBytes, '\0');
  std::unique_lock<std::mutex> guard(mutex_);
  for (;;) {
    idleThreads_ += 1;
    hasJobs_.wait(guard, [this] { return isStopping_ || !jobs_.empty(); });
    idleThreads_ -= 1;
    if (isStopping_) return;
    Job job = std::move(jobs_.front());
    jobs_.pop_front();
    guard.unlock();
    for (const Extent& extent : job.extents) {
      uint64_t end = extent.offset + extent.count + job.extra;
      for (uint64_t at = extent.offset - std::min<uint64_t>(extent.offset, job.extra); at < end; at += kChunkBytes) {
        // The read that tries again reports a failure.
        if (extent.file->ReadAt(at, chunk.data(), std::min<uint64_t>(kChunkBytes, end - at)) <= 0) break;
      }
    }
    // Closing a file that compaction has deleted takes time.
    job.extents.clear();
    guard.lock();
    finished_.push_back(job.ticket);
    if (finished_.size() == 1) loaded_();
  }
}

}  // namespace marquee
