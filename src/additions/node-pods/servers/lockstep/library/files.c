/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Redirects the
 * server's file calls to the simulated files of its pod, in place of those of the machine. A hook for a specific
 * program can exempt some paths.
 */
#include "lockstep.h"
#include <dirent.h>
#include <glob.h>
#include <limits.h>
#include <stdarg.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/uio.h>

#define IS_FILE(fd) (type_of(fd) == FILE_FD)

typedef struct { double mode, size, inode, modified_seconds; } Status;

/* Of the exempt paths, an absolute one is only for reading, and only if the pod has no such file. */
static bool is_on_machine(const char *path, bool is_changed) {
  Status fields;
  if (!is_machine_path || self == NULL) return is_machine_path != NULL;
  if (!is_machine_path(path)) return false;
  if (path[0] != '/') return true;
  return !is_changed && (ON_PATH(STAT, path, 0, 0, &fields) < 0 || !S_ISREG((mode_t)fields.mode));
}

static bool is_exempt(const char *path) { return is_on_machine(path, false); }

/* ---- Open files ---- */

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = flags & O_CREAT ? va_arg(rest, int) : 0;
  va_end(rest);
  if (self != NULL && (strcmp(path, "/dev/urandom") == 0 || strcmp(path, "/dev/random") == 0))
    return descriptor_for(RANDOM_FD, 0, 0);
  if (self != NULL && (strcmp(path, "/dev/stdout") == 0 || strcmp(path, "/dev/stderr") == 0))
    return dup(strcmp(path, "/dev/stdout") == 0 ? STDOUT_FILENO : STDERR_FILENO);
  if (is_on_machine(path, flags & (O_ACCMODE | O_CREAT | O_TRUNC)))
    return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
  /* A pod has no such file, and a server can look for its resident memory many times a second. */
  if (strcmp(path, "/proc/self/stat") == 0 || strcmp(path, "/proc/1/stat") == 0) return fail(ENOENT);
  /* The other flags have other numbers on other processors. */
  flags &= O_ACCMODE | O_CREAT | O_EXCL | O_TRUNC | O_APPEND | O_SYNC;
  return descriptor_for(FILE_FD, ON_PATH(OPEN, path, flags, mode, NULL), 0);
}
ALIAS(open64, open);
ALIAS(__open_2, open);
ALIAS(__open64_2, open);

int mkostemp(char *pattern, int flags) {
  for (char *at = pattern + strlen(pattern) - 6; *at != 0; at++) *at = 'a' + draw() % 26;
  return open(pattern, O_RDWR | O_CREAT | O_EXCL | flags, 0600);
}
ALIAS(mkostemp64, mkostemp);

FILE *fopen(const char *path, const char *mode) {
  int access = strchr(mode, '+') ? O_RDWR : mode[0] == 'r' ? O_RDONLY : O_WRONLY;
  if (is_on_machine(path, access != O_RDONLY)) return REAL(fopen)(path, mode);
  int flags = mode[0] == 'r' ? 0 : O_CREAT | (mode[0] == 'a' ? O_APPEND : O_TRUNC);
  return stream_of(open(path, access | flags, 0666), mode);
}
ALIAS(fopen64, fopen);

off_t lseek(int fd, off_t offset, int whence) {
  if (type_of(fd) == REAL_FD) return syscall(SYS_lseek, fd, offset, whence);
  return IS_FILE(fd) ? ON_HANDLE(SEEK, fd, offset, whence) : fail(ESPIPE);
}
ALIAS(lseek64, lseek);

/* The driver gets the offset plus one, because 0 stands for the file's own position. */
static ssize_t transfer_at(int type, int fd, const struct iovec *parts, int count, off_t offset) {
  ssize_t total = 0;
  for (const struct iovec *part = parts; part < parts + count; part++)
    for (size_t at = 0; at < part->iov_len; at += CHUNK) {
      char *bytes = (char *)part->iov_base + at;
      ssize_t length = MIN(part->iov_len - at, CHUNK);
      ssize_t moved = call(type, handle_of(fd), length, offset + total + 1, bytes, type == WRITE ? length : 0, bytes);
      if (moved < 0) return total > 0 ? total : -1;
      total += moved;
      if (moved < length) return total;
    }
  return total;
}

ssize_t preadv(int fd, const struct iovec *parts, int count, off_t offset) {
  return IS_FILE(fd) ? transfer_at(READ, fd, parts, count, offset) : REAL(preadv)(fd, parts, count, offset);
}

ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t offset) {
  return IS_FILE(fd) ? transfer_at(WRITE, fd, parts, count, offset) : REAL(pwritev)(fd, parts, count, offset);
}

ssize_t pread(int fd, void *bytes, size_t length, off_t offset) {
  return preadv(fd, &(struct iovec){bytes, length}, 1, offset);
}
ALIAS(__pread_chk, pread);

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t offset) {
  return pwritev(fd, &(struct iovec){(void *)bytes, length}, 1, offset);
}

int ftruncate(int fd, off_t size) {
  return IS_FILE(fd) ? ON_HANDLE(TRUNCATE, fd, size, 0) : syscall(SYS_ftruncate, fd, size);
}
ALIAS(ftruncate64, ftruncate);

/* As on a file system without it. Programs then write zeros. */
int posix_fallocate(int fd, off_t offset, off_t length) {
  return IS_FILE(fd) ? EOPNOTSUPP : REAL(posix_fallocate)(fd, offset, length);
}

int fsync(int fd) { return type_of(fd) == REAL_FD ? 0 : ON_HANDLE(SYNC, fd, false, 0); }

int fdatasync(int fd) {
  if (before_flush) before_flush();
  return type_of(fd) == REAL_FD ? 0 : ON_HANDLE(SYNC, fd, true, 0);
}

/* Covers the volume of the working directory, whatever the descriptor is. */
int syncfs(UNUSED int fd) { return ON_PATH(SYNC, ".", 0, 0, NULL); }

int fchmod(int fd, mode_t mode) { return ON_HANDLE(CHMOD, fd, mode, 0); }

/* Pods don't see each other's locks. */
int flock(int fd, int operation) { return IS_FILE(fd) ? 0 : syscall(SYS_flock, fd, operation); }

/* ---- Attributes ---- */

static int status_of(int handle, const char *path, struct stat *status) {
  Status fields;
  if (call(STAT, handle, 0, 0, path, strlen(path), &fields) < 0) return -1;
  *status = (struct stat){.st_mode = fields.mode, .st_size = fields.size, .st_ino = fields.inode, .st_nlink = 1};
  status->st_uid = geteuid();
  status->st_mtime = fields.modified_seconds;
  status->st_blksize = 4096;
  return 0;
}

int stat(const char *path, struct stat *status) {
  return is_exempt(path) ? syscall(SYS_newfstatat, AT_FDCWD, path, status, 0) : status_of(0, path, status);
}
ALIAS(stat64, stat);
ALIAS(lstat, stat);
ALIAS(lstat64, stat);

int fstat(int fd, struct stat *status) {
  return IS_FILE(fd) ? status_of(handle_of(fd), "", status) : syscall(SYS_fstat, fd, status);
}
ALIAS(fstat64, fstat);

/* For programs that are built for glibc before 2.33. */
int __xstat(UNUSED int version, const char *path, struct stat *status) { return stat(path, status); }
ALIAS(__xstat64, __xstat);
ALIAS(__lxstat, __xstat);
ALIAS(__lxstat64, __xstat);
int __fxstat(UNUSED int version, int fd, struct stat *status) { return fstat(fd, status); }
ALIAS(__fxstat64, __fxstat);

/* Only an attempt tells whether a file is in a read-only volume. */
int access(const char *path, int mode) {
  struct stat status;
  if (is_exempt(path)) return REAL(access)(path, mode);
  if (stat(path, &status) < 0) return -1;
  if (!(mode & W_OK) || !S_ISREG(status.st_mode)) return 0;
  int fd = open(path, O_WRONLY);
  return fd < 0 ? -1 : close(fd);
}

/* ---- Names ---- */

int truncate(const char *path, off_t size) { return ON_PATH(TRUNCATE, path, size, 0, NULL); }
ALIAS(truncate64, truncate);
int chmod(const char *path, mode_t mode) { return ON_PATH(CHMOD, path, mode, 0, NULL); }
int unlink(const char *path) {
  return is_on_machine(path, true) ? REAL(unlink)(path) : ON_PATH(UNLINK, path, 0, 0, NULL);
}
int mkdir(const char *path, mode_t mode) { return ON_PATH(MKDIR, path, mode, 0, NULL); }
int rmdir(const char *path) { return ON_PATH(RMDIR, path, 0, 0, NULL); }

static int on_two_paths(const char *from, const char *to, bool keeps_former) {
  char both[2 * PATH_MAX];
  int length = snprintf(both, sizeof both, "%s%c%s", from, 0, to);
  return length >= (int)sizeof both ? fail(ENAMETOOLONG) : call(RENAME, 0, keeps_former, 0, both, length, NULL);
}

int rename(const char *from, const char *to) { return on_two_paths(from, to, false); }
int link(const char *from, const char *to) { return on_two_paths(from, to, true); }

/* An exempt path can be relative, too. */
int chdir(const char *path) {
  int result = is_machine_path ? syscall(SYS_chdir, path) : 0;
  return is_exempt(path) ? result : ON_PATH(CHDIR, path, 0, 0, NULL);
}

char *getcwd(char *path, size_t size) {
  char found[PATH_MAX];
  if (call(CWD, 0, path == NULL ? sizeof found : MIN(size, sizeof found), 0, NULL, 0, found) < 0) return NULL;
  return path == NULL ? strdup(found) : strcpy(path, found);
}
ALIAS(__getcwd_chk, getcwd);

char *get_current_dir_name(void) { return getcwd(NULL, 0); }

/* ---- Folders ---- */

/* Stands for a DIR. The names each end with a zero byte. */
typedef struct Listing {
  struct Listing *next;
  struct dirent entry;
  int64_t at, length;
  char names[1 << 20];
} Listing;

static Listing *listings;

static Listing **place_of(DIR *folder) {
  Listing **place = &listings;
  while (*place != NULL && *place != (Listing *)folder) place = &(*place)->next;
  return place;
}

DIR *opendir(const char *path) {
  if (is_exempt(path)) return REAL(opendir)(path);
  Listing *listing = malloc(sizeof *listing);
  if (listing == NULL) return NULL;
  listing->length = ON_PATH(LIST, path, sizeof listing->names, 0, listing->names);
  if (listing->length < 0) return free(listing), NULL;
  listing->at = 0;
  listing->next = listings;
  return (DIR *)(listings = listing);
}

struct dirent *readdir(DIR *folder) {
  Listing *listing = *place_of(folder);
  if (listing == NULL) return REAL(readdir)(folder);
  if (listing->at == listing->length) return NULL;
  const char *name = listing->names + listing->at;
  listing->at += strlen(name) + 1;
  listing->entry = (struct dirent){.d_ino = 1, .d_type = DT_UNKNOWN};
  strncat(listing->entry.d_name, name, sizeof listing->entry.d_name - 1);
  return &listing->entry;
}
ALIAS(readdir64, readdir);

int closedir(DIR *folder) {
  Listing **place = place_of(folder), *listing = *place;
  if (listing == NULL) return REAL(closedir)(folder);
  *place = listing->next;
  free(listing);
  return 0;
}

/* ---- What would reach the files of the machine ---- */

ssize_t readlink(const char *path, char *target, size_t size) {
  if (is_exempt(path)) return REAL(readlink)(path, target, size);
  return access(path, F_OK) == 0 ? fail(EINVAL) : -1;
}

int glob(UNUSED const char *pattern, UNUSED int flags, UNUSED int (*failed)(const char *, int), UNUSED glob_t *found) {
  return refuse("a pattern of file names", ENOSYS), GLOB_ABORTED;
}
ALIAS(glob64, glob);

FILE *freopen(UNUSED const char *path, UNUSED const char *mode, UNUSED FILE *stream) {
  return refuse("freopen", ENOSYS), NULL;
}
ALIAS(freopen64, freopen);

void *dlopen(const char *path, int flags) {
  if (path == NULL || self == NULL || is_machine_path) return REAL(dlopen)(path, flags);
  refuse("a module", EPERM);
  /* This fails, and so gives dlerror a message. */
  return REAL(dlopen)("/dev/null/modules are not simulated", flags);
}
