#ifndef MARQUEE_CCOMMIT_H
#define MARQUEE_CCOMMIT_H

// The commit that this binary was built from; "unknown" unless Tools/build made it.
const char* _Nonnull marquee_commit(void);

#endif
