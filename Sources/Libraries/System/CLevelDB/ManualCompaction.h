// Works around a crash in LevelDB 1.23, which upstream commit eb31d19 fixes.
//
// `CompactRange` keeps its request on the stack while a background job works on it. If that job fails to flush a
// memtable, the caller wakes up and withdraws the request, and the job then dereferences a null pointer. So the
// caller's wait is extended to the end of the job. The linker redirects `std::condition_variable::wait` for that
// (`--wrap` in Package.swift).
//
// Only a job that has taken the request may extend a wait. At other times the caller can be first in LevelDB's queue of
// writers, where it would block them all.
#pragma once

#include <condition_variable>
#include <future>
#include <mutex>

#include "leveldb/db.h"
#include "leveldb/env.h"

namespace marquee {

void WrappedWait(std::condition_variable* signal, std::unique_lock<std::mutex>& lock) asm(
    "__wrap__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE");

/// Must be the database's `info_log`, which is told when a job takes the request. It writes no log.
class ManualCompaction final : public leveldb::Logger {
 public:
  /// Use this instead of `CompactRange`, on one thread at a time.
  void Run(leveldb::DB* db, const leveldb::Slice& begin, const leveldb::Slice& end);
  /// Called on a background thread after each job, when the database may already have been freed.
  static void JobEnded();

  void Logv(const char* format, std::va_list) override;

 private:
  /// Valid once a job has taken the request. Guarded by the database's mutex.
  std::future<void> jobEnd_;
};

}  // namespace marquee
