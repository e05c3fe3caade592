/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. The scheduler.
 * Only one task (a thread or process of the server) runs at a time, and this file passes that turn from one task to the
 * next.
 */
#include "lockstep.h"
#include <linux/futex.h>
#include <sys/wait.h>

Lockstep *lockstep;
__thread Task *self;

/* Returns NULL if there are too many. */
Task *new_task(pid_t pid, bool is_thread) {
  Task *task = lockstep->tasks, *end = lockstep->tasks + lockstep->slots_used;
  while (task < end && task->pid != 0) task++;
  if (task == lockstep->tasks + TASKS_MAX) return NULL;
  if (task == end) lockstep->slots_used++;
  *task = (Task){.pid = pid, .is_thread = is_thread, .is_ready = true, .wake_us = NEVER, .alarm_us = NEVER};
  task->real_pid = task->real_tid = syscall(SYS_getpid);
  task->has_rested = true;
  return task;
}

Task *choose_next(void) {
  for (;;) {
    Task *ready[TASKS_MAX];
    int count = 0;
    int64_t wake_us = NEVER;
    EACH_TASK(t) {
      if (t->is_ending) return MAIN;
      if (t->has_ended) continue;
      /* Only a thread of the same process can have released a mutex, or can look at it. */
      if (t->mutex != NULL && t->pid == self->pid && t->mutex->__data.__lock == 0) t->is_ready = true;
      if (t->is_ready || t->wake_us <= lockstep->now_us) ready[count++] = t;
      wake_us = MIN(wake_us, t->wake_us);
    }
    if (count > 0) return ready[count == 1 ? 0 : draw() % count];
    await_driver(wake_us);
  }
}

void give_turn(Task *next) {
  lockstep->holder = next;
  __atomic_store_n(&next->has_turn, 1, __ATOMIC_SEQ_CST);
  if (next != self) syscall(SYS_futex, &next->has_turn, FUTEX_WAKE, 1);
}

void await_turn(void) {
  while (!__atomic_exchange_n(&self->has_turn, 0, __ATOMIC_SEQ_CST))
    syscall(SYS_futex, &self->has_turn, FUTEX_WAIT, 0, NULL);
  self->wake_us = NEVER;
  /* A process gives up its turn shortly before it is gone, and nobody may see that in between. */
  if (self == MAIN) EACH_TASK(t) if (t->is_ending) {
    waitid(P_PID, t->real_pid, &(siginfo_t){0}, WEXITED | WNOWAIT);
    post(GONE, t->pid, 0, NULL, 0);
    end_task(t);
  }
}

void end_task(Task *task) {
  task->is_ending = false;
  task->has_ended = true;
  EACH_TASK(t) t->is_ready |= t->awaits_task;
}

/* Returns when some task may have ended. */
void await_task(void) {
  self->awaits_task = true;
  rest(NEVER);
  self->awaits_task = false;
}

static bool will_run_handler(const sigset_t *blocked) {
  sigset_t pending;
  struct sigaction action;
  sigpending(&pending);
  for (int number = 1; number < 32; number++)
    if (sigismember(&pending, number) && !sigismember(blocked, number) && sigaction(number, NULL, &action) == 0)
      if (action.sa_handler != SIG_DFL && action.sa_handler != SIG_IGN) return true;
  return false;
}

/* Lets the others run, and can return early. Signals wait for the next turn: the result says if a handler has run. */
bool park(int64_t until_us) {
  int former_errno = errno;
  sigset_t all, blocked;
  sigfillset(&all);
  /* That of watch.c. */
  sigdelset(&all, SIGSYS);
  pthread_sigmask(SIG_SETMASK, &all, &blocked);
  if (self->signals == 0) {
    self->is_ready = false;
    self->wake_us = MIN(until_us, self->alarm_us);
    give_turn(choose_next());
    await_turn();
  }
  uint64_t signals = self->signals;
  self->signals = 0;
  if (lockstep->now_us >= self->alarm_us) {
    self->alarm_us = NEVER;
    signals |= 1ULL << SIGALRM;
  }
  for (int number = 1; signals >> number != 0; number++)
    if (signals >> number & 1) take_signal(number);
  bool is_interrupted = will_run_handler(&blocked);
  pthread_sigmask(SIG_SETMASK, &blocked, NULL);
  errno = former_errno;
  return is_interrupted;
}

/* Parks for anything but the disk or a lock: work that never ends can wait for those again and again. */
bool rest(int64_t until_us) {
  uint64_t idle_count = lockstep->idle_count;
  bool is_interrupted = park(until_us);
  if (lockstep->idle_count != idle_count) self->has_rested = true;
  return is_interrupted;
}
