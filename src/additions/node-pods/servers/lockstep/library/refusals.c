/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Rejects and
 * reports the calls that a user can make a server try, but that are not simulated.
 */
#include "lockstep.h"
#include <sys/eventfd.h>

static int refuse_program(void) { return refuse("another program", EPERM); }

int execve(UNUSED const char *path, UNUSED char *const arguments[], UNUSED char *const environment[]) {
  return refuse_program();
}

int system(UNUSED const char *command) { return refuse_program(); }

FILE *popen(UNUSED const char *command, UNUSED const char *mode) { return refuse_program(), NULL; }

int symlink(UNUSED const char *target, UNUSED const char *path) { return refuse("a symbolic link", EPERM); }

int eventfd(UNUSED unsigned count, UNUSED int flags) { return refuse("eventfd", ENOSYS); }
