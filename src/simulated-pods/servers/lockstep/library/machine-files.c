/* For a program whose files stay on the machine, in place of files.c. Only the time of a flush is simulated. */
#include "lockstep.h"

const bool has_machine_files = true;

/* A killed process loses nothing that it has written, so there is nothing to do. */
int fsync(UNUSED int fd) { return 0; }
int syncfs(UNUSED int fd) { return 0; }

/* A flush takes 1 to 5 ms and what a slow disk adds, so that a kill can come between a commit and its reply. */
int fdatasync(UNUSED int fd) {
  if (before_flush) before_flush();
  int64_t slower_us = call(FLUSH_TIME, 0, 0, 0, NULL, 0, NULL);
  for (int64_t until_us = deadline_in(0, 1000 + draw() % 4000 + slower_us); lockstep->now_us < until_us;)
    park(until_us);
  return 0;
}
