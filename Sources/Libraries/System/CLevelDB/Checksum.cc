// See Checksum.h.

#include "Checksum.h"

#include <array>
#include <cstring>

#include "CLevelDB.h"

namespace marquee {
namespace {

thread_local uint64_t bytesFromLevelDB = 0;

uint32_t ExtendInSoftware(uint32_t state, std::string_view bytes) {
  static const std::array<uint32_t, 256> table = [] {
    std::array<uint32_t, 256> made{};
    for (uint32_t i = 0; i < 256; i += 1) {
      made[i] = i;
      for (int bit = 0; bit < 8; bit += 1) made[i] = (made[i] >> 1) ^ ((made[i] & 1) != 0 ? 0x82f63b78u : 0);
    }
    return made;
  }();
  for (char byte : bytes) state = (state >> 8) ^ table[(state ^ static_cast<uint8_t>(byte)) & 0xff];
  return state;
}

#if defined(__x86_64__)
constexpr size_t kLaneBytes = 256;

/// What a lane of zero bytes makes of a state. That is linear, so each byte of the state has its own table.
uint32_t SkipLane(uint64_t state) {
  static const auto tables = [] {
    const char zeros[kLaneBytes] = {};
    std::array<uint32_t, 4 * 256> made{};
    for (uint32_t i = 0; i < made.size(); i += 1) {
      made[i] = ExtendInSoftware((i % 256) << (i / 256 * 8), {zeros, kLaneBytes});
    }
    return made;
  }();
  uint32_t skipped = 0;
  for (size_t byte = 0; byte < 4; byte += 1) skipped ^= tables[byte * 256 + ((state >> (byte * 8)) & 0xff)];
  return skipped;
}

__attribute__((target("sse4.2"))) uint32_t ExtendInHardware(uint32_t state, std::string_view bytes) {
  size_t at = 0;
  // The instruction takes three cycles, but one can start in each. So three lanes run side by side.
  for (; at + 3 * kLaneBytes <= bytes.size(); at += 3 * kLaneBytes) {
    uint64_t lanes[3] = {state, 0, 0};
    for (size_t offset = at; offset < at + kLaneBytes; offset += sizeof(uint64_t)) {
      for (size_t lane = 0; lane < 3; lane += 1) {
        uint64_t word = 0;
        memcpy(&word, bytes.data() + offset + lane * kLaneBytes, sizeof(word));
        lanes[lane] = __builtin_ia32_crc32di(lanes[lane], word);
      }
    }
    state = SkipLane(SkipLane(lanes[0]) ^ lanes[1]) ^ static_cast<uint32_t>(lanes[2]);
  }
  for (uint64_t word = 0; at + sizeof(word) <= bytes.size(); at += sizeof(word)) {
    memcpy(&word, bytes.data() + at, sizeof(word));
    state = static_cast<uint32_t>(__builtin_ia32_crc32di(state, word));
  }
  for (char byte : bytes.substr(at)) state = __builtin_ia32_crc32qi(state, static_cast<uint8_t>(byte));
  return state;
}
#endif

}  // namespace

uint32_t ExtendCRC(uint32_t crc, std::string_view bytes) {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("sse4.2")) return ~ExtendInHardware(~crc, bytes);
#endif
  return ~ExtendInSoftware(~crc, bytes);
}

}  // namespace marquee

#if defined(__x86_64__)
namespace leveldb::crc32c {

/// Debian's LevelDB computes this in software. It is the only function of its object file in libleveldb.a, so the
/// linker takes this definition instead.
uint32_t Extend(uint32_t crc, const char* data, size_t count) {
  marquee::bytesFromLevelDB += count;
  return marquee::ExtendCRC(crc, {data, count});
}

}  // namespace leveldb::crc32c
#endif

uint64_t mq_checksummed_bytes(void) { return marquee::bytesFromLevelDB; }
