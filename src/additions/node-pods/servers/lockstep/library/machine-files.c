/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Is used in
 * place of files.c for a program whose files all stay on the machine. Only the time of a flush is simulated. The
 * program can change only the files of its own folder, which is also its working directory, and read only those and its
 * installation.
 */
#include "lockstep.h"
#include <dirent.h>
#include <stdarg.h>
#include <sys/stat.h>

static bool is_own(const char *path) {
  return path[0] == '/' ? is_in_folder(path) || strcmp(path, "/dev/null") == 0 : !leads_up(path);
}

/* Returns true, and sets errno, if the program must not change this path. */
static bool is_refused(const char *path) {
  return !is_own(path) && refuse("write access outside of its data directory", EROFS);
}

/*
 * Returns true, and sets errno, if the program must not read this path. Libraries look for optional files all the time,
 * so only a path that the user has named is reported.
 */
static bool is_hidden(const char *path) {
  if (self == NULL || is_own(path) || is_installed(path) || strcmp(path, "/dev/urandom") == 0) return false;
  bool is_named = current_work && strstr(current_work(), path) != NULL;
  return is_named ? refuse("read access outside of its data directory", ENOENT) : fail(ENOENT);
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = flags & O_CREAT ? va_arg(rest, int) : 0;
  va_end(rest);
  if (flags & (O_ACCMODE | O_CREAT | O_TRUNC) ? is_refused(path) : is_hidden(path)) return -1;
  return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}
ALIAS(open64, open);
ALIAS(__open_2, open);
ALIAS(__open64_2, open);

FILE *fopen(const char *path, const char *mode) {
  return (strpbrk(mode, "wa+") ? is_refused(path) : is_hidden(path)) ? NULL : REAL(fopen)(path, mode);
}
ALIAS(fopen64, fopen);

DIR *opendir(const char *path) { return is_hidden(path) ? NULL : REAL(opendir)(path); }
int access(const char *path, int mode) { return is_hidden(path) ? -1 : REAL(access)(path, mode); }

static int status_of(const char *path, struct stat *status, int flags) {
  return is_hidden(path) ? -1 : syscall(SYS_newfstatat, AT_FDCWD, path, status, flags);
}

int stat(const char *path, struct stat *status) { return status_of(path, status, 0); }
ALIAS(stat64, stat);
int lstat(const char *path, struct stat *status) { return status_of(path, status, AT_SYMLINK_NOFOLLOW); }
ALIAS(lstat64, lstat);

/* For programs that are built for glibc before 2.33. */
int __xstat(UNUSED int version, const char *path, struct stat *status) { return stat(path, status); }
ALIAS(__xstat64, __xstat);
int __lxstat(UNUSED int version, const char *path, struct stat *status) { return lstat(path, status); }
ALIAS(__lxstat64, __lxstat);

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
