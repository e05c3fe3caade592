/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Implements the
 * calls that wait for descriptors, such as poll. Each checks without blocking, and checks again whenever its thread
 * runs after one of them may have changed.
 */
#include "lockstep.h"
#include <sys/epoll.h>

/* A task that polls without waiting would otherwise never let the pod run, and so never see a change. */
enum { BUSY_US_MAX = 1000 };

typedef struct {
  int epoll, fd;
  struct epoll_event event;
} Watch;

static Watch watches[FDS_MAX];
static int watch_count;

/* Also notes that the task is interested in the descriptor. */
int events_of(int fd, int wanted) {
  struct pollfd real = {.fd = fd, .events = wanted};
  switch (type_of(fd)) {
    case REAL_FD:
      return syscall(SYS_ppoll, &real, 1, &(struct timespec){0}, NULL, 0) > 0 ? real.revents : 0;
    case FILE_FD:
    case RANDOM_FD:
      return wanted & (POLLIN | POLLOUT);
    default:
      self->handles |= 1ULL << handle_of(fd) % 64;
      return lockstep->events[handle_of(fd)] & (wanted | POLLERR | POLLHUP);
  }
}

/* Calls `look` until it has found something. Returns its count, 0 at the deadline, or -1 after a signal handler. */
static int wait_until(int64_t until_us, int (*look)(void *), void *context) {
  if (lockstep->now_us >= until_us && lockstep->now_us - lockstep->idle_us >= BUSY_US_MAX)
    until_us = lockstep->now_us + 1;
  int count;
  for (bool is_first = true;; is_first = false) {
    self->handles = 0;
    count = look(context);
    if (count != 0 || lockstep->now_us >= until_us) break;
    if (is_first && before_wait) before_wait();
    if (!rest(until_us)) continue;
    count = fail(EINTR);
    break;
  }
  self->handles = 0;
  return count;
}

static int64_t deadline_of(int timeout_ms) { return timeout_ms < 0 ? NEVER : deadline_in(0, timeout_ms * 1000LL); }

typedef struct {
  struct pollfd *all;
  nfds_t length;
} Polled;

static int look_at_list(void *context) {
  Polled *polled = context;
  int count = 0;
  for (struct pollfd *one = polled->all; one < polled->all + polled->length; one++)
    count += (one->revents = one->fd < 0 ? 0 : events_of(one->fd, one->events)) != 0;
  return count;
}

int poll(struct pollfd *all, nfds_t length, int timeout_ms) {
  return wait_until(deadline_of(timeout_ms), look_at_list, &(Polled){all, length});
}
ALIAS(__poll_chk, poll);

/* Waits as a blocking read or write does. Returns false if the call would block, or has timed out. */
bool await_events(int fd, int wanted) {
  struct pollfd one = {.fd = fd, .events = wanted};
  bool is_ready = events_of(fd, wanted) != 0;
  self->handles = 0;
  if (is_ready || syscall(SYS_fcntl, fd, F_GETFL) & O_NONBLOCK) return is_ready;
  int64_t timeout_us = descriptors[fd].timeout_us[wanted == POLLOUT];
  int64_t until_us = timeout_us == 0 ? NEVER : deadline_in(0, timeout_us);
  while (wait_until(until_us, look_at_list, &(Polled){&one, 1}) < 0) {}
  return one.revents != 0;
}

int select(int limit, fd_set *readable, fd_set *writable, fd_set *failed, struct timeval *timeout) {
  struct pollfd all[FD_SETSIZE];
  Polled polled = {all, 0};
  for (int fd = 0; fd < MIN(limit, FD_SETSIZE); fd++) {
    int wanted = (readable && FD_ISSET(fd, readable) ? POLLIN : 0) | (writable && FD_ISSET(fd, writable) ? POLLOUT : 0);
    if (wanted != 0) all[polled.length++] = (struct pollfd){.fd = fd, .events = wanted};
  }
  int count = wait_until(timeout ? deadline_in(timeout->tv_sec, timeout->tv_usec) : NEVER, look_at_list, &polled);
  if (count < 0) return count;
  if (failed) FD_ZERO(failed);
  for (struct pollfd *one = all; one < all + polled.length; one++) {
    if (readable && !(one->revents & (POLLIN | POLLERR | POLLHUP))) FD_CLR(one->fd, readable);
    if (writable && !(one->revents & (POLLOUT | POLLERR))) FD_CLR(one->fd, writable);
  }
  return count;
}

/* `fd` has been closed, and can be a watched descriptor or that of an epoll instance. */
void forget_watches(int fd) {
  for (int at = watch_count - 1; at >= 0; at--)
    if (watches[at].fd == fd || watches[at].epoll == fd) watches[at] = watches[--watch_count];
}

int epoll_ctl(int epoll, int operation, int fd, struct epoll_event *event) {
  Watch *watch = watches;
  while (watch < watches + watch_count && (watch->epoll != epoll || watch->fd != fd)) watch++;
  bool is_known = watch < watches + watch_count;
  if (is_known == (operation == EPOLL_CTL_ADD)) return fail(is_known ? EEXIST : ENOENT);
  if (operation == EPOLL_CTL_DEL) return *watch = watches[--watch_count], 0;
  if (event->events & (EPOLLET | EPOLLONESHOT)) return refuse("edge-triggered epoll", EINVAL);
  if (watch == watches + FDS_MAX) return fail(ENOSPC);
  *watch = (Watch){epoll, fd, *event};
  watch_count += !is_known;
  return 0;
}

typedef struct {
  int epoll, found_max;
  struct epoll_event *found;
} Epoll;

static int look_at_watches(void *context) {
  Epoll *asked = context;
  int count = 0;
  for (Watch *watch = watches; watch < watches + watch_count && count < asked->found_max; watch++) {
    int events = watch->epoll == asked->epoll ? events_of(watch->fd, watch->event.events) : 0;
    if (events != 0) asked->found[count++] = (struct epoll_event){events, watch->event.data};
  }
  return count;
}

int epoll_wait(int epoll, struct epoll_event *found, int found_max, int timeout_ms) {
  return wait_until(deadline_of(timeout_ms), look_at_watches, &(Epoll){epoll, found_max, found});
}
