// Time zones, by cctz. Times are seconds since 1970. All functions are thread-safe.
#pragma once
#include <stdbool.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Replaces the system's zones by a few that are built in. Call it before any other function.
void czones_use_fixed(void);

bool czones_has(const char *_Nonnull name);

/// How far the zone's clocks are ahead of UTC at a moment.
int64_t czones_offset(const char *_Nonnull name, int64_t moment);

/// The moment of a local time. For one that is repeated or skipped, the offset before the change counts.
int64_t czones_moment(const char *_Nonnull name, int64_t local);

#ifdef __cplusplus
}
#endif
