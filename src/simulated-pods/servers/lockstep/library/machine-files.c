/* For a program whose files all stay on the machine, in place of files.c. Only the time of a flush is simulated. */
#include "lockstep.h"

/* A killed process loses nothing that it has written, so there is nothing to do. */
int fsync(UNUSED int fd) { return 0; }
int syncfs(UNUSED int fd) { return 0; }

/* A flush takes 1 to 5 ms, so that a kill can come between a commit and its reply. */
int fdatasync(UNUSED int fd) {
  for (int64_t until_us = deadline_in(0, 1000 + draw() % 4000); lockstep->now_us < until_us;) park(until_us);
  return 0;
}
