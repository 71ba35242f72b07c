// See ShimEnv.h.

#include "ShimEnv.h"

#include <errno.h>
#include <string.h>

#include <algorithm>

#include "CLevelDB.h"
#include "ManualCompaction.h"
#include "ReadAhead.h"

namespace marquee {

using leveldb::Slice;
using leveldb::Status;

namespace {

/// Appends of this size, at multiples of it, let the kernel cache a file in large folios instead of single pages.
constexpr size_t kFileBufferBytes = 256 << 10;

/// Whether this thread does LevelDB's background work now.
thread_local bool isCompacting = false;

class Sequential final : public leveldb::SequentialFile {
 public:
  Sequential(ShimEnv* env, std::string path, std::shared_ptr<File> file)
      : env_(env), path_(std::move(path)), file_(std::move(file)) {}

  Status Read(size_t count, Slice* result, char* scratch) override {
    ssize_t got = file_->ReadAt(offset_, scratch, count);
    if (got < 0) {
      *result = Slice(scratch, 0);
      return env_->Fail("read " + path_, static_cast<int>(-got));
    }
    offset_ += static_cast<uint64_t>(got);
    *result = Slice(scratch, static_cast<size_t>(got));
    return Status::OK();
  }

  Status Skip(uint64_t count) override {
    offset_ += count;
    return Status::OK();
  }

 private:
  ShimEnv* const env_;
  const std::string path_;
  const std::shared_ptr<File> file_;
  uint64_t offset_ = 0;
};

class RandomAccess final : public leveldb::RandomAccessFile {
 public:
  RandomAccess(ShimEnv* env, std::string path, std::shared_ptr<File> file)
      : env_(env), path_(std::move(path)), number_(TableNumber(path_)), file_(std::move(file)) {}

  Status Read(uint64_t offset, size_t count, Slice* result, char* scratch) const override {
    env_->tableReads += 1;
    env_->tableReadBytes += count;
    env_->TableIsRead(number_);
    bool mayWait = isCompacting || !env_->loader.IsAttempting() || count < BlockLoader::kMinPlaceholderBytes;
    ssize_t got = mayWait ? ReadWaiting(offset, scratch, count) : file_->ReadIfCached(offset, scratch, count);
    if (got == -EAGAIN && !mayWait) return Miss(offset, count, result);
    if (footerOffset_ == 0) footerOffset_ = offset;
    *result = Slice(scratch, got < 0 ? 0 : static_cast<size_t>(got));
    if (got < 0) {
      env_->sawFailedRead = true;
      return env_->Fail("read " + path_, static_cast<int>(-got));
    }
    if (count == kFooterBytes && (result->size() < count || !IsSoundFooter({scratch, count}, offset))) {
      return Status::Corruption("bad footer");
    }
    return Status::OK();
  }

 private:
  /// A compaction reads every block in order, so it reads many at a time.
  ssize_t ReadWaiting(uint64_t offset, char* into, size_t count) const {
    if (isCompacting && IsDataBlock(offset, count)) return ahead_.Read(*file_, offset, into, count);
    return file_->ReadAt(offset, into, count);
  }

  bool IsDataBlock(uint64_t offset, size_t count) const { return offset + count < footerOffset_; }

  Status Miss(uint64_t offset, size_t count, Slice* result) const {
    env_->loader.NoteMiss(file_, offset, count);
    // LevelDB keeps a table's index, so opening the table has to fail.
    if (!IsDataBlock(offset, count)) return Status::IOError("not in memory");
    // It caches no block that lies outside the buffer that it has offered.
    std::string_view block = env_->loader.Placeholder(count);
    *result = Slice(block.data(), block.size());
    return Status::OK();
  }

  ShimEnv* const env_;
  const std::string path_;
  const uint64_t number_;
  const std::shared_ptr<File> file_;
  /// LevelDB reads the footer first and the index before it next, on one thread.
  mutable uint64_t footerOffset_ = 0;
  /// Used only by the compaction's thread, and freed with the table that it has replaced.
  mutable ReadAhead ahead_;
};

/// A log: a record's header and payload are gathered until LevelDB's Flush behind it, then written at once.
class LogFile final : public leveldb::WritableFile {
 public:
  LogFile(ShimEnv* env, std::shared_ptr<Log> log) : env_(env), log_(std::move(log)) {}
  ~LogFile() override { env_->CloseLog(log_); }

  Status Append(const Slice& data) override {
    buffer_.append(data.data(), data.size());
    return Status::OK();
  }

  Status Flush() override {
    if (buffer_.empty()) return Status::OK();
    int error = env_->AppendLog(*log_, buffer_.data(), buffer_.size());
    buffer_.clear();
    return error == 0 ? Status::OK() : env_->Fail("append " + log_->path, error);
  }

  Status Close() override { return Flush(); }

  Status Sync() override {
    Status status = Flush();
    if (!status.ok()) return status;
    int error = env_->SyncLog(*log_);
    return error == 0 ? Status::OK() : env_->Fail("sync " + log_->path, error);
  }

 private:
  ShimEnv* const env_;
  const std::shared_ptr<Log> log_;
  std::string buffer_;
};

/// Tables, manifests, CURRENT: they count only once LevelDB has synced them, so they may be gathered.
class BufferedFile final : public leveldb::WritableFile {
 public:
  BufferedFile(ShimEnv* env, std::string path, std::shared_ptr<File> file)
      : env_(env), path_(std::move(path)), file_(std::move(file)) {}
  ~BufferedFile() override {
    if (!env_->killed()) WriteOut();
  }

  Status Append(const Slice& data) override {
    for (Slice rest = data; !rest.empty();) {
      size_t count = std::min(rest.size(), kFileBufferBytes - buffer_.size());
      buffer_.append(rest.data(), count);
      bytes_ += count;
      rest.remove_prefix(count);
      if (buffer_.size() < kFileBufferBytes) break;
      if (Status status = WriteOut(); !status.ok()) return status;
    }
    return Status::OK();
  }

  Status Flush() override { return Status::OK(); }
  Status Close() override { return WriteOut(); }

  Status Sync() override {
    Status status = WriteOut();
    if (!status.ok()) return status;
    int error = env_->killed() ? EIO : env_->SyncNames();
    if (error == 0) error = file_->Sync();
    if (error == 0 && ManifestNumber(path_) != 0) error = env_->ManifestSynced(ManifestNumber(path_), bytes_);
    return error == 0 ? Status::OK() : env_->Fail("sync " + path_, error);
  }

 private:
  Status WriteOut() {
    if (buffer_.empty()) return Status::OK();
    int error = env_->killed() ? EIO : env_->manifestError.load();
    if (error == 0) error = file_->Append(buffer_.data(), buffer_.size());
    if (error != 0 && ManifestNumber(path_) != 0) env_->manifestError = error;
    buffer_.clear();
    return error == 0 ? Status::OK() : env_->Fail("append " + path_, error);
  }

  ShimEnv* const env_;
  const std::string path_;
  const std::shared_ptr<File> file_;
  std::string buffer_;
  uint64_t bytes_ = 0;
};

class Lock final : public leveldb::FileLock {
 public:
  explicit Lock(void* held) : held(held) {}
  void* const held;
};

class SilentLogger final : public leveldb::Logger {
 public:
  void Logv(const char*, std::va_list) override {}
};

}  // namespace

ShimEnv::ShimEnv(Files* files, std::string directory, bool simulated, const uint64_t* now,
                 std::function<void(int)> event)
    : EnvWrapper(leveldb::Env::Default()),
      loader(simulated, [event] { event(mq_event_loaded); }),
      filters({files, directory}, simulated),
      files_(files),
      directory_(std::move(directory)),
      lastState_({files_, directory_}),
      simulated_(simulated),
      now_(now),
      event_(std::move(event)) {}

ShimEnv::~ShimEnv() = default;

Status ShimEnv::Fail(const std::string& what, int error) {
  if (error == ENOSPC || error == EDQUOT) sawDiskFull = true;
  std::string reason = killed_ ? "killed" : strerror(error);
  return error == ENOENT ? Status::NotFound(what, reason) : Status::IOError(what, reason);
}

void ShimEnv::TableIsRead(uint64_t table) {
  std::lock_guard<std::mutex> guard(readsMutex_);
  std::vector<uint64_t>& tables = tablesRead_[isCompacting ? 1 : 0];
  auto known = std::find(tables.rbegin(), tables.rend(), table);
  if (known != tables.rend()) {
    std::rotate(tables.rbegin(), known, known + 1);
    return;
  }
  if (tables.size() == kTablesRead) tables.erase(tables.begin());
  tables.push_back(table);
}

std::vector<uint64_t> ShimEnv::TakeTablesRead() {
  std::lock_guard<std::mutex> guard(readsMutex_);
  std::vector<uint64_t> all;
  for (size_t back = 0; back < kTablesRead; back += 1) {
    for (const auto& tables : tablesRead_) {
      if (back < tables.size()) all.push_back(tables[tables.size() - 1 - back]);
    }
  }
  for (auto& tables : tablesRead_) tables.clear();
  return all;
}

Status ShimEnv::NewSequentialFile(const std::string& path, leveldb::SequentialFile** result) {
  *result = nullptr;
  std::shared_ptr<File> file;
  int error = files_->OpenFile(path, Open::kRead, &file);
  if (error != 0) return Fail("open " + path, error);
  *result = new Sequential(this, path, std::move(file));
  return Status::OK();
}

Status ShimEnv::NewRandomAccessFile(const std::string& path, leveldb::RandomAccessFile** result) {
  *result = nullptr;
  std::shared_ptr<File> file;
  int error = files_->OpenFile(path, Open::kRead, &file);
  if (error == ENOENT) {
    // "Not found" would pass for the answer about a key.
    TableIsRead(TableNumber(path));
    return Status::Corruption("a table is missing");
  }
  if (error != 0) return Fail("open " + path, error);
  *result = new RandomAccess(this, path, std::move(file));
  return Status::OK();
}

Status ShimEnv::NewWritableFile(const std::string& path, leveldb::WritableFile** result) {
  *result = nullptr;
  if (killed_) return Fail("create " + path, EIO);
  if (manifestError != 0) return Fail("create " + path, manifestError);
  {
    // After it was opened again, LevelDB may reuse the number of a file that it had abandoned.
    std::lock_guard<std::mutex> guard(holdsMutex_);
    heldFiles_.erase(path);
  }
  std::shared_ptr<File> file;
  int error = files_->OpenFile(path, Open::kCreate, &file);
  if (error != 0) return Fail("create " + path, error);
  levelsStale = true;
  std::lock_guard<std::mutex> guard(mutex_);
  namesChanged_ = true;
  if (LogNumber(path) == 0) {
    *result = new BufferedFile(this, path, std::move(file));
    return Status::OK();
  }
  auto log = std::make_shared<Log>();
  log->path = path;
  log->file = std::move(file);
  logs_.push_back(log);
  liveLogs_.insert(path);
  newestLog = LogNumber(path);
  memtableEstimate = 0;
  *result = new LogFile(this, std::move(log));
  return Status::OK();
}

// Logs are never reused (Options::reuse_logs is off), and nothing else is appended to.
Status ShimEnv::NewAppendableFile(const std::string& path, leveldb::WritableFile** result) {
  *result = nullptr;
  return Status::NotSupported("append to", path);
}

Status ShimEnv::GetChildren(const std::string& directory, std::vector<std::string>* names) {
  // LevelDB lists the directory after each flush and compaction, once the new version is in place.
  levelsStale = true;
  int error = files_->Children(directory, names);
  return error == 0 ? Status::OK() : Fail("list " + directory, error);
}

Status ShimEnv::RemoveFile(const std::string& path) {
  if (killed_) return Fail("remove " + path, EIO);
  int error = RemoveUnlessHeld(path);
  filters.Forget(TableNumber(path));
  levelsStale = true;
  if (LogNumber(path) != 0) {
    lastState_.LogRemoved(LogNumber(path));
    {
      std::lock_guard<std::mutex> guard(mutex_);
      liveLogs_.erase(path);
      for (auto& log : logs_) {
        if (log->path == path) log->removed = true;
      }
    }
    if (!simulated_) event_(2);
  }
  return error == 0 ? Status::OK() : Fail("remove " + path, error);
}

int ShimEnv::RemoveUnlessHeld(const std::string& path) {
  {
    std::lock_guard<std::mutex> guard(holdsMutex_);
    if (holds_ > 0) {
      heldFiles_.insert(path);
      return 0;
    }
  }
  // A hold that begins now gets a manifest that no longer needs this file.
  return files_->Remove(path);
}

std::pair<uint64_t, uint64_t> ShimEnv::HoldFiles() {
  std::lock_guard<std::mutex> guard(holdsMutex_);
  holds_ += 1;
  return syncedManifest_;
}

void ShimEnv::ReleaseFiles() {
  std::lock_guard<std::mutex> guard(holdsMutex_);
  holds_ -= 1;
  if (holds_ > 0) return;
  // LevelDB removes a file again with its next compaction, should this fail.
  for (const auto& path : heldFiles_) (void)files_->Remove(path);
  heldFiles_.clear();
}

int ShimEnv::ManifestSynced(uint64_t number, uint64_t bytes) {
  {
    std::lock_guard<std::mutex> guard(holdsMutex_);
    syncedManifest_ = {number, bytes};
  }
  return lastState_.ManifestSynced(number, bytes);
}

Status ShimEnv::CreateDir(const std::string& path) {
  int error = files_->MakeDirectory(path);
  return error == 0 ? Status::OK() : Fail("create directory " + path, error);
}

Status ShimEnv::RemoveDir(const std::string& path) {
  int error = files_->RemoveDirectory(path);
  return error == 0 ? Status::OK() : Fail("remove directory " + path, error);
}

Status ShimEnv::GetFileSize(const std::string& path, uint64_t* bytes) {
  int error = files_->Size(path, bytes);
  return error == 0 ? Status::OK() : Fail("size of " + path, error);
}

Status ShimEnv::RenameFile(const std::string& from, const std::string& to) {
  if (killed_) return Fail("rename " + from, EIO);
  int error = files_->Rename(from, to);
  if (error != 0) return Fail("rename " + from, error);
  {
    std::lock_guard<std::mutex> guard(mutex_);
    namesChanged_ = true;
  }
  if (to != directory().PathOf("CURRENT")) return Status::OK();
  // Once an opening; LevelDB itself does not sync its directory.
  error = SyncNames();
  // LevelDB would answer a failure by deleting the manifest that CURRENT names now. The old record stays true.
  if (error == 0) (void)lastState_.ManifestNamed();
  return error == 0 ? Status::OK() : Fail("sync " + directory_, error);
}

Status ShimEnv::LockFile(const std::string& path, leveldb::FileLock** lock) {
  *lock = nullptr;
  void* held = nullptr;
  int error = files_->Lock(path, &held);
  if (error == EAGAIN) {
    sawLocked = true;
    return Status::IOError("another node has this data directory open", directory_);
  }
  if (error != 0) return Fail("lock " + path, error);
  *lock = new Lock(held);
  return Status::OK();
}

Status ShimEnv::UnlockFile(leveldb::FileLock* lock) {
  int error = files_->Unlock(static_cast<Lock*>(lock)->held);
  delete lock;
  return error == 0 ? Status::OK() : Fail("unlock " + directory_, error);
}

void ShimEnv::Schedule(void (*function)(void*), void* argument) {
  if (simulated_) {
    scheduled_.emplace_back(function, argument);
  } else if (hasOwnThread_) {
    // LevelDB schedules one piece of work at a time, and waits for it before it closes.
    std::thread([this, function, argument] {
      {
        std::unique_lock<std::mutex> guard(mutex_);
        resumed_.wait(guard, [this] { return !isPaused_; });
      }
      isCompacting = true;
      function(argument);
      ManualCompaction::JobEnded();
    }).detach();
  } else {
    using Work = std::pair<void (*)(void*), void*>;
    auto run = [](void* opaque) {
      std::unique_ptr<Work> work(static_cast<Work*>(opaque));
      isCompacting = true;
      work->first(work->second);
      ManualCompaction::JobEnded();
    };
    EnvWrapper::Schedule(run, new Work(function, argument));
  }
}

void ShimEnv::UseOwnThread(bool isPaused) {
  hasOwnThread_ = true;
  isPaused_ = isPaused;
}

void ShimEnv::Resume() {
  std::lock_guard<std::mutex> guard(mutex_);
  isPaused_ = false;
  resumed_.notify_all();
}

Status ShimEnv::NewLogger(const std::string&, leveldb::Logger** result) {
  *result = new SilentLogger();
  return Status::OK();
}

uint64_t ShimEnv::NowMicros() { return simulated_ ? *now_ : EnvWrapper::NowMicros(); }

void ShimEnv::RunScheduled() {
  if (running_) return;
  running_ = isCompacting = true;
  while (!scheduled_.empty()) {
    auto next = scheduled_.front();
    scheduled_.pop_front();
    next.first(next.second);
  }
  running_ = isCompacting = false;
}

void ShimEnv::OpenBegan() {
  lastState_.Reset();
  filters.Clear();
  std::lock_guard<std::mutex> guard(mutex_);
  appendError_ = 0;
  manifestError = 0;
  logs_.clear();
  liveLogs_.clear();
  sawDiskFull = false;
  sawLocked = false;
  killed_ = false;
  levelsStale = true;
  memtableEstimate = 0;
}

int ShimEnv::AppendLog(Log& log, const char* data, size_t count) {
  if (killed_) return EIO;
  {
    std::lock_guard<std::mutex> guard(mutex_);
    if (appendError_ != 0) return appendError_;
  }
  // The lock is not held here: the sync thread takes it while this append may be waiting in the kernel.
  int error = log.file->Append(data, count);
  std::lock_guard<std::mutex> guard(mutex_);
  if (error != 0) {
    appendError_ = error;
    return error;
  }
  if (log.appended == 0) log.head = NumberAt({data, count}, 0);
  log.appended += count;
  logBytes += count;
  return 0;
}

int ShimEnv::SyncLog(Log& log) {
  int error = SyncNames();
  if (error == 0) error = log.file->Sync();
  if (error != 0) syncFailed = true;
  return error;
}

void ShimEnv::CloseLog(const std::shared_ptr<Log>& log) {
  std::lock_guard<std::mutex> guard(mutex_);
  log->closed = true;
}

int ShimEnv::SyncNames() {
  std::lock_guard<std::mutex> turn(namesMutex_);
  {
    std::lock_guard<std::mutex> guard(mutex_);
    if (!namesChanged_) return 0;
    namesChanged_ = false;
  }
  if (killed_) return EIO;
  int error = files_->SyncDirectory(directory_);
  if (error != 0) {
    std::lock_guard<std::mutex> guard(mutex_);
    namesChanged_ = true;
  }
  return error;
}

bool ShimEnv::FlushPending() {
  std::lock_guard<std::mutex> guard(mutex_);
  return liveLogs_.size() > 1;
}

void ShimEnv::WriteSucceeded(size_t estimate) {
  memtableEstimate += estimate;
  std::lock_guard<std::mutex> guard(mutex_);
  if (!logs_.empty()) logs_.back()->committed = logs_.back()->appended;
  written += 1;
}

void ShimEnv::WriteFailed() {
  std::lock_guard<std::mutex> guard(mutex_);
  if (appendError_ == 0 || logs_.empty() || killed_) return;
  // Best effort: should the cut fail too, recovery takes the rest for a torn tail.
  Log& log = *logs_.back();
  if (log.file->Truncate(log.committed) == 0) log.appended = log.committed;
}

void ShimEnv::RequestSync() {
  {
    std::lock_guard<std::mutex> guard(mutex_);
    wanted_ = true;
  }
  if (!simulated_) wake_.notify_one();
}

void ShimEnv::ReplaceLater(const std::string& name, std::string bytes) {
  std::lock_guard<std::mutex> guard(mutex_);
  replacements_[name] = std::move(bytes);
}

void ShimEnv::ReplaceFiles() {
  std::map<std::string, std::string> due;
  {
    std::lock_guard<std::mutex> guard(mutex_);
    due.swap(replacements_);
  }
  for (auto& [name, bytes] : due) {
    if (killed_ || syncFailed || directory().Replace(name, bytes) == 0) continue;
    // Newer bytes for this name, if there are any, stay in place.
    std::lock_guard<std::mutex> guard(mutex_);
    replacements_.emplace(name, std::move(bytes));
  }
}

void ShimEnv::RunSync() {
  {
    std::lock_guard<std::mutex> guard(mutex_);
    if (!simulated_ || !wanted_) return;
    wanted_ = false;
  }
  if (killed_) return;
  event_(SyncAll() == 0 ? 1 : 3);
  ReplaceFiles();
}

int ShimEnv::SyncAll() {
  if (killed_) return EIO;
  struct Due {
    std::shared_ptr<Log> log;
    uint64_t bytes;
    /// Without half a batch, which may be cut off again.
    LastState::Log whole;
  };
  std::vector<Due> due;
  uint64_t target;
  {
    std::lock_guard<std::mutex> guard(mutex_);
    target = written;
    for (auto& log : logs_) {
      // A removed log's data is in a table that was synced, under a manifest that was synced.
      if (log->removed || log->synced >= log->appended) continue;
      due.push_back({log, log->appended, {log->committed, log->head}});
    }
  }
  int error = SyncNames();
  for (auto& next : due) {
    if (error != 0) break;
    error = next.log->file->Sync();
    logSyncs += 1;
    if (error == 0) lastState_.LogSynced(LogNumber(next.log->path), next.whole);
  }
  std::lock_guard<std::mutex> guard(mutex_);
  if (error != 0) {
    syncFailed = true;
    return error;
  }
  for (auto& next : due) next.log->synced = next.bytes;
  logs_.erase(std::remove_if(logs_.begin(), logs_.end(),
                             [](const std::shared_ptr<Log>& log) {
                               return log->removed || (log->closed && log->synced >= log->appended);
                             }),
              logs_.end());
  if (synced < target) synced = target;
  return 0;
}

void ShimEnv::SyncLoop() {
  std::unique_lock<std::mutex> guard(mutex_);
  for (;;) {
    wake_.wait(guard, [this] { return wanted_ || stop_; });
    if (stop_) return;
    wanted_ = false;
    guard.unlock();
    int error = SyncAll();
    event_(error == 0 ? 1 : 3);
    ReplaceFiles();
    guard.lock();
    if (error != 0) return;
  }
}

void ShimEnv::StartSyncThread() {
  if (simulated_ || thread_.joinable()) return;
  stop_ = false;
  thread_ = std::thread([this] { SyncLoop(); });
}

int ShimEnv::StopSyncThread() {
  if (thread_.joinable()) {
    {
      std::lock_guard<std::mutex> guard(mutex_);
      stop_ = true;
    }
    wake_.notify_one();
    thread_.join();
  }
  if (killed_ || syncFailed) return 0;
  int error = SyncAll();
  if (error == 0) (void)lastState_.Sync();
  ReplaceFiles();
  return error;
}

}  // namespace marquee
