// CRC-32C, in hardware where the processor has it.
#pragma once

#include <cstdint>
#include <string_view>

namespace marquee {

/// The CRC of the bytes whose CRC is `crc`, followed by `bytes`. That of no bytes is 0.
uint32_t ExtendCRC(uint32_t crc, std::string_view bytes);

}  // namespace marquee
