// See Directory.h.

#include "Directory.h"

namespace marquee {

int Directory::Read(const std::string& name, std::string* bytes) const {
  uint64_t size = 0;
  std::shared_ptr<File> file;
  int error = files->Size(PathOf(name), &size);
  if (error == 0) error = files->OpenFile(PathOf(name), Open::kRead, &file);
  if (error != 0) return error;
  bytes->resize(static_cast<size_t>(size));
  ssize_t got = file->ReadAt(0, bytes->data(), bytes->size());
  bytes->resize(got < 0 ? 0 : static_cast<size_t>(got));
  return got < 0 ? static_cast<int>(-got) : 0;
}

int Directory::Replace(const std::string& name, const std::string& bytes, bool isSynced) const {
  std::string draft = PathOf(name + ".new");
  std::shared_ptr<File> file;
  int error = files->OpenFile(draft, Open::kCreate, &file);
  if (error == 0) error = file->Append(bytes.data(), bytes.size());
  if (error == 0 && isSynced) error = file->Sync();
  if (error == 0) error = files->Rename(draft, PathOf(name));
  if (error != 0) (void)files->Remove(draft);
  return error == 0 && isSynced ? files->SyncDirectory(path) : error;
}

int Directory::Cut(const std::string& name, uint64_t bytes) const {
  std::shared_ptr<File> file;
  int error = files->OpenFile(PathOf(name), Open::kAppend, &file);
  if (error == 0) error = file->Truncate(bytes);
  return error == 0 ? file->Sync() : error;
}

}  // namespace marquee
