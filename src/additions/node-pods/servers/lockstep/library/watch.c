/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. A watchdog, the
 * only thread that our scheduler does not control. It notices that the driver is gone, a crash, and work that does not
 * end.
 */
#include "lockstep.h"
#include <sys/wait.h>

/* The CPU time of a process is the same on a busy machine. The other limit is for one that waits in the kernel. */
enum { STUCK_AFTER_CPU_SECONDS = 10, STUCK_AFTER_SECONDS = 120, LOOKS_PER_SECOND = 4, NAMING_MS_MAX = 5000 };

static bool is_watched;

static int poll_really(struct pollfd *one, long timeout_ms) {
  return syscall(SYS_ppoll, one, one != NULL, &(struct timespec){.tv_nsec = timeout_ms * 1000000}, NULL, 0);
}

static _Noreturn void sleep_for_ever(void) {
  for (;;) poll_really(NULL, 999);
}

_Noreturn void die(int code) {
  for (;;) syscall(SYS_exit_group, code);
}

/* Only the first process can wait for the others, so it is the last to go. */
_Noreturn void end_program(int code) {
  if (!is_watched) die(code);
  if (syscall(SYS_getpid) != MAIN->real_pid) sleep_for_ever();
  EACH_TASK(t) if (t->real_pid != MAIN->real_pid) syscall(SYS_kill, t->real_pid, SIGKILL);
  while (syscall(SYS_wait4, -1, NULL, 0, NULL) > 0 || errno == EINTR) {}
  die(code);
}

/* The real standard error has only the last words of the program. The driver reads them when it is gone. */
static void say(const char *text) { syscall(SYS_write, STDERR_FILENO, text, strnlen(text, 2000)); }

static void name_work(UNUSED int signal_number) {
  if (current_work) say(current_work());
  __atomic_store_n(&lockstep->has_named_work, true, __ATOMIC_SEQ_CST);
  sleep_for_ever();
}

static _Noreturn void give_up_on(const Task *holder) {
  say("lockstep is stuck: ");
  syscall(SYS_tgkill, holder->real_pid, holder->real_tid, SIGSYS);
  for (int ms = 0; ms < NAMING_MS_MAX && !__atomic_load_n(&lockstep->has_named_work, __ATOMIC_SEQ_CST); ms += 10)
    poll_really(NULL, 10);
  end_program(KILLED_EXIT_CODE);
}

static time_t cpu_seconds_of(const Task *task) {
  clockid_t clock;
  struct timespec used = {0};
  if (clock_getcpuclockid(task->real_pid, &clock) == 0) syscall(SYS_clock_gettime, clock, &used);
  return used.tv_sec;
}

static bool has_crashed(const Task *holder) {
  siginfo_t info = {0};
  bool has_exited = waitid(P_PID, holder->real_pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0;
  return has_exited && __atomic_load_n(&lockstep->holder, __ATOMIC_SEQ_CST) == holder;
}

static void *watch(UNUSED void *nothing) {
  uint64_t idle_count = 0;
  for (int looks = 0;; looks++) {
    if (poll_really(&(struct pollfd){.fd = CONTROL_FD, .events = POLLRDHUP}, 1000 / LOOKS_PER_SECOND) > 0)
      end_program(KILLED_EXIT_CODE);
    Task *holder = lockstep->holder;
    if (lockstep->is_idle || idle_count != lockstep->idle_count) looks = 0;
    idle_count = lockstep->idle_count;
    /* A process that is killed from outside while it waits for the driver takes the driver's reply with it. */
    if (has_crashed(holder) && lockstep->is_idle) end_program(KILLED_EXIT_CODE);
    if (lockstep->is_idle) continue;
    if (has_crashed(holder)) {
      holder->is_ending = true;
      give_turn(MAIN);
      continue;
    }
    time_t cpu_seconds = cpu_seconds_of(holder);
    if (__atomic_exchange_n(&holder->has_rested, false, __ATOMIC_SEQ_CST)) holder->rested_cpu_seconds = cpu_seconds;
    if (looks >= STUCK_AFTER_SECONDS * LOOKS_PER_SECOND) give_up_on(holder);
    if (cpu_seconds - holder->rested_cpu_seconds >= STUCK_AFTER_CPU_SECONDS) give_up_on(holder);
  }
  return NULL;
}

void start_watch(void) {
  pthread_t thread;
  sigset_t all, blocked;
  signal(SIGSYS, name_work);
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &blocked);
  if (REAL(pthread_create)(&thread, NULL, watch, NULL) != 0) abort();
  pthread_sigmask(SIG_SETMASK, &blocked, NULL);
  is_watched = true;
}
