/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Simulates the
 * server's threads, and the locks on which its threads and processes wait for each other.
 */
#include "lockstep.h"
#include <semaphore.h>

static void *run_thread(void *task) {
  self = task;
  self->real_tid = syscall(SYS_gettid);
  await_turn();
  self->argument = self->start(self->argument);
  end_task(self);
  give_turn(choose_next());
  /* The destructors of a thread would run outside of the turn. */
  for (int never = 0;;) syscall(SYS_futex, &never, 0, 0, NULL);
  return NULL;
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*start)(void *), void *argument) {
  if (self == NULL || self->pid != MAIN->pid) return refuse("a thread outside of its first process", 0), EAGAIN;
  Task *task = new_task(self->pid, true);
  if (task == NULL) return EAGAIN;
  task->start = start;
  task->argument = argument;
  int error = REAL(pthread_create)(thread, attributes, run_thread, task);
  if (error != 0) task->pid = 0;
  else task->thread = *thread;
  return error;
}

int pthread_join(pthread_t thread, void **result) {
  EACH_TASK(t) if (t->is_thread && t->thread == thread) {
    while (!t->has_ended) await_task();
    if (result != NULL) *result = t->argument;
    t->pid = 0;
    return 0;
  }
  return ESRCH;
}

/* Programs cancel their threads before they report a crash. Here, these don't run meanwhile. */
int pthread_cancel(UNUSED pthread_t thread) { return ESRCH; }

int pthread_mutex_lock(pthread_mutex_t *mutex) {
  int error;
  while ((error = pthread_mutex_trylock(mutex)) == EBUSY) {
    if (self == NULL) continue;
    self->mutex = mutex;
    park(NEVER);
    self->mutex = NULL;
  }
  return error;
}

static int wait_for_condition(pthread_cond_t *condition, pthread_mutex_t *mutex, int64_t until_us) {
  pthread_mutex_unlock(mutex);
  for (self->condition = condition; self->condition != NULL && lockstep->now_us < until_us;) rest(until_us);
  int error = self->condition == NULL ? 0 : ETIMEDOUT;
  self->condition = NULL;
  pthread_mutex_lock(mutex);
  return error;
}

int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
  return wait_for_condition(condition, mutex, NEVER);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until) {
  int64_t wall_us = lockstep->now_us + lockstep->wall_offset_us;
  return wait_for_condition(condition, mutex, deadline_in(until->tv_sec, until->tv_nsec / 1000 - wall_us));
}

/* POSIX allows a signal to wake more threads than one. */
int pthread_cond_broadcast(pthread_cond_t *condition) {
  if (self != NULL) EACH_TASK(t) if (t->condition == condition && t->pid == self->pid) {
    t->condition = NULL;
    t->is_ready = true;
  }
  return 0;
}
ALIAS(pthread_cond_signal, pthread_cond_broadcast);

int sem_wait(sem_t *semaphore) {
  self->condition = semaphore;
  while (sem_trywait(semaphore) != 0) park(NEVER);
  self->condition = NULL;
  return 0;
}

int sem_post(sem_t *semaphore) {
  EACH_TASK(t) t->is_ready |= t->condition == semaphore;
  return REAL(sem_post)(semaphore);
}
