/*
 * For a program whose files all stay on the machine, in place of files.c. Only the time of a flush is simulated, and it
 * can change only the files of its own folder, which is also its working directory.
 */
#include "lockstep.h"
#include <stdarg.h>
#include <sys/stat.h>

/* Returns true, and sets errno, if the program must not change this path. */
static bool is_refused(const char *path) {
  if (path[0] == '/' ? is_in_folder(path) || strcmp(path, "/dev/null") == 0 : !leads_up(path)) return false;
  return refuse("write access outside of its data directory", EROFS);
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = flags & O_CREAT ? va_arg(rest, int) : 0;
  va_end(rest);
  if (flags & (O_ACCMODE | O_CREAT | O_TRUNC) && is_refused(path)) return -1;
  return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}
ALIAS(open64, open);
ALIAS(__open_2, open);
ALIAS(__open64_2, open);

FILE *fopen(const char *path, const char *mode) {
  return strpbrk(mode, "wa+") && is_refused(path) ? NULL : REAL(fopen)(path, mode);
}
ALIAS(fopen64, fopen);

int truncate(const char *path, off_t size) { return is_refused(path) ? -1 : REAL(truncate)(path, size); }
ALIAS(truncate64, truncate);
int chmod(const char *path, mode_t mode) { return is_refused(path) ? -1 : REAL(chmod)(path, mode); }
int unlink(const char *path) { return is_refused(path) ? -1 : REAL(unlink)(path); }
int mkdir(const char *path, mode_t mode) { return is_refused(path) ? -1 : REAL(mkdir)(path, mode); }
int rmdir(const char *path) { return is_refused(path) ? -1 : REAL(rmdir)(path); }
int rename(const char *from, const char *to) {
  return is_refused(from) || is_refused(to) ? -1 : REAL(rename)(from, to);
}
int link(const char *from, const char *to) { return is_refused(from) || is_refused(to) ? -1 : REAL(link)(from, to); }

/* A killed process loses nothing that it has written, so there is nothing to do. */
int fsync(UNUSED int fd) { return 0; }
int syncfs(UNUSED int fd) { return 0; }

/* A flush takes 1 to 5 ms, so that a kill can come between a commit and its reply. */
int fdatasync(UNUSED int fd) {
  for (int64_t until_us = deadline_in(0, 1000 + draw() % 4000); lockstep->now_us < until_us;) park(until_us);
  return 0;
}
