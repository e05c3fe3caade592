/*
 * Makes an unmodified server the process of a container, and deterministic. The library is preloaded into it, on Linux
 * with glibc, and knows no particular program.
 *
 * THE TURN (turn.c). Of the threads and processes of the program, which are its tasks, only one runs. It keeps the turn
 * until it would wait. Then it parks, and the seed chooses another that can go on. Clocks, timers, signals, process IDs
 * and random bytes are virtual.
 *
 * THE CALLS (driver.c). The program has no real socket or pipe, and its files are those of its pod. Each such call goes
 * to the driver (lockstep-process.ts), which carries it out with the `net`, `dns` and `fs` of the pod. So faults of
 * the network and the disk need no code here. When no task can go on, the last one tells the driver, and blocks until its
 * reply. The program thus runs only while the driver waits for it:
 *
 *     program                                       driver
 *     Call { IDLE, next timer }                 ->  returns to its event loop, until a timer or a socket needs it
 *                                               <-  Reply { time, [handle 7 is readable] }
 *     Call { READ, 7 }                          ->
 *                                               <-  Reply { "SET a 1" }
 *     Call { SEND, 7, "+OK" }, Call { IDLE }    ->  (a posted call such as SEND has no reply)
 *
 * THE LIMITS. A call that is not simulated fails: with a report if it is in refusals.c, and otherwise in filter.c.
 * watch.c ends the program when its driver is gone, or when it never waits.
 */
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#ifndef __GLIBC__
#error "this machine's C library is not glibc: use a distribution such as Debian, Ubuntu or Fedora"
#endif

/* calls.ts has the same numbers. The calls from SEND on are posted. */
enum { CONTROL_FD = 3, LIBRARY_FD, FOLDER_FD, GUARD_FD };
#define FOLDER "/proc/self/fd/5"
enum {
  HELLO, IDLE, COLLECT, REFRESH, PIPE, READ, WRITE,
  OPEN, SEEK, STAT, TRUNCATE, SYNC, RENAME, UNLINK, MKDIR, RMDIR, CHMOD, CHDIR, CWD, LIST,
  SOCKET, BIND, LISTEN, ACCEPT, CONNECT, NAME, ERROR, RESOLVE,
  SEND, OPTION, SHUTDOWN, CLOSE, FORK, GONE, REMARK, REFUSED, EXIT
};
enum { TASKS_MAX = 1024, FDS_MAX = 16384, HANDLES_MAX = 65536, CHUNK = 65536, KILLED_EXIT_CODE = 137 };
#define NEVER ((int64_t)1 << 52)

typedef struct {
  pid_t pid; /* The one that the program sees, or 0 for a free slot. */
  pid_t real_pid, real_tid;
  int has_turn; /* A futex. */
  bool is_thread, is_ready, is_in_call;
  bool is_ending, has_ended; /* A process is ending from its last turn until the main task has seen it gone. */
  uint64_t signals;          /* Those that it takes in its next turn. */
  int64_t wake_us, alarm_us;

  /* What it waits for. Waking it without a reason does no harm. */
  uint64_t handles; /* One bit for each handle, modulo 64. */
  bool awaits_task;
  pthread_mutex_t *mutex;
  void *condition; /* Or a semaphore. */

  pthread_t thread;
  void *(*start)(void *), *argument;

  bool has_rested;           /* Since the watch last looked at it. */
  time_t rested_cpu_seconds; /* Its CPU time when the watch last saw that. */
} Task;

/* Shared by all processes. The turn is its lock. */
typedef struct {
  int64_t now_us, wall_offset_us, started_us, idle_us;
  bool has_real_time; /* On threads, time also passes while the program computes. */
  bool has_real_chance;
  int64_t real_offset_us;
  uint64_t random, idle_count;
  int slots_used, last_pid;
  bool is_idle, has_named_work;
  size_t posted;
  Task *holder, tasks[TASKS_MAX];
  char outbox[3 * CHUNK];
  uint16_t events[HANDLES_MAX]; /* Those of poll(2). */
} Lockstep;

/* A virtual descriptor is also a real one of /dev/null, which reserves its number and keeps O_NONBLOCK. */
typedef enum { REAL_FD, FILE_FD, RANDOM_FD, SOCKET_FD, PIPE_FD, OUTPUT_FD } DescriptorType;
typedef struct {
  DescriptorType type;
  int handle; /* The driver's name for it. */
  bool has_copies;
  int64_t timeout_us[2]; /* To read, and to write. */
} Descriptor;

#define MAIN (lockstep->tasks)
#define EACH_TASK(t) \
  for (Task *t = lockstep->tasks; t < lockstep->tasks + lockstep->slots_used; t++) \
    if (t->pid != 0)
/* The function of the C library that one of ours hides. */
#define REAL(name) \
  ({ \
    static __typeof__(name) *real; \
    real ? real : (real = dlsym(RTLD_NEXT, #name)); \
  })
/* Another name that the C library has for the same function. */
#define ALIAS(name, of) __asm__(".globl " #name "\n.type " #name ", %function\n.set " #name ", " #of)
#define UNUSED __attribute__((unused))
#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define ON_HANDLE(type, fd, b, c) call(type, handle_of(fd), b, c, NULL, 0, NULL)
#define ON_PATH(type, path, b, c, out) call(type, 0, b, c, path, strlen(path), out)

static inline int fail(int code) {
  errno = code;
  return -1;
}

static inline bool leads_up(const char *path) {
  const char *last = strrchr(path, '/');
  return strstr(path, "../") != NULL || strcmp(last == NULL ? path : last + 1, "..") == 0;
}

static inline bool is_in_folder(const char *path) {
  size_t length = strlen(FOLDER);
  return strncmp(path, FOLDER, length) == 0 && (path[length] == '/' || path[length] == 0) && !leads_up(path);
}

#pragma GCC visibility push(hidden)

/* Returns whether a path is in one of the program's own folders on the machine, which it may read. */
bool is_installed(const char *path);

extern Lockstep *lockstep;
/* NULL in the constructors of other libraries, which can call us before ours has run. */
extern __thread Task *self __attribute__((tls_model("initial-exec")));
extern Descriptor descriptors[FDS_MAX];

/* driver.c */
void post(int type, double a, double b, const void *bytes, size_t length);
void flush_outbox(void);
void await_driver(int64_t wake_us);
int64_t call(int type, double a, double b, double c, const void *bytes, size_t length, void *out);
int refuse(const char *what, int code);

/* turn.c */
Task *new_task(pid_t pid, bool is_thread);
Task *choose_next(void);
void give_turn(Task *next);
void await_turn(void);
bool park(int64_t until_us);
bool rest(int64_t until_us);
void end_task(Task *task);
void await_task(void);

/* processes.c, watch.c and filter.c */
void take_signal(int number);
_Noreturn void die(int code);
_Noreturn void end_program(int code);
void start_watch(void);
void install_filter(void);

/* clock.c and chance.c */
int64_t real_time_us(void);
int64_t deadline_in(int64_t seconds, int64_t us);
uint64_t draw(void);

/* descriptors.c, streams.c and polling.c */
void open_standard_streams(void);
DescriptorType type_of(int fd);
int handle_of(int fd);
int descriptor_for(DescriptorType type, int64_t handle, int flags);
FILE *stream_of(int fd, const char *mode);
int events_of(int fd, int wanted);
bool await_events(int fd, int wanted);
void forget_watches(int fd);

/* The hooks, which the file of a particular program can define. */
void after_start(void) __attribute__((weak));
void before_fork(void) __attribute__((weak));
void before_wait(void) __attribute__((weak));
void before_flush(void) __attribute__((weak));
const char *current_work(void) __attribute__((weak));
/* Without this one, a program has only the files of its pod. */
bool is_machine_path(const char *path) __attribute__((weak));

#pragma GCC visibility pop
