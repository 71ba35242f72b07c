// Reports a fatal signal with the version and a stack, as log lines, and then lets the signal end the process.
// A report has no registers and no memory, so it holds no secrets.
#pragma once

#include <stdbool.h>

// From now on, reports go to standard error. Call it once, on the main thread.
void crash_install(const char* version, const char* commit);

// Reports also go to the file PREFIX + Unix time + ".log". Call it before other threads start.
void crash_save_reports(const char* prefix, bool as_json);

// Lets a thread that blocks all signals report its faults, including an overflow of its stack.
void crash_prepare_thread(void);
