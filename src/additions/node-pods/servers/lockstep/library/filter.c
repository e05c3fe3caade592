/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. The server or
 * the C library can make system calls that bypass our functions. So a seccomp filter lets only those pass that stay
 * within the program, or that read the files of the machine as the loader must. All others fail with ENOSYS. This
 * guards against accidents, and is no security boundary.
 */
#include "lockstep.h"
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>

#if defined __x86_64__
#define ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined __aarch64__ && !defined __AARCH64EB__
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#error "the lockstep library needs an x64 or arm64 processor"
#endif

/* Linux has the same numbers on all processors for the calls that older headers lack. */
enum { CLONE3 = 435, FACCESSAT2 = 439 };

static const int harmless_calls[] = {
    SYS_futex, SYS_ppoll, SYS_read, SYS_write, SYS_writev, SYS_close, SYS_dup, SYS_fcntl, SYS_ioctl,
    SYS_rt_sigprocmask, SYS_rt_sigpending, SYS_rt_sigaction, SYS_rt_sigreturn, SYS_sigaltstack, SYS_signalfd4,
    SYS_brk, SYS_mmap, SYS_munmap, SYS_mremap, SYS_mprotect, SYS_madvise, SYS_epoll_create1,
    SYS_shmget, SYS_shmat, SYS_shmctl, SYS_shmdt, SYS_clone, CLONE3, SYS_set_robust_list, SYS_rseq, SYS_setsid,
    SYS_exit, SYS_exit_group, SYS_kill, SYS_tgkill, SYS_wait4, SYS_waitid, SYS_restart_syscall, SYS_prctl,
    SYS_getpid, SYS_getppid, SYS_gettid, SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_prlimit64, SYS_umask,
    SYS_clock_gettime, SYS_clock_getres, SYS_getrandom, SYS_getcpu, SYS_sched_getaffinity, SYS_sysinfo,
    SYS_pread64, SYS_lseek, SYS_fstat, SYS_newfstatat, SYS_statx, SYS_faccessat, FACCESSAT2, SYS_readlinkat,
    SYS_getdents64, SYS_getcwd, SYS_fadvise64,
#ifdef __x86_64__
    SYS_stat, SYS_lstat, SYS_access, SYS_readlink, SYS_epoll_create,
#endif
};

static const int file_calls[] = {
    SYS_openat, SYS_preadv, SYS_pwrite64, SYS_pwritev, SYS_ftruncate, SYS_truncate, SYS_fallocate, SYS_flock,
    SYS_chdir, SYS_mkdirat, SYS_unlinkat, SYS_renameat, SYS_renameat2, SYS_linkat, SYS_symlinkat, SYS_fchmod,
    SYS_fchmodat, SYS_utimensat, SYS_copy_file_range,
#ifdef __x86_64__
    SYS_mkdir, SYS_rmdir, SYS_unlink, SYS_rename, SYS_link, SYS_symlink, SYS_chmod, SYS_utime,
#endif
};

#define COUNT(list) (sizeof list / sizeof *list)
#define ADD(code, value, if_true, if_false) (*end++ = (struct sock_filter)BPF_JUMP(code, value, if_true, if_false))
#define LOAD(field) ADD(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field), 0, 0)
#define ALLOW ADD(BPF_RET, SECCOMP_RET_ALLOW, 0, 0)
#define DENY ADD(BPF_RET, SECCOMP_RET_ERRNO | ENOSYS, 0, 0)
#define EQUALS (BPF_JMP | BPF_JEQ)

void install_filter(void) {
  struct sock_filter program[2 * (COUNT(harmless_calls) + COUNT(file_calls)) + 32], *end = program;
  LOAD(arch), ADD(EQUALS, ARCHITECTURE, 1, 0), DENY;
  LOAD(nr);
  /* Of the sockets, only that of the driver works. */
  ADD(EQUALS, SYS_sendto, 1, 0), ADD(EQUALS, SYS_recvfrom, 0, 4);
  LOAD(args[0]), ADD(EQUALS, CONTROL_FD, 0, 1), ALLOW, DENY;
  for (size_t at = 0; at < COUNT(harmless_calls); at++) ADD(EQUALS, harmless_calls[at], 0, 1), ALLOW;
  for (size_t at = 0; is_machine_path && at < COUNT(file_calls); at++) ADD(EQUALS, file_calls[at], 0, 1), ALLOW;
  ADD(EQUALS, SYS_openat, 0, 3);
  LOAD(args[2]), ADD(BPF_JMP | BPF_JSET, O_ACCMODE | O_CREAT | O_TRUNC, 1, 0), ALLOW;
  DENY;
  struct sock_fprog filter = {.len = end - program, .filter = program};
  syscall(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  /* An emulator of another processor has no seccomp. */
  if (syscall(SYS_prctl, PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0)
    refuse("a seccomp filter, to keep its direct system calls from the machine", ENOSYS);
}
