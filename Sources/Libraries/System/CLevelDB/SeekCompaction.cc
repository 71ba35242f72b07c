// Keeps gets from starting compactions. The linker redirects their call of `Version::UpdateStats` to this file
// (`--wrap` in Package.swift).
//
// LevelDB compacts a file after about a thousand gets have searched it in vain, because it prices a seek at 10 ms.
// Each first transaction on a partition makes such a get, so every new file would be merged with the whole database.
// Iterators still start compactions. They count about one such search for each megabyte that they read.

namespace marquee {

/// Returns whether a compaction is due.
bool NoteGet(void* version, const void* stats) asm("__wrap__ZN7leveldb7Version11UpdateStatsERKNS0_8GetStatsE");

bool NoteGet(void*, const void*) { return false; }

}  // namespace marquee
