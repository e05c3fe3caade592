/* The files of the pod, in place of those of the machine. */
#include "lockstep.h"
#include <dirent.h>
#include <glob.h>
#include <limits.h>
#include <stdarg.h>
#include <sys/file.h>
#include <sys/stat.h>

const bool has_machine_files = false;

/* The flags have other numbers on other processors, so the driver gets only those that are the same on all. */
int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = flags & O_CREAT ? va_arg(rest, int) : 0;
  va_end(rest);
  if (self != NULL && (strcmp(path, "/dev/urandom") == 0 || strcmp(path, "/dev/random") == 0))
    return descriptor_for(RANDOM_FD, 0, 0);
  if (self != NULL && (strcmp(path, "/dev/stdout") == 0 || strcmp(path, "/dev/stderr") == 0))
    return dup(strcmp(path, "/dev/stdout") == 0 ? STDOUT_FILENO : STDERR_FILENO);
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
  int flags = mode[0] == 'r' ? 0 : O_CREAT | (mode[0] == 'a' ? O_APPEND : O_TRUNC);
  return stream_of(open(path, access | flags, 0666), mode);
}
ALIAS(fopen64, fopen);

off_t lseek(int fd, off_t offset, int whence) {
  return type_of(fd) == FILE_FD ? ON_HANDLE(SEEK, fd, offset, whence) : fail(ESPIPE);
}
ALIAS(lseek64, lseek);

static int status_of(int handle, const char *path, struct stat *status) {
  struct { double mode, size, inode, modified_seconds; } fields;
  if (call(STAT, handle, 0, 0, path, strlen(path), &fields) < 0) return -1;
  *status = (struct stat){.st_mode = fields.mode, .st_size = fields.size, .st_ino = fields.inode, .st_nlink = 1};
  status->st_mtime = fields.modified_seconds;
  status->st_blksize = 4096;
  return 0;
}

int stat(const char *path, struct stat *status) { return status_of(0, path, status); }
ALIAS(stat64, stat);
ALIAS(lstat, stat);
ALIAS(lstat64, stat);

int fstat(int fd, struct stat *status) {
  return type_of(fd) == FILE_FD ? status_of(handle_of(fd), "", status) : syscall(SYS_fstat, fd, status);
}
ALIAS(fstat64, fstat);

/* For programs that are built for glibc before 2.33. */
int __xstat64(UNUSED int version, const char *path, struct stat *status) { return stat(path, status); }
int __fxstat64(UNUSED int version, int fd, struct stat *status) { return fstat(fd, status); }
ALIAS(__lxstat64, __xstat64);

int access(const char *path, UNUSED int mode) { return stat(path, &(struct stat){0}); }

int ftruncate(int fd, off_t size) { return ON_HANDLE(TRUNCATE, fd, size, 0); }
ALIAS(ftruncate64, ftruncate);
int truncate(const char *path, off_t size) { return ON_PATH(TRUNCATE, path, size, 0, NULL); }
ALIAS(truncate64, truncate);

int fsync(int fd) { return ON_HANDLE(SYNC, fd, false, 0); }
int fdatasync(int fd) { return ON_HANDLE(SYNC, fd, true, 0); }

int fchmod(int fd, mode_t mode) { return ON_HANDLE(CHMOD, fd, mode, 0); }
int chmod(const char *path, mode_t mode) { return ON_PATH(CHMOD, path, mode, 0, NULL); }
int unlink(const char *path) { return ON_PATH(UNLINK, path, 0, 0, NULL); }
int mkdir(const char *path, mode_t mode) { return ON_PATH(MKDIR, path, mode, 0, NULL); }
int rmdir(const char *path) { return ON_PATH(RMDIR, path, 0, 0, NULL); }
int chdir(const char *path) { return ON_PATH(CHDIR, path, 0, 0, NULL); }

char *getcwd(char *path, size_t size) {
  char found[PATH_MAX];
  if (call(CWD, 0, path == NULL ? sizeof found : MIN(size, sizeof found), 0, NULL, 0, found) < 0) return NULL;
  return path == NULL ? strdup(found) : strcpy(path, found);
}
ALIAS(__getcwd_chk, getcwd);

char *get_current_dir_name(void) { return getcwd(NULL, 0); }

int rename(const char *from, const char *to) {
  char both[2 * PATH_MAX];
  int length = snprintf(both, sizeof both, "%s%c%s", from, 0, to);
  return length >= (int)sizeof both ? fail(ENAMETOOLONG) : call(RENAME, 0, 0, 0, both, length, NULL);
}

/* Pods don't see each other's locks. */
int flock(UNUSED int fd, UNUSED int operation) { return 0; }

/* The rest would read the files of the machine. */
ssize_t readlink(const char *path, UNUSED char *target, UNUSED size_t size) {
  return access(path, F_OK) == 0 ? refuse("readlink", EINVAL) : -1;
}

DIR *opendir(const char *path) {
  if (access(path, F_OK) == 0) refuse("the list of a folder", ENOSYS);
  return NULL;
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
  if (path == NULL || self == NULL) return REAL(dlopen)(path, flags);
  refuse("a module", EPERM);
  /* This fails, and so gives dlerror a message. */
  return REAL(dlopen)("/dev/null/modules are not simulated", flags);
}
