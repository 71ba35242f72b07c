// What is wrong with the files of a database that is closed, and how it becomes one that LevelDB opens.
#pragma once

#include <set>

#include "CLevelDB.h"
#include "ShimEnv.h"
#include "leveldb/options.h"

namespace marquee {

/// See `mq_damage`.
struct Damage {
  std::string file;
  std::string what;
  int32_t loss = mq_loss_none;
  uint64_t offset = 0;
  uint64_t bytes = 0;
  std::string firstKey;
  std::string lastKey;
  /// A node does not start on it unless somebody has said so.
  bool needsOperator = true;
  /// It is another file under this name: nothing of it is kept.
  bool isForeign = false;
};

/// Errors are errno values.
class Inspection {
 public:
  explicit Inspection(Directory directory) : directory_(std::move(directory)) {}

  /// Reads CURRENT, manifest and logs, and asks for each table's length.
  /// `mayBeNew`: no database is known to have been here. `isRead` says which tables are read, too.
  int Run(bool mayBeNew, const std::function<bool(uint64_t table)>& isRead);
  /// Mends what was found. What it drops of a file is kept under that name with ".damaged" behind it.
  leveldb::Status Mend(ShimEnv* env, const leveldb::Options& options);

  /// Whether no database was ever made here.
  bool isNew = false;
  std::vector<Damage> found;
  /// What was read or written when an error came.
  std::string lastFile;

 private:
  int Read(const std::string& name, std::string* bytes);
  int ReadLastState();
  int ChooseManifest();
  int CheckManifest(bool* isReadable);
  int CheckLog(uint64_t number);
  int CheckTables(const std::function<bool(uint64_t table)>& isRead);
  bool IsAllThere() const;
  bool Has(int32_t loss) const;
  int MendOne(const Damage& damage);
  int BlankUnreadable(const std::string& log);
  void KeepCopy(const std::string& name);
  leveldb::Status Repair(ShimEnv* env, const leveldb::Options& options);

  const Directory directory_;
  std::set<uint64_t> logs_, tables_, manifests_;
  std::optional<LastState> state_;
  uint64_t manifestNumber_ = 0;
  Manifest manifest_;
};

/// What `Mend` puts behind the name of what it keeps.
constexpr const char* kDamagedEnding = ".damaged";

}  // namespace marquee
