// A fixed release of the time zone database: for the simulator, the unit tests and systems without tzdata.
#pragma once
#include <stddef.h>
#include <stdint.h>

const uint8_t *_Nonnull czones_text(void);
size_t czones_text_bytes(void);
