/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Replaces the
 * calls with which the server learns about its machine, so that it gets the same answers everywhere.
 */
#include "lockstep.h"
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/utsname.h>
#include <syslog.h>

int uname(struct utsname *name) {
  *name = (struct utsname){.sysname = "Linux", .nodename = "pod", .release = "6.1.0", .machine = "x86_64"};
  return 0;
}

long sysconf(int name) {
  extern long __sysconf(int);
  if (name == _SC_PHYS_PAGES) return (8LL << 30) / getpagesize();
  if (name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF) return 1;
  return __sysconf(name);
}

int getrlimit(__rlimit_resource_t resource, struct rlimit *limit) {
  if (resource != RLIMIT_NOFILE) return syscall(SYS_prlimit64, 0, resource, NULL, limit);
  *limit = (struct rlimit){FDS_MAX, FDS_MAX};
  return 0;
}
ALIAS(getrlimit64, getrlimit);

/* Gives the heap of an allocator the same addresses in each run, even if those of the rest are random. */
void *mmap(void *address, size_t length, int protection, int flags, int fd, off_t offset) {
  static uintptr_t next = (uintptr_t)1 << 45;
  const uintptr_t huge_page = 1 << 21;
  if (address == NULL && flags & MAP_ANONYMOUS) {
    address = (void *)next;
    next += (length + huge_page - 1) & -huge_page;
  }
  return (void *)syscall(SYS_mmap, address, length, protection, flags, fd, offset);
}
ALIAS(mmap64, mmap);

/* As in a container, nobody reads the system log. */
void openlog(UNUSED const char *name, UNUSED int options, UNUSED int facility) {}
void syslog(UNUSED int priority, UNUSED const char *format, ...) {}
ALIAS(__syslog_chk, syslog);
