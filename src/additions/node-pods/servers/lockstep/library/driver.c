/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Exchanges
 * messages with the driver (lockstep-process.ts), which executes the calls of the server in the simulation. All fields
 * are doubles, which JavaScript reads without a conversion.
 */
#include "lockstep.h"
#include <sys/socket.h>

typedef struct { double type, task, pid, a, b, c, length; } Call;
typedef struct { double result, monotonic_us, wall_us, changes, length; } Reply;
/* The subject is a handle with its new events, 0 with a signal, or -1 - task for a call that has ended. */
typedef struct { double subject, value; } Change;

/* This result parks the task until a change names it. Then it fetches the true result with COLLECT. */
enum { LATER = -10000, CHANGES_AT_ONCE = 64 };

static void transfer(long number, void *bytes, size_t length) {
  while (length > 0) {
    long count = syscall(number, CONTROL_FD, bytes, length, number == SYS_sendto ? MSG_NOSIGNAL : 0, NULL, NULL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) end_program(KILLED_EXIT_CODE);
    bytes = (char *)bytes + count;
    length -= count;
  }
}

void flush_outbox(void) {
  transfer(SYS_sendto, lockstep->outbox, lockstep->posted);
  lockstep->posted = 0;
}

static void enqueue(Call head, const void *bytes) {
  if (lockstep->posted > CHUNK) flush_outbox();
  char *end = lockstep->outbox + lockstep->posted;
  head.task = self - MAIN;
  head.pid = self->pid;
  memcpy(end, &head, sizeof head);
  if (head.length > 0) memcpy(end + sizeof head, bytes, head.length);
  lockstep->posted += sizeof head + head.length;
}

void post(int type, double a, double b, const void *bytes, size_t length) {
  enqueue((Call){.type = type, .a = a, .b = b, .length = MIN(length, CHUNK)}, bytes);
}

static void apply(Change change) {
  int subject = change.subject;
  if (subject > 0) {
    lockstep->events[subject] = change.value;
    EACH_TASK(t) t->is_ready |= t->handles >> subject % 64 & 1;
  } else if (subject == 0) {
    MAIN->signals |= 1ULL << (int)change.value;
    MAIN->is_ready = true;
  } else {
    MAIN[-1 - subject].is_in_call = false;
    MAIN[-1 - subject].is_ready = true;
  }
}

static double receive(void *out) {
  Reply reply;
  Change changes[CHANGES_AT_ONCE];
  flush_outbox();
  transfer(SYS_recvfrom, &reply, sizeof reply);
  if (reply.monotonic_us > lockstep->now_us) lockstep->now_us = reply.monotonic_us;
  lockstep->wall_offset_us = reply.wall_us - reply.monotonic_us;
  if (lockstep->has_real_time) lockstep->real_offset_us = reply.monotonic_us - real_time_us();
  for (int left = reply.changes; left > 0; left -= CHANGES_AT_ONCE) {
    transfer(SYS_recvfrom, changes, MIN(left, CHANGES_AT_ONCE) * sizeof(Change));
    for (int index = 0; index < MIN(left, CHANGES_AT_ONCE); index++) apply(changes[index]);
  }
  transfer(SYS_recvfrom, out, reply.length);
  return reply.result;
}

void await_driver(int64_t wake_us) {
  lockstep->is_idle = true;
  post(IDLE, wake_us, 0, NULL, 0);
  receive(NULL);
  lockstep->idle_count++;
  lockstep->idle_us = lockstep->now_us;
  lockstep->is_idle = false;
}

/* Returns -1 with errno for an error. `out` gets the bytes of the reply. */
int64_t call(int type, double a, double b, double c, const void *bytes, size_t length, void *out) {
  if (self == NULL) return fail(ENOENT);
  if (length > CHUNK) return fail(ENAMETOOLONG);
  enqueue((Call){.type = type, .a = a, .b = b, .c = c, .length = length}, bytes);
  double result = receive(out);
  if (result != LATER) return result < 0 ? fail(-result) : result;
  for (self->is_in_call = true; self->is_in_call;) park(NEVER);
  return call(COLLECT, 0, 0, 0, NULL, 0, out);
}

/* The driver turns this into a warning, so that nobody takes the error for that of a real machine. */
int refuse(const char *what, int code) {
  if (self != NULL) post(REFUSED, 0, 0, what, strlen(what));
  return fail(code);
}
