/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Gives the stdio
 * streams read and write functions of their own. Otherwise, the C library would make their system calls directly, and
 * bypass the simulation.
 */
#include "lockstep.h"

static ssize_t read_stream(void *fd, char *bytes, size_t length) { return read((intptr_t)fd, bytes, length); }

static ssize_t write_stream(void *fd, const char *bytes, size_t length) {
  ssize_t count = write((intptr_t)fd, bytes, length);
  return count < 0 ? 0 : count;
}

static int seek_stream(void *fd, off64_t *at, int whence) {
  *at = lseek((intptr_t)fd, *at, whence);
  return *at < 0 ? -1 : 0;
}

static int close_stream(void *fd) { return close((intptr_t)fd); }

FILE *stream_of(int fd, const char *mode) {
  cookie_io_functions_t functions = {read_stream, write_stream, seek_stream, close_stream};
  FILE *stream = fd < 0 ? NULL : fopencookie((void *)(intptr_t)fd, mode, functions);
  if (stream != NULL) stream->_fileno = fd;
  return stream;
}

/* The driver has opened them as its first handles. */
void open_standard_streams(void) {
  for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
    descriptors[fd] = (Descriptor){.type = fd == STDIN_FILENO ? PIPE_FD : OUTPUT_FD, .handle = fd + 1};
  stdin = stream_of(STDIN_FILENO, "r");
  stdout = stream_of(STDOUT_FILENO, "w");
  stderr = stream_of(STDERR_FILENO, "w");
  setvbuf(stderr, NULL, _IONBF, 0);
}
