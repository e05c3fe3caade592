/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Simulates the
 * server's processes and signals. Only its main thread can start a process.
 */
#include "lockstep.h"
#include <sys/prctl.h>
#include <sys/shm.h>
#include <sys/wait.h>

pid_t getpid(void) { return self == NULL ? 1 : self->pid; }

pid_t fork(void) {
  if (self == NULL || self != MAIN) return refuse("a fork outside of its main thread", EAGAIN);
  if (before_fork) before_fork();
  Task *child = new_task(++lockstep->last_pid, false);
  if (child == NULL) return fail(EAGAIN);
  /* The handlers of pthread_atfork run in both at once, and must not take the turn. */
  pid_t real_pid = REAL(fork)();
  if (real_pid < 0) return child->pid = 0, -1;
  if (real_pid > 0) {
    child->real_pid = child->real_tid = real_pid;
    post(FORK, child->pid, 0, NULL, 0);
    return child->pid;
  }
  self = child;
  syscall(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != MAIN->real_pid) die(KILLED_EXIT_CODE);
  await_turn();
  return 0;
}

/* A program could ask for another signal at its parent's death, which a parked process blocks. */
int prctl(UNUSED int option, ...) { return 0; }

static void leave_turn(void) {
  self->is_ending = true;
  give_turn(MAIN);
}

void _exit(int code) {
  if (self != NULL && self->pid == MAIN->pid) {
    post(EXIT, code & 0xff, 0, NULL, 0);
    flush_outbox();
    end_program(code);
  }
  if (self != NULL) leave_turn();
  die(code);
}

/* A server has cleaned up by now. The destructors of its libraries would only free memory, slowly. */
void exit(int code) {
  fflush(NULL);
  _exit(code);
}

/* Raises a real signal in the task that has the turn. */
void take_signal(int number) {
  struct sigaction action = {.sa_handler = SIG_DFL};
  sigaction(number, NULL, &action);
  bool is_harmless = number == SIGCHLD || number == SIGURG || number == SIGWINCH || number == SIGCONT;
  if (action.sa_handler != SIG_DFL || is_harmless) return (void)raise(number);
  if (self->pid == MAIN->pid) {
    /* The first process of a container ignores the request to stop unless it has a handler. */
    if (number != SIGTERM && number != SIGINT) _exit(128 + number);
    return;
  }
  sigset_t none;
  sigemptyset(&none);
  leave_turn();
  pthread_sigmask(SIG_SETMASK, &none, NULL);
  raise(number == SIGSTOP || number == SIGTSTP ? SIGKILL : number);
  die(128 + number);
}

/* Reaches only the processes of this program. */
int kill(pid_t pid, int number) {
  if (number < 0 || number >= 64) return fail(EINVAL);
  EACH_TASK(t) if (t->pid == abs(pid) && !t->is_thread) {
    if (number == 0 || t->has_ended) return 0;
    if (t->pid == self->pid) take_signal(number);
    else if (number == SIGKILL && t != MAIN) t->is_ending = syscall(SYS_kill, t->real_pid, SIGKILL) == 0;
    else t->signals |= 1ULL << number, t->is_ready = true;
    return 0;
  }
  return fail(ESRCH);
}

pid_t waitpid(pid_t wanted, int *status, int options) {
  for (;; await_task()) {
    bool has_child = false;
    EACH_TASK(t) if (self->pid == MAIN->pid && t->pid != MAIN->pid && (wanted <= 0 || wanted == t->pid)) {
      has_child = true;
      if (!t->has_ended) continue;
      pid_t pid = t->pid;
      t->pid = 0;
      syscall(SYS_wait4, t->real_pid, status, 0, NULL);
      return pid;
    }
    if (!has_child) return fail(ECHILD);
    if (options & WNOHANG) return 0;
  }
}

/* Marks the segment for removal, because a killed program would leave it behind. */
void *shmat(int id, const void *address, int flags) {
  void *attached = REAL(shmat)(id, address, flags);
  if (attached != (void *)-1) REAL(shmctl)(id, IPC_RMID, NULL);
  return attached;
}

int shmctl(int id, int command, struct shmid_ds *status) {
  int result = REAL(shmctl)(id, command, status);
  return command == IPC_RMID ? 0 : result;
}
