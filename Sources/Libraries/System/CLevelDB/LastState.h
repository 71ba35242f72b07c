// How far the manifest and the logs are known to be on disk: the file STATE. Without it a file that was cut, or whose last
// record has a flipped bit, looks like one that a crash has torn, and a log that is gone like one that was never made.
//
// It is written behind each sync, so it never says more than is true. It is synced itself with each change of the manifest,
// before LevelDB deletes what that has made obsolete. It fits one sector, which a disk writes whole or not at all.
#pragma once

#include <map>
#include <mutex>
#include <optional>

#include "Directory.h"

namespace marquee {

struct LastState {
  static constexpr const char* kName = "STATE";

  struct Log {
    uint64_t bytes = 0;
    /// Its first bytes, which hold a checksum: another log under its name has others.
    uint64_t head = 0;
  };

  uint64_t manifest = 0;
  uint64_t manifestBytes = 0;
  std::map<uint64_t, Log> logs;

  /// Nothing where the bytes are damaged.
  static std::optional<LastState> Decoded(const std::string& bytes);
  std::string Encoded() const;
};

/// Keeps the file up to date, for any thread. Errors are errno values.
class LastStateFile {
 public:
  explicit LastStateFile(Directory directory) : directory_(std::move(directory)) {}

  /// The database is opened: what the file says stands until CURRENT names a new manifest.
  void Reset();
  int ManifestSynced(uint64_t number, uint64_t bytes);
  /// CURRENT names the manifest that was synced last.
  int ManifestNamed();
  void LogSynced(uint64_t number, LastState::Log log);
  void LogRemoved(uint64_t number);
  int Sync();

 private:
  int Write();

  const Directory directory_;
  std::mutex mutex_;
  std::shared_ptr<File> file_;
  LastState state_;
  uint64_t newManifest_ = 0;
  uint64_t newManifestBytes_ = 0;
};

}  // namespace marquee
