// LevelDB's LRU cache of blocks, with an admission policy. Once it is full, it takes a block only at its second recent
// miss. Random reads of a large store then do not evict the hot blocks, and they reuse one buffer that stays in the
// processor's cache.
#pragma once

#include <memory>

#include "leveldb/cache.h"

namespace marquee {

std::unique_ptr<leveldb::Cache> NewBlockCache(size_t capacityBytes, size_t blockBytes);

}  // namespace marquee
