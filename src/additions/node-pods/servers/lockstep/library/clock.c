/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Replaces the
 * clocks of the server with the virtual clocks of its pod, and the calls that sleep.
 */
#include "lockstep.h"
#include <sys/resource.h>

int64_t real_time_us(void) {
  struct timespec now;
  REAL(clock_gettime)(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

int64_t deadline_in(int64_t seconds, int64_t us) {
  return seconds >= NEVER / 1000000 ? NEVER : MIN(NEVER, lockstep->now_us + seconds * 1000000 + us);
}

/* Each reading takes 1 us, so that no two are equal, and a loop that waits for the clock ends. */
static int64_t read_clock(void) {
  int64_t real_us = lockstep->has_real_time ? real_time_us() + lockstep->real_offset_us : 0;
  return lockstep->now_us = real_us > lockstep->now_us ? real_us : lockstep->now_us + 1;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int64_t us = 0;
  /* Allocators read the coarse clock at random. */
  if (self != NULL) us = clock == CLOCK_MONOTONIC_COARSE ? lockstep->now_us : read_clock();
  if (self != NULL && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) us += lockstep->wall_offset_us;
  *now = (struct timespec){.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000};
  return 0;
}

int gettimeofday(struct timeval *now, UNUSED void *zone) {
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  TIMESPEC_TO_TIMEVAL(now, &exact);
  return 0;
}

time_t time(time_t *seconds) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (seconds) *seconds = now.tv_sec;
  return now.tv_sec;
}

int nanosleep(const struct timespec *duration, struct timespec *left) {
  if (self == NULL) return 0;
  int64_t until_us = deadline_in(duration->tv_sec, duration->tv_nsec / 1000);
  while (lockstep->now_us < until_us) {
    if (!rest(until_us)) continue;
    int64_t us = until_us - MIN(until_us, lockstep->now_us);
    if (left) *left = (struct timespec){.tv_sec = us / 1000000, .tv_nsec = us % 1000000 * 1000};
    return fail(EINTR);
  }
  return 0;
}

int usleep(useconds_t us) { return nanosleep(&(struct timespec){us / 1000000, us % 1000000 * 1000}, NULL); }

unsigned sleep(unsigned seconds) {
  struct timespec left = {0};
  nanosleep(&(struct timespec){.tv_sec = seconds}, &left);
  return left.tv_sec;
}

int sched_yield(void) {
  if (self != NULL) park(lockstep->now_us);
  return 0;
}

/* The alarm rings when its task next parks, and never while it computes. */
int setitimer(__itimer_which_t which, const struct itimerval *timer, UNUSED struct itimerval *former) {
  if (which != ITIMER_REAL || timerisset(&timer->it_interval)) return refuse("a profiling or periodic timer", ENOSYS);
  self->alarm_us = timerisset(&timer->it_value) ? deadline_in(timer->it_value.tv_sec, timer->it_value.tv_usec) : NEVER;
  return 0;
}

/* Programs log their CPU time. */
clock_t clock(void) { return 0; }

int getrusage(UNUSED __rusage_who_t who, struct rusage *usage) {
  memset(usage, 0, sizeof *usage);
  return 0;
}
