// The system calls that a confined tool may not make. Landlock alone covers TCP only from Linux 6.7 and truncation from
// 6.2, and other sockets later still. This filter works on every kernel that has seccomp.
#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "CUV.h"

#if defined(__x86_64__)
#define NATIVE_ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define NATIVE_ARCHITECTURE AUDIT_ARCH_AARCH64
#endif

#ifdef NATIVE_ARCHITECTURE

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define DENY BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EACCES)
#define DENY_IF(comparison, value) BPF_JUMP(BPF_JMP | (comparison) | BPF_K, (value), 0, 1), DENY
#define DENY_UNLESS(comparison, value) BPF_JUMP(BPF_JMP | (comparison) | BPF_K, (value), 1, 0), DENY

enum { first_x32_call = 0x40000000 };

// A kernel with filters tries to read the missing one.
int cuv_can_filter_calls(void) { return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, NULL) < 0 && errno == EFAULT; }

int cuv_filter_calls(void) {
  struct sock_filter steps[] = {
      // Other calling conventions have other numbers for the same calls.
      LOAD(arch),
      DENY_UNLESS(BPF_JEQ, NATIVE_ARCHITECTURE),
      LOAD(nr),
      DENY_IF(BPF_JGE, first_x32_call),
      DENY_IF(BPF_JEQ, SYS_socket),
      // A datagram socket of a pair can send to any named socket.
      DENY_IF(BPF_JEQ, SYS_socketpair),
      // io_uring can create sockets without a system call.
      DENY_IF(BPF_JEQ, SYS_io_uring_setup),
      DENY_IF(BPF_JEQ, SYS_truncate),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog program = {sizeof steps / sizeof *steps, steps};
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) ? -errno : 0;
}

#else

int cuv_can_filter_calls(void) { return 0; }
int cuv_filter_calls(void) { return -ENOSYS; }

#endif
