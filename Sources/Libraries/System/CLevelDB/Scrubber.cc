// See Scrubber.h.

#include "Scrubber.h"

#include <cinttypes>
#include <sstream>

#include "TableCheck.h"

namespace marquee {
namespace {

/// Numbers and lengths of the tables that count now. The directory has others, too: half written, or about to go.
std::map<uint64_t, uint64_t> LiveTables(leveldb::DB* db) {
  std::string text;
  db->GetProperty("leveldb.sstables", &text);
  std::map<uint64_t, uint64_t> tables;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    uint64_t number = 0, bytes = 0;
    if (sscanf(line.c_str(), " %" SCNu64 ":%" SCNu64 "[", &number, &bytes) == 2) tables[number] = bytes;
  }
  return tables;
}

}  // namespace

int64_t Scrubber::Step(leveldb::DB* db) {
  if (isChecking_) return 0;
  Finish();
  if (!isInPass_) left_ = LiveTables(db);
  // What was compacted meanwhile was checked by that.
  auto isGone = [this](uint64_t table) { return !env_->files()->Exists(env_->directory().PathOf(TableName(table))); };
  if (!left_.empty() && isGone(left_.begin()->first)) {
    auto live = LiveTables(db);
    while (!left_.empty() && live.count(left_.begin()->first) == 0) left_.erase(left_.begin());
  }
  isInPass_ = !left_.empty();
  if (!isInPass_) return -1;
  auto bytes = static_cast<int64_t>(left_.begin()->second);
  auto check = [this, db, next = *left_.begin()] {
    Check(db, next.first, next.second);
    isChecking_ = false;
  };
  left_.erase(left_.begin());
  isChecking_ = true;
  if (simulated_) {
    check();
  } else {
    thread_ = std::thread(check);
  }
  return bytes;
}

std::string Scrubber::Blame(leveldb::DB* db) {
  if (!hasFound_) {
    auto live = LiveTables(db);
    for (uint64_t table : env_->TakeTablesRead()) {
      if (live.count(table) > 0 && Check(db, table, live[table])) break;
    }
  }
  std::lock_guard<std::mutex> guard(mutex_);
  return damaged_.empty() ? "" : env_->directory().PathOf(TableName(*damaged_.begin()));
}

bool Scrubber::Check(leveldb::DB* db, uint64_t table, uint64_t bytes) {
  std::vector<TableHole> holes;
  int error = CheckTable(env_->directory(), table, TableFile{bytes, "", ""}, &holes);
  checkedBytes += bytes;
  if (error != 0 || holes.empty() || LiveTables(db).count(table) == 0) return false;
  {
    std::lock_guard<std::mutex> guard(mutex_);
    damaged_.insert(table);
    hasFound_ = true;
  }
  found_();
  return true;
}

void Scrubber::Finish() {
  if (thread_.joinable()) thread_.join();
}

bool Scrubber::IsDamaged(uint64_t table) {
  std::lock_guard<std::mutex> guard(mutex_);
  return damaged_.count(table) > 0;
}

void Scrubber::Forget() {
  std::lock_guard<std::mutex> guard(mutex_);
  damaged_.clear();
  hasFound_ = false;
}

}  // namespace marquee
