/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Takes control
 * of the server before its main function runs.
 */
#include "lockstep.h"
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/personality.h>

static const char fixed_addresses[] = "LOCKSTEP_FIXED_ADDRESSES";

/* A program can order things by their addresses. The seccomp profile of a container can forbid this call. */
static void restart_with_fixed_addresses(char **arguments, char **environment) {
  int persona = personality(0xffffffff);
  if (!(persona & ADDR_NO_RANDOMIZE) && personality(persona | ADDR_NO_RANDOMIZE) >= 0)
    syscall(SYS_execve, getauxval(AT_EXECFN), arguments, environment);
}

/* One folder a line. It is a copy, because a program can overwrite its environment with the title of its process. */
static char *readable_folders;

bool is_installed(const char *path) {
  for (const char *line = readable_folders; line != NULL && *line != 0; line += *line == '\n') {
    size_t length = strcspn(line, "\n");
    if (strncmp(path, line, length) == 0 && (path[length] == '/' || path[length] == 0)) return !leads_up(path);
    line += length;
  }
  return false;
}

static void at_exit(int code, UNUSED void *nothing) { exit(code); }

__attribute__((constructor)) static void start(UNUSED int count, char **arguments, char **environment) {
  if (getenv(fixed_addresses) != NULL) restart_with_fixed_addresses(arguments, environment);
  unsetenv(fixed_addresses);
  if (getenv("LOCKSTEP_READABLE") != NULL) readable_folders = strdup(getenv("LOCKSTEP_READABLE"));
  unsetenv("LD_PRELOAD");
  lockstep = mmap(NULL, sizeof *lockstep, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (lockstep == MAP_FAILED) abort();
  self = lockstep->holder = new_task(lockstep->last_pid = 1, false);
  struct { double seed, has_real_time, has_real_chance; } hello;
  call(HELLO, 0, 0, 0, NULL, 0, &hello);
  lockstep->random = hello.seed;
  lockstep->has_real_time = hello.has_real_time;
  lockstep->has_real_chance = hello.has_real_chance;
  if (lockstep->has_real_time) lockstep->real_offset_us = lockstep->now_us - real_time_us();
  /* Programs seed themselves with the time and their PID, which are the same in pods that start together. */
  lockstep->started_us = lockstep->idle_us = lockstep->now_us += draw() % 1000;
  install_filter();
  start_watch();
  open_standard_streams();
  /* A return from the main function does not pass through our exit. */
  on_exit(at_exit, NULL);
  if (after_start) after_start();
}
