// See Inspection.h. A file's end counts as torn only behind what STATE knows to have been synced, and a manifest's only
// where all is there that the rest of it names: else the node would go on from an older state, and nobody would know.

#include "Inspection.h"

#include <errno.h>

#include <algorithm>

#include "TableCheck.h"
#include "leveldb/db.h"

namespace marquee {
namespace {

using leveldb::Status;

constexpr const char* kCurrent = "CURRENT";

Damage Whole(const std::string& file, std::string what, int32_t loss, uint64_t offset = 0, uint64_t bytes = 0) {
  Damage damage;
  damage.file = file;
  damage.what = std::move(what);
  damage.loss = loss;
  damage.offset = offset;
  damage.bytes = bytes;
  return damage;
}

Damage TornTail(const std::string& file, const LogContents& contents, uint64_t size) {
  Damage damage = Whole(file, "has a torn end", mq_loss_none, contents.goodEnd, size - contents.goodEnd);
  damage.needsOperator = false;
  return damage;
}

/// For a log or a manifest of which less can be read than was synced.
Damage Broken(const std::string& file, const LogContents& contents, uint64_t size, uint64_t synced) {
  bool isCut = size < synced && !contents.hasHole;
  uint64_t lost = std::max(size, synced) - contents.readableBytes;
  if (!isCut) return Whole(file, "has a corrupt record", mq_loss_unknown, contents.goodEnd, lost);
  std::string what = "has " + std::to_string(size) + " of the " + std::to_string(synced) + " bytes that were synced";
  return Whole(file, what, mq_loss_unknown, 0, lost);
}

}  // namespace

int Inspection::Run(bool mayBeNew, const std::function<bool(uint64_t table)>& isRead) {
  std::vector<std::string> names;
  if (int error = directory_.files->Children(directory_.path, &names)) return error;
  for (const auto& name : names) {
    if (uint64_t number = LogNumber(name)) logs_.insert(number);
    if (uint64_t number = TableNumber(name)) tables_.insert(number);
    if (uint64_t number = ManifestNumber(name)) manifests_.insert(number);
  }
  auto has = [&](const char* name) { return std::count(names.begin(), names.end(), name) > 0; };
  // The first manifest alone is left of a start that ended before anything could be stored.
  isNew = mayBeNew && !has(kCurrent) && !has(LastState::kName) && logs_.empty() && tables_.empty() &&
          manifests_.upper_bound(1) == manifests_.end();
  if (isNew) return 0;
  bool isReadable = false;
  int error = ReadLastState();
  if (error == 0) error = ChooseManifest();
  if (error == 0) error = CheckManifest(&isReadable);
  if (error != 0 || !isReadable) return error;
  std::set<uint64_t> logs = logs_;
  if (manifest_.log != 0) logs.insert(manifest_.log);
  for (const auto& log : state_.value_or(LastState()).logs) logs.insert(log.first);
  for (auto log = logs.lower_bound(manifest_.log); log != logs.end() && error == 0; ++log) error = CheckLog(*log);
  return error != 0 ? error : CheckTables(isRead);
}

int Inspection::Read(const std::string& name, std::string* bytes) {
  lastFile = name;
  int error = directory_.Read(name, bytes);
  return error == ENOENT ? 0 : error;
}

int Inspection::ReadLastState() {
  std::string bytes;
  if (int error = Read(LastState::kName, &bytes)) return error;
  state_ = LastState::Decoded(bytes);
  if (state_) return 0;
  // An older release kept none.
  found.push_back(Whole(LastState::kName, "cannot be read: a log that was cut would not be noticed", mq_loss_none));
  found.back().needsOperator = false;
  return 0;
}

int Inspection::ChooseManifest() {
  std::string text;
  if (int error = Read(kCurrent, &text)) return error;
  uint64_t known = state_ ? state_->manifest : 0;
  bool isLine = !text.empty() && text.back() == '\n' && text.find('/') == std::string::npos;
  uint64_t named = isLine ? ManifestNumber(text.substr(0, text.size() - 1)) : 0;
  manifestNumber_ = named;
  if (named != 0 && named >= known && (named == known || manifests_.count(named) > 0)) return 0;
  manifestNumber_ = manifests_.count(known) > 0 || manifests_.empty() ? known : *manifests_.rbegin();
  std::string what = !directory_.files->Exists(directory_.PathOf(kCurrent)) ? "is missing"
                     : named == 0 ? "names no manifest"
                                  : "names " + ManifestName(named) + ", which is not the last one";
  found.push_back(Whole(kCurrent, what, mq_loss_none));
  return 0;
}

bool Inspection::IsAllThere() const {
  auto isThere = [this](const auto& table) { return tables_.count(table.first) > 0; };
  return (manifest_.log == 0 || logs_.count(manifest_.log) > 0) &&
         std::all_of(manifest_.tables.begin(), manifest_.tables.end(), isThere);
}

int Inspection::CheckManifest(bool* isReadable) {
  std::string name = ManifestName(manifestNumber_), bytes;
  if (int error = Read(name, &bytes)) return error;
  LogContents contents = ReadLog(bytes);
  uint64_t synced = state_ && state_->manifest == manifestNumber_ ? state_->manifestBytes : 0;
  bool isTorn = contents.goodEnd < bytes.size();
  if (manifests_.count(manifestNumber_) == 0) {
    found.push_back(Whole(manifestNumber_ == 0 ? "MANIFEST" : name, "is missing", mq_loss_unknown, 0, synced));
  } else if (contents.goodEnd < synced || (contents.hasHole && synced == 0) ||
             !ReadManifest(contents.records, &manifest_) || (isTorn && !IsAllThere())) {
    found.push_back(Broken(name, contents, bytes.size(), synced));
  } else if (state_ && state_->manifest > manifestNumber_) {
    found.push_back(Whole(name, "is older than " + ManifestName(state_->manifest), mq_loss_unknown));
  } else {
    *isReadable = true;
    if (isTorn) found.push_back(TornTail(name, contents, bytes.size()));
  }
  return 0;
}

int Inspection::CheckLog(uint64_t number) {
  std::string name = LogName(number), bytes;
  if (int error = Read(name, &bytes)) return error;
  LogContents contents = ReadLog(bytes);
  LastState::Log synced = state_ && state_->logs.count(number) > 0 ? state_->logs[number] : LastState::Log();
  if (logs_.count(number) == 0) {
    found.push_back(
        Whole(name, "is missing, and " + ManifestName(manifestNumber_) + " needs it", mq_loss_unknown, 0, synced.bytes));
  } else if (synced.bytes > 0 && contents.goodEnd > 0 && NumberAt(bytes, 0) != synced.head) {
    found.push_back(Whole(name, "is another log than was written under this name", mq_loss_unknown, 0, synced.bytes));
    found.back().isForeign = true;
  } else if (contents.goodEnd < synced.bytes || (contents.hasHole && !state_)) {
    found.push_back(Broken(name, contents, bytes.size(), synced.bytes));
  } else if (Has(mq_loss_unsynced) && !bytes.empty()) {
    found.push_back(Whole(name, "follows a log with a hole", mq_loss_unsynced, 0, bytes.size()));
  } else if (contents.hasHole) {
    found.push_back(Whole(name, "has a hole behind what was synced, as a loss of power leaves it", mq_loss_unsynced,
                          contents.goodEnd, bytes.size() - contents.goodEnd));
  } else if (contents.goodEnd < bytes.size()) {
    found.push_back(TornTail(name, contents, bytes.size()));
  }
  return 0;
}

int Inspection::CheckTables(const std::function<bool(uint64_t table)>& isRead) {
  for (const auto& [number, table] : manifest_.tables) {
    std::vector<TableHole> holes;
    lastFile = TableName(number);
    int error = CheckTableSize(directory_, number, table, &holes);
    // It may be somebody's slip, such as a copy that is not finished.
    bool isAmiss = !holes.empty();
    if (error == 0 && !isAmiss && isRead(number)) error = CheckTable(directory_, number, table, &holes);
    if (error != 0) return error;
    for (const auto& hole : holes) {
      found.push_back(
          {lastFile, hole.what, mq_loss_keys, hole.offset, hole.bytes, hole.firstKey, hole.lastKey, isAmiss, isAmiss});
    }
  }
  return 0;
}

bool Inspection::Has(int32_t loss) const {
  return std::any_of(found.begin(), found.end(), [loss](const Damage& damage) { return damage.loss == loss; });
}

// MARK: Mending

Status Inspection::Mend(ShimEnv* env, const leveldb::Options& options) {
  if (Has(mq_loss_unknown)) return Repair(env, options);
  // The later log first: what is left of the logs is a beginning of them at any moment.
  for (auto damage = found.rbegin(); damage != found.rend(); ++damage) {
    if (damage != found.rbegin() && damage->file == std::prev(damage)->file) continue;
    if (int error = MendOne(*damage)) return env->Fail("mend " + directory_.PathOf(damage->file), error);
  }
  return Status::OK();
}

int Inspection::MendOne(const Damage& damage) {
  if (damage.file == LastState::kName) return 0;
  if (damage.file == kCurrent) return directory_.Replace(kCurrent, ManifestName(manifestNumber_) + "\n");
  if (damage.loss != mq_loss_none) KeepCopy(damage.file);
  if (damage.loss != mq_loss_keys) return directory_.Cut(damage.file, damage.offset);
  uint64_t number = TableNumber(damage.file);
  std::vector<TableHole> holes;
  std::string mended;
  int error = CheckTable(directory_, number, manifest_.tables[number], &holes, &mended);
  // No more is dropped than is known to be lost.
  for (const auto& hole : holes) {
    auto isSame = [&](const Damage& known) {
      return known.file == damage.file && known.offset == hole.offset && known.bytes == hole.bytes;
    };
    if (error == 0 && std::none_of(found.begin(), found.end(), isSame)) error = EAGAIN;
  }
  return error != 0 ? error : directory_.Replace(damage.file, mended);
}

/// For who wants to look at it; without room or a way to read it, there is none.
void Inspection::KeepCopy(const std::string& name) {
  std::string bytes;
  if (directory_.Read(name, &bytes) == 0) (void)directory_.Replace(name + kDamagedEnding, bytes, false);
}

/// LevelDB's repair does not look at a log's checksums, and would keep a row with a flipped bit. Zeros it passes over.
int Inspection::BlankUnreadable(const std::string& log) {
  std::string bytes;
  if (int error = Read(log, &bytes)) return error;
  auto unreadable = ReadLog(bytes).unreadable;
  for (const auto& [offset, count] : unreadable) bytes.replace(offset, count, count, '\0');
  return unreadable.empty() ? 0 : directory_.Replace(log, bytes);
}

/// LevelDB makes a new manifest of all tables that it finds, and a table of what it can read of each log.
Status Inspection::Repair(ShimEnv* env, const leveldb::Options& options) {
  Files* files = directory_.files;
  for (const auto& damage : found) {
    if (damage.loss != mq_loss_none) KeepCopy(damage.file);
    if (damage.isForeign) (void)files->Remove(directory_.PathOf(damage.file));
  }
  for (uint64_t number : logs_) {
    if (int error = BlankUnreadable(LogName(number))) return env->Fail("mend " + directory_.PathOf(lastFile), error);
  }
  for (uint64_t number : tables_) {
    // It would be named without a first key, by a manifest that cannot be read.
    std::string path = directory_.PathOf(TableName(number));
    if (!HasKeys(directory_, number)) (void)files->Rename(path, path + kDamagedEnding);
  }
  Status status = leveldb::RepairDB(directory_.path, options);
  if (!status.ok()) return status;
  // It has synced neither its manifest, nor that what it was made of is out of the way.
  std::string manifest, lost = directory_.PathOf("lost");
  int error = directory_.Read(ManifestName(1), &manifest);
  if (error == 0) error = directory_.Replace(ManifestName(1), manifest);
  if (error != 0) return env->Fail("sync " + directory_.PathOf(ManifestName(1)), error);
  std::vector<std::string> names;
  (void)files->Children(lost, &names);
  for (const auto& name : names) (void)files->Remove(lost + "/" + name);
  (void)files->RemoveDirectory(lost);
  return Status::OK();
}

}  // namespace marquee
