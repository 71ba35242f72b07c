// See LastState.h. The file: manifest and its bytes; for each of two logs number, bytes and head; a checksum.

#include "LastState.h"

#include "Formats.h"

namespace marquee {
namespace {

/// The one that is written, and the one whose memtable waits for its flush.
constexpr size_t kLogs = 2;
constexpr size_t kNumbersBytes = 16 + kLogs * 24;

}  // namespace

std::optional<LastState> LastState::Decoded(const std::string& bytes) {
  if (bytes.size() != kNumbersBytes + 4 || !IsSealed(bytes)) return std::nullopt;
  LastState state{NumberAt(bytes, 0), NumberAt(bytes, 8), {}};
  for (size_t at = 16; at < kNumbersBytes && NumberAt(bytes, at) != 0; at += 24) {
    state.logs[NumberAt(bytes, at)] = {NumberAt(bytes, at + 8), NumberAt(bytes, at + 16)};
  }
  return state;
}

std::string LastState::Encoded() const {
  std::string bytes;
  AppendNumber(manifest, &bytes);
  AppendNumber(manifestBytes, &bytes);
  for (auto log = logs.rbegin(); log != logs.rend(); ++log) {
    for (uint64_t number : {log->first, log->second.bytes, log->second.head}) AppendNumber(number, &bytes);
  }
  bytes.resize(kNumbersBytes);
  Seal(&bytes);
  return bytes;
}

void LastStateFile::Reset() {
  std::lock_guard<std::mutex> guard(mutex_);
  file_.reset();
  state_ = {};
  newManifest_ = newManifestBytes_ = 0;
}

int LastStateFile::ManifestSynced(uint64_t number, uint64_t bytes) {
  {
    std::lock_guard<std::mutex> guard(mutex_);
    newManifest_ = number;
    newManifestBytes_ = bytes;
    if (number != state_.manifest) return 0;
    state_.manifestBytes = bytes;
    if (int error = Write()) return error;
  }
  return Sync();
}

int LastStateFile::ManifestNamed() {
  std::lock_guard<std::mutex> guard(mutex_);
  state_.manifest = newManifest_;
  state_.manifestBytes = newManifestBytes_;
  file_.reset();
  int error = directory_.Replace(LastState::kName, state_.Encoded());
  return error != 0 ? error : directory_.files->OpenFile(directory_.PathOf(LastState::kName), Open::kUpdate, &file_);
}

void LastStateFile::LogSynced(uint64_t number, LastState::Log log) {
  std::lock_guard<std::mutex> guard(mutex_);
  // Two threads may have synced it at once.
  if (log.bytes >= state_.logs[number].bytes) state_.logs[number] = log;
  // Where this fails the file says less than it could.
  (void)Write();
}

void LastStateFile::LogRemoved(uint64_t number) {
  std::lock_guard<std::mutex> guard(mutex_);
  state_.logs.erase(state_.logs.begin(), state_.logs.upper_bound(number));
}

int LastStateFile::Sync() {
  std::unique_lock<std::mutex> guard(mutex_);
  std::shared_ptr<File> file = file_;
  guard.unlock();
  return file == nullptr ? 0 : file->Sync();
}

int LastStateFile::Write() {
  std::string bytes = state_.Encoded();
  return file_ == nullptr ? 0 : file_->Overwrite(bytes.data(), bytes.size());
}

}  // namespace marquee
