// The time zone database as text (tzdata.zi), taken in from Debian's tzdata when this is built.
#pragma once
#include <stddef.h>
#include <stdint.h>

const uint8_t *_Nonnull czones_text(void);
size_t czones_text_bytes(void);
