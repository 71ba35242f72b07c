// See ManualCompaction.h.

#include "ManualCompaction.h"

#include <cstring>
#include <optional>

namespace marquee {

namespace {

/// Set on a thread that is inside `Run`.
thread_local std::future<void>* awaitedJob = nullptr;
/// Set on a background thread whose job has taken a request.
thread_local std::optional<std::promise<void>> runningJob;

}  // namespace

void ManualCompaction::Run(leveldb::DB* db, const leveldb::Slice& begin, const leveldb::Slice& end) {
  awaitedJob = &jobEnd_;
  db->CompactRange(&begin, &end);
  awaitedJob = nullptr;
}

void ManualCompaction::Logv(const char* format, std::va_list) {
  // The job logs this before it first releases the database's mutex.
  if (strstr(format, "Manual compaction at level") != nullptr) jobEnd_ = runningJob.emplace().get_future();
}

void ManualCompaction::JobEnded() {
  if (runningJob) runningJob->set_value();
  runningJob.reset();
}

void RealWait(std::condition_variable* signal, std::unique_lock<std::mutex>& lock) asm(
    "__real__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE");

void WrappedWait(std::condition_variable* signal, std::unique_lock<std::mutex>& lock) {
  RealWait(signal, lock);
  if (awaitedJob == nullptr || !awaitedJob->valid()) return;
  std::future<void> jobEnd = std::move(*awaitedJob);
  // No other job can take the request meanwhile: this job clears it, and only this thread submits it again.
  lock.unlock();
  jobEnd.wait();
  lock.lock();
}

}  // namespace marquee
