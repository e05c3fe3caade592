/*
 * Makes an unmodified PostgreSQL server deterministic. The library is preloaded into it, on Linux with glibc.
 *
 * THE TURN. The server has many processes, but only the one that holds the turn runs. It keeps the turn until it would
 * wait: for a socket, a semaphore, a timer or the disk. Then it parks, and passes the turn to a process that can go on.
 * If there are several, the seed chooses. Clocks, timers, process IDs and random bytes are virtual, too.
 *
 * THE PROTOCOL. When no process can go on, the last one sends a Report to the driver (server.ts), and blocks until the
 * next Command. So the server runs only while the driver waits for it, and takes no virtual time:
 *
 *     driver                                              server
 *     writes "COMMIT" to the socket of connection 7
 *     Command { 5000 us, SERVE, 7 }                  ->   the backend of 7 reads it, and parks in fdatasync
 *                                                    <-   Report { IDLE, next timer at 8000 us, [7] }
 *     Command { 8000 us, TICK }                      ->   the backend goes on, replies, and parks in epoll_wait
 *                                                    <-   Report { IDLE, next timer at 200000 us, [7] }
 *     reads the reply from the socket
 *
 * The first command is BOOT. All fields are doubles, which JavaScript reads without a conversion. Remarks for the
 * driver go to the log, between two zero bytes, which no message of PostgreSQL contains.
 *
 * THE CLIENTS. They come through a Unix socket, which the server takes for TCP. So it knows their addresses, and sets
 * options such as the keep-alive time, which the driver applies to the socket of the pod.
 *
 * THE END. After KILL, or when the driver is gone, all processes die as by SIGKILL. While another process has the turn,
 * the postmaster wakes once a second to notice that, a crash of the process, or a statement that does not end.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#ifndef __GLIBC__
#error "this machine's C library is not glibc: use a distribution such as Debian, Ubuntu or Fedora"
#endif

/* server.ts has the same numbers. */
enum { CONTROL_FD = 3, DATA_FD, LIBRARY_FD, GUARD_FD };
enum { BOOT, TICK, ACCEPT, SERVE, END_INPUT, SHUT_DOWN, KILL };
enum { IDLE, EXITED, STUCK };
enum { PROCESSES_MAX = 1024, EVERY_CONNECTION = -1, KILLED_EXIT_CODE = 137 };
#define NEVER ((int64_t)1 << 52)

/* The CPU time of a process is the same on a busy machine. The other limit is for one that waits in the kernel. */
enum { STUCK_AFTER_CPU_SECONDS = 10, STUCK_AFTER_SECONDS = 120 };

typedef struct {
  double monotonic_us, wall_us, type;
  double argument;      /* The seed for BOOT, and the connection for ACCEPT, SERVE and END_INPUT. */
  double slower_us;     /* What a slow disk adds to a flush. */
  double local, remote; /* The ends of the connection for ACCEPT, each as IPv4 address * 65536 + port. */
} Command;

typedef struct {
  double type;
  double value;                          /* The time of the next timer for IDLE, and the exit code for EXITED. */
  double connections[PROCESSES_MAX + 1]; /* Those that may have new output. The report ends after the last one. */
} Report;

typedef struct {
  pid_t pid; /* The one that PostgreSQL sees, or 0 for a free slot. */
  pid_t real_pid;
  int connection; /* 0 unless it is the backend of a client. */
  int has_turn;   /* A futex. */
  bool is_ready, has_run, is_ending, has_input_ended;
  bool has_rested;           /* Since the postmaster last looked at it. */
  time_t rested_cpu_seconds; /* Its CPU time when the postmaster last saw that. */
  int64_t wake_us;
  sem_t *awaited;
} Process;

/* Shared by all processes. The turn is its lock. */
static struct {
  int64_t now_us, wall_offset_us, slower_us;
  uint64_t random, commands;
  int slots_used, last_pid;
  Command last_accept;
  bool is_idle, is_killed, has_lost_process;
  Process *holder, processes[PROCESSES_MAX];
} *server;

static Process *self;
static int64_t alarm_us = NEVER, boot_us;
/* The connection that the postmaster has accepted last, which its backend inherits. */
static Command accepted;
static int accepted_fd;

/* Variables and functions of PostgreSQL. */
extern const char *debug_query_string __attribute__((weak));
extern uint32_t *my_wait_event_info __attribute__((weak));
extern uintptr_t pg_blocking_pids(void *call) __attribute__((weak));
extern uintptr_t DirectFunctionCall1Coll(uintptr_t (*function)(void *), unsigned collation, uintptr_t argument)
    __attribute__((weak));
extern void pfree(void *memory) __attribute__((weak));

#define POSTMASTER (server->processes)
#define EACH_PROCESS(p) \
  for (Process *p = server->processes; p < server->processes + server->slots_used; p++) \
    if (p->pid != 0)
/* The function of the C library that one of ours hides. */
#define REAL(name) \
  ({ \
    static __typeof__(name) *real; \
    real ? real : (real = dlsym(RTLD_NEXT, #name)); \
  })
#define UNUSED __attribute__((unused))

/* SplitMix64. */
static uint64_t draw(void) {
  uint64_t bits = server->random += 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

/* Writes "TYPE CONNECTION STATEMENT". */
static void remark(const char *type) {
  const char *statement = &debug_query_string && debug_query_string ? debug_query_string : "";
  dprintf(STDERR_FILENO, "%c%s %d %.2000s%c", 0, type, self->connection, statement, 0);
}

/* ---- The driver ---- */

static void send_report(const Report *report, int connections) {
  send(CONTROL_FD, report, offsetof(Report, connections) + connections * sizeof(double), MSG_NOSIGNAL);
}

static void obey_command(void) {
  Command command;
  if (recv(CONTROL_FD, &command, sizeof command, MSG_WAITALL) != sizeof command) command = (Command){.type = KILL};
  server->commands++;
  server->is_idle = false;
  if (command.monotonic_us > server->now_us) server->now_us = command.monotonic_us;
  server->wall_offset_us = command.wall_us - command.monotonic_us;
  server->slower_us = command.slower_us;
  switch ((int)command.type) {
    case BOOT:
      server->random = command.argument;
      break;
    case ACCEPT:
      server->last_accept = command;
      POSTMASTER->is_ready = true;
      break;
    case SERVE:
    case END_INPUT:
      EACH_PROCESS(p) if (p->connection == command.argument) {
        p->is_ready = true;
        p->has_input_ended |= command.type == END_INPUT;
      }
      break;
    case SHUT_DOWN:
      REAL(kill)(POSTMASTER->real_pid, SIGINT);
      POSTMASTER->is_ready = true;
      break;
    case KILL:
      server->is_killed = true;
      break;
  }
}

static void report_idle(void) {
  Report report;
  int count = 0;
  report.type = IDLE;
  report.value = NEVER;
  EACH_PROCESS(p) {
    if (p->wake_us < report.value) report.value = p->wake_us;
    if (p->has_run && p->connection != 0) report.connections[count++] = p->connection;
    p->has_run = false;
  }
  if (server->has_lost_process) report.connections[count++] = EVERY_CONNECTION;
  server->has_lost_process = false;
  server->is_idle = true;
  send_report(&report, count);
}

/* ---- The postmaster's watch ---- */

static _Noreturn void kill_server(void) {
  EACH_PROCESS(p) if (p != self && p->real_pid > 0) REAL(kill)(p->real_pid, SIGKILL);
  while (REAL(waitpid)(-1, NULL, 0) > 0) {}
  REAL(_exit)(KILLED_EXIT_CODE);
  __builtin_unreachable();
}

static bool has_exited(const Process *process) {
  siginfo_t info = {0};
  return waitid(P_PID, process->real_pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0;
}

static time_t cpu_seconds_of(const Process *process) {
  clockid_t clock;
  struct timespec used = {0};
  if (clock_getcpuclockid(process->real_pid, &clock) == 0) REAL(clock_gettime)(clock, &used);
  return used.tv_sec;
}

static void sleep_really(long ms) { REAL(nanosleep)(&(struct timespec){.tv_nsec = ms * 1000000}, NULL); }

/* The handler of SIGSYS, which is never blocked. */
static void name_statement_and_exit(UNUSED int signal_number) {
  remark("stuck");
  REAL(_exit)(KILLED_EXIT_CODE);
}

static _Noreturn void give_up_on(const Process *holder) {
  REAL(kill)(holder->real_pid, SIGSYS);
  for (int tries = 0; tries < 500 && !has_exited(holder); tries++) sleep_really(10);
  send_report(&(Report){.type = STUCK}, 0);
  kill_server();
}

/* Is called once a second. Returns true if the holder has crashed, and so passes the turn to nobody. */
static bool watch_holder(void) {
  static uint64_t watched_command;
  static time_t seconds;
  Process *holder = server->holder;
  if (poll(&(struct pollfd){.fd = CONTROL_FD, .events = POLLRDHUP}, 1, 0) > 0) kill_server();
  if (holder == self) return false;
  if (has_exited(holder) && server->holder == holder) return holder->is_ending = true;
  seconds = server->is_idle || watched_command != server->commands ? 0 : seconds + 1;
  watched_command = server->commands;
  time_t cpu_seconds = cpu_seconds_of(holder);
  if (__atomic_exchange_n(&holder->has_rested, false, __ATOMIC_SEQ_CST)) holder->rested_cpu_seconds = cpu_seconds;
  if (seconds >= STUCK_AFTER_SECONDS || cpu_seconds - holder->rested_cpu_seconds >= STUCK_AFTER_CPU_SECONDS)
    give_up_on(holder);
  return false;
}

/* A process gives up its turn shortly before it is gone, and nobody may see that in between. */
static void await_ending_processes(void) {
  EACH_PROCESS(p) if (p->is_ending) {
    waitid(P_PID, p->real_pid, &(siginfo_t){0}, WEXITED | WNOWAIT);
    p->is_ending = p->is_ready = false;
    p->wake_us = NEVER;
    server->has_lost_process = true;
  }
}

/* ---- The turn ---- */

static Process *choose_next(void) {
  for (;;) {
    Process *ready[PROCESSES_MAX];
    int count = 0;
    EACH_PROCESS(p) {
      if (p->is_ending || server->is_killed) return POSTMASTER;
      if (p->is_ready || p->wake_us <= server->now_us) ready[count++] = p;
    }
    if (count > 0) return ready[count == 1 ? 0 : draw() % count];
    report_idle();
    obey_command();
  }
}

static void give_turn(Process *next) {
  server->holder = next;
  __atomic_store_n(&next->has_turn, 1, __ATOMIC_SEQ_CST);
  if (next != self) syscall(SYS_futex, &next->has_turn, FUTEX_WAKE, 1);
}

static void await_turn(void) {
  static struct timespec next_watch;
  const struct timespec *deadline = self == POSTMASTER ? &next_watch : NULL;
  while (!__atomic_exchange_n(&self->has_turn, 0, __ATOMIC_SEQ_CST)) {
    long result = syscall(SYS_futex, &self->has_turn, FUTEX_WAIT_BITSET, 0, deadline, NULL, FUTEX_BITSET_MATCH_ANY);
    if (result == 0 || errno != ETIMEDOUT) continue;
    REAL(clock_gettime)(CLOCK_MONOTONIC, &next_watch);
    next_watch.tv_sec++;
    if (watch_holder()) give_turn(self);
  }
  self->is_ready = false;
  self->has_run = true;
  self->wake_us = NEVER;
  if (self->has_input_ended) shutdown(accepted_fd, SHUT_RD);
  if (self != POSTMASTER) return;
  if (server->is_killed) kill_server();
  await_ending_processes();
}

/* Lets the others run. Signals wait for the next turn, and the result says whether a handler has run then. */
static bool park(int64_t until_us) {
  sigset_t all, before, pending;
  bool is_interrupted = false;
  sigfillset(&all);
  sigdelset(&all, SIGSYS);
  sigprocmask(SIG_SETMASK, &all, &before);
  self->wake_us = until_us < alarm_us ? until_us : alarm_us;
  give_turn(choose_next());
  await_turn();
  if (server->now_us >= alarm_us) {
    alarm_us = NEVER;
    raise(SIGALRM);
  }
  sigpending(&pending);
  for (int number = 1; number < 32; number++)
    is_interrupted |= sigismember(&pending, number) && !sigismember(&before, number);
  sigprocmask(SIG_SETMASK, &before, NULL);
  errno = EINTR;
  return is_interrupted;
}

/* Parks for anything but the disk or a semaphore: a statement that never ends can wait for those again and again. */
static bool rest(int64_t until_us) {
  uint64_t commands = server->commands;
  bool is_interrupted = park(until_us);
  if (server->commands != commands) self->has_rested = true;
  return is_interrupted;
}

/* Replaces PostgreSQL's lock files, which virtual PIDs defeat. A server that was just killed can still be dying. */
static void lock_data(void) {
  for (int tries = 0; flock(DATA_FD, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK; tries++) {
    if (tries == 300) {
      dprintf(STDERR_FILENO, "FATAL:  another server uses this data directory: give each pod a volume of its own\n");
      exit(1);
    }
    sleep_really(10);
  }
  unlinkat(DATA_FD, "postmaster.pid", 0);
  unlinkat(DATA_FD, ".s.PGSQL.5432.lock", 0);
}

/* The constructors of other libraries can call us before this one has run. */
__attribute__((constructor)) static void begin(void) {
  if (server != NULL) return;
  server = mmap(NULL, sizeof *server, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (server == MAP_FAILED) abort();
  self = server->holder = POSTMASTER;
  server->slots_used = 1;
  server->last_pid = 100;
  *self = (Process){.pid = server->last_pid, .real_pid = REAL(getpid)(), .wake_us = NEVER};
  obey_command();
  if (server->is_killed) kill_server();
  boot_us = server->now_us;
  signal(SIGSYS, name_statement_and_exit);
  lock_data();
  /* The programs of COPY are no part of the server. */
  unsetenv("LD_PRELOAD");
  for (int fd = CONTROL_FD; fd <= GUARD_FD; fd++) fcntl(fd, F_SETFD, FD_CLOEXEC);
}

void _exit(int code) {
  if (self == POSTMASTER) {
    send_report(&(Report){.type = EXITED, .value = code}, 0);
  } else {
    self->is_ending = true;
    give_turn(POSTMASTER);
  }
  REAL(_exit)(code);
  __builtin_unreachable();
}

/* PostgreSQL has cleaned up by now. The destructors of its forty libraries would only free memory, slowly. */
void exit(int code) {
  fflush(NULL);
  _exit(code);
}

/* ---- Waiting: each call is tried without blocking, and again in each later turn ---- */

static bool waits_for_lock(void) {
  enum { WAIT_CLASS_LOCK = 3 };
  return &my_wait_event_info && *my_wait_event_info >> 24 == WAIT_CLASS_LOCK;
}

/* Writes "blocked CONNECTION BLOCKER" for each blocker of a process, and of those in turn. 0 is no client's process. */
static void remark_blockers(const Process *waiter, bool *is_seen) {
  if (!pg_blocking_pids || !DirectFunctionCall1Coll || is_seen[waiter - server->processes]) return;
  is_seen[waiter - server->processes] = true;
  /* The layout of ArrayType. An empty array ends after its element type. */
  struct {
    int32_t bytes, dimensions, data_offset, element_type, length, lower_bound, pids[];
  } *array = (void *)DirectFunctionCall1Coll(pg_blocking_pids, 0, waiter->pid);
  for (int index = 0; array->dimensions == 1 && index < array->length; index++) {
    const Process *blocker = NULL;
    EACH_PROCESS(p) if (p->pid == array->pids[index]) blocker = p;
    dprintf(STDERR_FILENO, "%cblocked %d %d%c", 0, waiter->connection, blocker ? blocker->connection : 0, 0);
    if (blocker && blocker->connection != 0) remark_blockers(blocker, is_seen);
  }
  pfree(array);
}

int epoll_wait(int fd, struct epoll_event *events, int events_max, int timeout_ms) {
  int64_t until_us = timeout_ms < 0 ? NEVER : server->now_us + timeout_ms * 1000LL;
  for (bool is_first = true;; is_first = false) {
    int count = REAL(epoll_wait)(fd, events, events_max, 0);
    if (count != 0 || server->now_us >= until_us) return count;
    if (is_first && waits_for_lock()) {
      remark_blockers(self, (bool[PROCESSES_MAX]){0});
      remark("lock");
    }
    if (rest(until_us)) return -1;
  }
}

/* Until version 15, the postmaster waits with this, and all processes sleep with it. */
int select(int fds, fd_set *readable, fd_set *writable, fd_set *failed, struct timeval *timeout) {
  int64_t until_us = timeout ? server->now_us + timeout->tv_sec * 1000000LL + timeout->tv_usec : NEVER;
  fd_set wanted = readable ? *readable : (fd_set){0};
  for (;;) {
    if (readable) *readable = wanted;
    int count = readable ? REAL(select)(fds, readable, writable, failed, &(struct timeval){0}) : 0;
    if (count != 0 || server->now_us >= until_us) return count;
    if (rest(until_us)) return -1;
  }
}

int nanosleep(const struct timespec *duration, struct timespec *left) {
  int64_t until_us = server->now_us + duration->tv_sec * 1000000LL + duration->tv_nsec / 1000;
  if (left) *left = (struct timespec){0};
  while (server->now_us < until_us)
    if (rest(until_us)) return -1;
  return 0;
}

int sem_wait(sem_t *semaphore) {
  self->awaited = semaphore;
  while (sem_trywait(semaphore) != 0) park(NEVER);
  self->awaited = NULL;
  return 0;
}

int sem_post(sem_t *semaphore) {
  EACH_PROCESS(p) p->is_ready |= p->awaited == semaphore;
  return REAL(sem_post)(semaphore);
}

/* A killed process loses nothing that it has written, so there is nothing to do. */
int fsync(UNUSED int fd) { return 0; }

/* A flush of the WAL takes 1 to 5 ms, so that a kill can come between a commit and its reply. */
int fdatasync(UNUSED int fd) {
  int64_t until_us = server->now_us + 1000 + draw() % 4000 + server->slower_us;
  if (self->connection != 0) remark("sync");
  while (server->now_us < until_us) park(until_us);
  return 0;
}

/* ---- Time ---- */

/* Each reading takes 1 us, so that no two are equal, and a loop that waits for the clock ends. */
int clock_gettime(clockid_t clock, struct timespec *now) {
  begin();
  bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  int64_t us = ++server->now_us + (is_wall ? server->wall_offset_us : 0);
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

int setitimer(UNUSED __itimer_which_t which, const struct itimerval *timer, UNUSED struct itimerval *former) {
  int64_t us = timer->it_value.tv_sec * 1000000LL + timer->it_value.tv_usec;
  alarm_us = us == 0 ? NEVER : server->now_us + us;
  return 0;
}

/* Recovery and VACUUM log their CPU time. */
int getrusage(UNUSED __rusage_who_t who, struct rusage *usage) {
  memset(usage, 0, sizeof *usage);
  return 0;
}

/* ---- Processes ---- */

static int fail(int code) {
  errno = code;
  return -1;
}

pid_t getpid(void) {
  begin();
  return self->pid;
}

pid_t fork(void) {
  Process *child = server->processes;
  /* Version 19 begins by comparing the clock with the processor's counter, and the number of its readings varies. */
  if (server->slots_used == 1 && server->now_us > boot_us + 100) server->now_us = boot_us + 100;
  while (child < server->processes + server->slots_used && child->pid != 0) child++;
  if (child == server->processes + PROCESSES_MAX) return fail(EAGAIN);
  if (child == server->processes + server->slots_used) server->slots_used++;
  *child = (Process){.pid = ++server->last_pid, .connection = accepted.argument, .is_ready = true, .wake_us = NEVER};
  accepted.argument = 0;
  pid_t real_pid = REAL(fork)();
  if (real_pid < 0) {
    child->pid = 0;
    return -1;
  }
  if (real_pid > 0) {
    child->real_pid = real_pid;
    return child->pid;
  }
  self = child;
  alarm_us = NEVER;
  syscall(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != POSTMASTER->real_pid) REAL(_exit)(KILLED_EXIT_CODE);
  await_turn();
  return 0;
}

/* PostgreSQL would ask for another signal at the postmaster's death, which a parked process blocks. */
int prctl(UNUSED int option, ...) { return 0; }

/* Reaches only the processes of this server. */
int kill(pid_t pid, int signal_number) {
  EACH_PROCESS(p) if (p->pid == abs(pid)) {
    p->is_ready |= signal_number != 0 && p != self;
    p->is_ending |= signal_number == SIGKILL;
    return REAL(kill)(p->real_pid, signal_number);
  }
  return fail(ESRCH);
}

/* The postmaster only ever waits for any child. */
pid_t waitpid(UNUSED pid_t wanted, int *status, int options) {
  pid_t real_pid = REAL(waitpid)(-1, status, options);
  EACH_PROCESS(p) if (p->real_pid == real_pid) {
    pid_t pid = p->pid;
    p->pid = 0;
    return pid;
  }
  return real_pid;
}

/* Marks the segment for removal, because a killed server would leave it behind. */
void *shmat(int id, const void *address, int flags) {
  void *attached = REAL(shmat)(id, address, flags);
  if (attached != (void *)-1) REAL(shmctl)(id, IPC_RMID, NULL);
  return attached;
}

int shmctl(int id, int command, struct shmid_ds *status) {
  int result = REAL(shmctl)(id, command, status);
  return command == IPC_RMID ? 0 : result;
}

/* ---- The network ---- */

static int write_address(uint64_t end, __SOCKADDR_ARG address, socklen_t *length) {
  *address.__sockaddr_in__ =
      (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(end >> 16)}, .sin_port = htons(end & 0xffff)};
  *length = sizeof(struct sockaddr_in);
  return 0;
}

int accept(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  accepted = server->last_accept;
  write_address(accepted.remote, address, length);
  return accepted_fd = accept4(fd, NULL, NULL, 0);
}

int getsockname(UNUSED int fd, __SOCKADDR_ARG address, socklen_t *length) {
  return write_address(accepted.local, address, length);
}

/* Depending on the version, the postmaster sets the first options, or the backend. */
int setsockopt(int fd, int level, int option, const void *value, socklen_t length) {
  if (level != IPPROTO_TCP) return REAL(setsockopt)(fd, level, option, value, length);
  int connection = self == POSTMASTER ? accepted.argument : self->connection;
  dprintf(STDERR_FILENO, "%coption %d %d %d%c", 0, connection, option, *(const int *)value, 0);
  return 0;
}

/* PostgreSQL only asks before it sets an option, so these are the defaults of Linux. */
int getsockopt(int fd, int level, int option, void *value, socklen_t *length) {
  if (level != IPPROTO_TCP) return REAL(getsockopt)(fd, level, option, value, length);
  *(int *)value = option == TCP_KEEPIDLE ? 7200 : option == TCP_KEEPINTVL ? 75 : option == TCP_KEEPCNT ? 9 : 0;
  return 0;
}

/* The hosts that subscriptions and foreign servers name are not those of this machine. */
int connect(UNUSED int fd, UNUSED __CONST_SOCKADDR_ARG address, UNUSED socklen_t length) { return fail(ENETUNREACH); }

int getaddrinfo(UNUSED const char *host, UNUSED const char *port, UNUSED const struct addrinfo *hints,
                struct addrinfo **found) {
  *found = NULL;
  dprintf(STDERR_FILENO, "LOG:  this server cannot connect to others: replication and foreign servers are refused\n");
  return EAI_FAIL;
}

/* ---- Random bytes: they come from OpenSSL, and those of uuid-ossp from libuuid ---- */

int RAND_bytes(unsigned char *bytes, int count) {
  for (int index = 0; index < count; index++) bytes[index] = draw();
  return 1;
}

int RAND_status(void) { return 1; }

/* Each new process calls this, and it would set up all of OpenSSL. */
int RAND_poll(void) { return 1; }

void uuid_generate_random(unsigned char *uuid) {
  RAND_bytes(uuid, 16);
  uuid[6] = (uuid[6] & 0x0f) | 0x40;
  uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

/* Version 1 of RFC 4122: the time in steps of 100 ns since 1582, and here a random node. */
void uuid_generate_time(unsigned char *uuid) {
  uint64_t steps = (++server->now_us + server->wall_offset_us) * 10 + 0x01b21dd213814000;
  uint64_t fields = htobe64(steps << 32 | (steps >> 32 & 0xffff) << 16 | 0x1000 | steps >> 48);
  uuid_generate_random(uuid);
  memcpy(uuid, &fields, sizeof fields);
}
