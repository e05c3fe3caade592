/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Holds the
 * server's table of file descriptors, and the calls that all of them support: read, write, dup and close.
 */
#include "lockstep.h"
#include <sys/random.h>
#include <sys/uio.h>

/* Each process has its own table. The driver counts the processes that have a handle. */
Descriptor descriptors[FDS_MAX];
static int highest_fd = STDERR_FILENO;

DescriptorType type_of(int fd) { return fd >= 0 && fd < FDS_MAX ? descriptors[fd].type : REAL_FD; }

/* The driver answers EBADF for -1. */
int handle_of(int fd) { return type_of(fd) == REAL_FD ? -1 : descriptors[fd].handle; }

static int enter(int fd, Descriptor descriptor) {
  if (fd >= FDS_MAX) syscall(SYS_close, fd);
  if (fd < 0 || fd >= FDS_MAX) return refuse("more descriptors than this machine allows", EMFILE);
  descriptors[fd] = descriptor;
  if (fd > highest_fd) highest_fd = fd;
  return fd;
}

/* Takes the result of a call, which can be an error. */
int descriptor_for(DescriptorType type, int64_t handle, int flags) {
  if (handle < 0) return -1;
  int fd = syscall(SYS_openat, AT_FDCWD, "/dev/null", O_RDONLY | (flags & O_NONBLOCK));
  fd = enter(fd, (Descriptor){.type = type, .handle = handle});
  if (fd < 0) post(CLOSE, handle, 0, NULL, 0);
  return fd;
}

int pipe2(int ends[2], int flags) {
  double handles[2];
  if (call(PIPE, 0, 0, 0, NULL, 0, handles) < 0) return -1;
  for (int end = 0; end < 2; end++) ends[end] = descriptor_for(PIPE_FD, handles[end], flags);
  return ends[0] < 0 || ends[1] < 0 ? -1 : 0;
}

int pipe(int ends[2]) { return pipe2(ends, 0); }

int dup(int fd) {
  int copy = syscall(SYS_dup, fd);
  if (copy < 0 || type_of(fd) == REAL_FD) return copy;
  descriptors[fd].has_copies = true;
  return enter(copy, descriptors[fd]);
}

int close(int fd) {
  forget_watches(fd);
  if (type_of(fd) != REAL_FD) {
    Descriptor closed = descriptors[fd];
    bool is_last = closed.type != RANDOM_FD;
    descriptors[fd] = (Descriptor){0};
    for (int other = 0; closed.has_copies && is_last && other <= highest_fd; other++)
      is_last = descriptors[other].handle != closed.handle;
    if (is_last) post(CLOSE, closed.handle, 0, NULL, 0);
  }
  return syscall(SYS_close, fd);
}

ssize_t read(int fd, void *bytes, size_t length) {
  if (type_of(fd) == REAL_FD) return syscall(SYS_read, fd, bytes, length);
  if (type_of(fd) == RANDOM_FD) return getrandom(bytes, length, 0);
  return await_events(fd, POLLIN) ? call(READ, handle_of(fd), length, 0, NULL, 0, bytes) : fail(EAGAIN);
}
ALIAS(__read_chk, read);

static ssize_t write_chunk(int fd, const void *bytes, size_t length) {
  DescriptorType type = type_of(fd);
  if (!await_events(fd, POLLOUT)) return fail(EAGAIN);
  if (type != SOCKET_FD && type != OUTPUT_FD) return call(WRITE, handle_of(fd), 0, 0, bytes, length, NULL);
  if (events_of(fd, 0) != 0) return fail(ON_HANDLE(ERROR, fd, 0, 0) ?: EPIPE);
  post(SEND, handle_of(fd), 0, bytes, length);
  /* Only a reply can say that the socket is full. */
  if (lockstep->posted > CHUNK / 4) call(REFRESH, 0, 0, 0, NULL, 0, NULL);
  return length;
}

ssize_t write(int fd, const void *bytes, size_t length) {
  if (type_of(fd) == REAL_FD) return syscall(SYS_write, fd, bytes, length);
  size_t done = 0;
  while (done < length) {
    ssize_t count = write_chunk(fd, (const char *)bytes + done, MIN(length - done, CHUNK));
    if (count <= 0) return done > 0 ? (ssize_t)done : count;
    done += count;
  }
  return done;
}

/* Is one write, so that the parts arrive together. It can be short. */
ssize_t writev(int fd, const struct iovec *parts, int count) {
  if (type_of(fd) == REAL_FD) return syscall(SYS_writev, fd, parts, count);
  char joined[CHUNK];
  size_t length = 0;
  for (int at = 0; at < count; at++) {
    size_t taken = MIN(parts[at].iov_len, CHUNK - length);
    memcpy(joined + length, parts[at].iov_base, taken);
    length += taken;
  }
  return write(fd, joined, length);
}

/* It promises nothing about a power failure. */
int sync_file_range(UNUSED int fd, UNUSED off64_t from, UNUSED off64_t length, UNUSED unsigned flags) { return 0; }
