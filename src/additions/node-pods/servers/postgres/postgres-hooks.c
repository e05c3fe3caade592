/* What the lockstep library must know of PostgreSQL. waits.ts reads the remarks. */
#include "lockstep.h"
#include <stdarg.h>
#include <sys/file.h>

/* Variables and functions of PostgreSQL. */
extern const char *debug_query_string __attribute__((weak));
extern uint32_t *my_wait_event_info __attribute__((weak));
extern uintptr_t pg_blocking_pids(void *call) __attribute__((weak));
extern uintptr_t DirectFunctionCall1Coll(uintptr_t (*function)(void *), unsigned collation, uintptr_t argument)
    __attribute__((weak));
extern void pfree(void *memory) __attribute__((weak));

const char *current_work(void) { return &debug_query_string && debug_query_string ? debug_query_string : ""; }

__attribute__((format(printf, 1, 2))) static void remark(const char *format, ...) {
  char text[2048];
  va_list values;
  va_start(values, format);
  vsnprintf(text, sizeof text, format, values);
  va_end(values);
  post(REMARK, 0, 0, text, strlen(text));
}

/* With files.c, the pod has all files but the installation, and the shared memory that is mapped from files. */
bool is_machine_path(const char *path) {
  return path[0] == '/' ? is_installed(path) : strncmp(path, "pg_dynshmem", 11) == 0 && !leads_up(path);
}

/* Replaces PostgreSQL's lock file, which virtual PIDs defeat. A server that was just killed can still be dying. */
void after_start(void) {
  for (int ms = 0; flock(FOLDER_FD, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK; ms++) {
    if (ms == 3000) {
      fputs("FATAL:  another server uses this data directory: give each pod a volume of its own\n", stderr);
      exit(1);
    }
    syscall(SYS_ppoll, NULL, 0, &(struct timespec){.tv_nsec = 1000000}, NULL, 0);
  }
  unlink(FOLDER "/postmaster.pid");
}

/* Version 19 begins by comparing the clock with the processor's counter, and the number of its readings varies. */
void before_fork(void) {
  if (lockstep->last_pid == 1 && !lockstep->has_real_time)
    lockstep->now_us = MIN(lockstep->now_us, lockstep->started_us + 100);
}

void before_flush(void) { remark("sync %s", current_work()); }

/* Remarks "blocked WAITER BLOCKER" for each blocker of a process, and of those in turn. */
static void remark_blockers(const Task *waiter, bool *is_seen) {
  if (!pg_blocking_pids || !DirectFunctionCall1Coll || is_seen[waiter - MAIN]) return;
  is_seen[waiter - MAIN] = true;
  /* The layout of ArrayType. An empty array ends after its element type. */
  struct {
    int32_t bytes, dimensions, data_offset, element_type, length, lower_bound, pids[];
  } *array = (void *)DirectFunctionCall1Coll(pg_blocking_pids, 0, waiter->pid);
  for (int index = 0; array->dimensions == 1 && index < array->length; index++) {
    remark("blocked %d %d", waiter->pid, array->pids[index]);
    EACH_TASK(t) if (t->pid == array->pids[index]) remark_blockers(t, is_seen);
  }
  pfree(array);
}

void before_wait(void) {
  enum { WAIT_CLASS_LOCK = 3 };
  if (!&my_wait_event_info || *my_wait_event_info >> 24 != WAIT_CLASS_LOCK) return;
  remark_blockers(self, (bool[TASKS_MAX]){0});
  remark("lock %s", current_work());
}
