// Checkpoints, and the folders that hold them. See include/CLevelDB.h. These functions use no database handle, so they
// may run on any thread.

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "CLevelDB.h"
#include "Formats.h"
#include "LastState.h"

namespace marquee {
namespace {

constexpr size_t kCopyBytes = 1 << 20;

/// Copies the first `bytes` of a log, and syncs the copy.
int CopyLog(const Directory& from, const Directory& to, uint64_t number, uint64_t bytes, LastState::Log* copied) {
  std::shared_ptr<File> source, target;
  int error = from.files->OpenFile(from.PathOf(LogName(number)), Open::kRead, &source);
  if (error == 0) error = to.files->OpenFile(to.PathOf(LogName(number)), Open::kCreate, &target);
  std::string buffer;
  while (error == 0 && copied->bytes < bytes) {
    buffer.resize(static_cast<size_t>(std::min<uint64_t>(kCopyBytes, bytes - copied->bytes)));
    ssize_t got = source->ReadAt(copied->bytes, buffer.data(), buffer.size());
    if (got != static_cast<ssize_t>(buffer.size())) return got < 0 ? static_cast<int>(-got) : EIO;
    if (copied->bytes == 0) copied->head = NumberAt(buffer, 0);
    error = target->Append(buffer.data(), buffer.size());
    copied->bytes += buffer.size();
  }
  return error != 0 ? error : target->Sync();
}

/// Logs are copied and not linked, because the database appends to the newest one.
int CopyLogs(const Directory& from, const Directory& to, uint64_t first, mq_checkpoint checkpoint, LastState* state) {
  std::vector<std::string> names;
  if (int error = from.files->Children(from.path, &names)) return error;
  for (const auto& name : names) {
    uint64_t number = LogNumber(name);
    if (number == 0 || number < first || number > checkpoint.log) continue;
    uint64_t bytes = checkpoint.log_bytes;
    int error = number == checkpoint.log ? 0 : from.files->Size(from.PathOf(name), &bytes);
    if (error == 0) error = CopyLog(from, to, number, bytes, &state->logs[number]);
    if (error != 0) return error;
  }
  return 0;
}

int WriteCheckpoint(const Directory& from, const Directory& to, mq_checkpoint checkpoint) {
  std::string name = ManifestName(checkpoint.manifest), bytes;
  if (int error = from.Read(name, &bytes)) return error;
  if (bytes.size() < checkpoint.manifest_bytes) return EIO;
  bytes.resize(static_cast<size_t>(checkpoint.manifest_bytes));
  LogContents contents = ReadLog(bytes);
  Manifest manifest;
  if (contents.goodEnd != bytes.size() || !ReadManifest(contents.records, &manifest)) return EIO;
  // No other table may be linked: the copy could reuse its number, and would overwrite the shared file.
  for (const auto& table : manifest.tables) {
    std::string file = TableName(table.first);
    if (::link(from.PathOf(file).c_str(), to.PathOf(file).c_str()) != 0) return errno;
  }
  LastState state;
  state.manifest = checkpoint.manifest;
  state.manifestBytes = checkpoint.manifest_bytes;
  int error = CopyLogs(from, to, manifest.log, checkpoint, &state);
  if (error == 0) error = to.Replace(name, bytes);
  if (error == 0) error = to.Replace(LastState::kName, state.Encoded());
  return error != 0 ? error : to.Replace("CURRENT", name + "\n");
}

std::string ParentOf(const std::string& path) { return path.substr(0, path.rfind('/')); }

}  // namespace
}  // namespace marquee

extern "C" {

int32_t mq_checkpoint_write(mq_checkpoint checkpoint, const char* from, const char* to) {
  return marquee::WriteCheckpoint({marquee::PosixFiles(), from}, {marquee::PosixFiles(), to}, checkpoint);
}

int32_t mq_folder_make(const char* path) {
  if (::mkdir(path, 0700) != 0) return errno == EEXIST ? 0 : errno;
  return marquee::PosixFiles()->SyncDirectory(marquee::ParentOf(path));
}

int32_t mq_folder_rename(const char* from, const char* to) {
  int error = marquee::PosixFiles()->Rename(from, to);
  return error != 0 ? error : marquee::PosixFiles()->SyncDirectory(marquee::ParentOf(to));
}

int32_t mq_folder_remove(const char* path) {
  marquee::Directory folder{marquee::PosixFiles(), path};
  std::vector<std::string> names;
  if (int error = folder.files->Children(path, &names)) return error == ENOENT ? 0 : error;
  for (const auto& name : names) {
    if (name == "." || name == "..") continue;
    int error = folder.files->Remove(folder.PathOf(name));
    if (error == EISDIR) error = mq_folder_remove(folder.PathOf(name).c_str());
    if (error != 0) return error;
  }
  return folder.files->RemoveDirectory(path);
}

int32_t mq_folder_list(const char* path, mq_folder_visitor visit, void* context) {
  marquee::Directory folder{marquee::PosixFiles(), path};
  std::vector<std::string> names;
  if (int error = folder.files->Children(path, &names)) return error == ENOENT ? 0 : error;
  for (const auto& name : names) {
    struct stat status;
    if (name == "." || name == ".." || ::lstat(folder.PathOf(name).c_str(), &status) != 0) continue;
    visit(context, name.c_str(), S_ISDIR(status.st_mode), status.st_ino, static_cast<int64_t>(status.st_size));
  }
  return 0;
}

const char* mq_error_text(int32_t error) { return strerror(error); }

bool mq_error_is_disk_full(int32_t error) { return error == ENOSPC || error == EDQUOT; }

}  // extern "C"
