/**
 * Represents a CLI command in the terminal after it has handed its cluster over to the standby process of
 * `threemaster prewarm` (hand-over.ts). It prints the output of that process, forwards signals to it, and ends as that
 * process ends, so the user sees no difference.
 */
import type { Socket } from 'node:net';
import { constants } from 'node:os';
import { endingOf } from './core/rules.ts';
import type { ToCommand } from './messages.ts';

const endSignals = ['SIGINT', 'SIGTERM'] as const;
/** These reach a cluster in the foreground, but no detached one. */
const terminalSignals = ['SIGHUP', 'SIGQUIT'] as const;

/** Stops a process until the input ends. It also ends if the suspended command is killed. */
const suspension = 'kill -STOP "$1"; read -r line; kill -CONT "$1"';

export class Relay {
  readonly #socket: Socket;
  readonly #pid: number;
  #hasPrinted = false;
  #logPath: string | null = null;
  #exitCode: number | null = null;
  /** The exit code of a command whose detached cluster no longer needs it. */
  #doneCode: number | null = null;
  #signal: NodeJS.Signals | null = null;

  constructor(socket: Socket, pid: number) {
    this.#socket = socket;
    this.#pid = pid;
    for (const signal of [...endSignals, ...terminalSignals]) process.on(signal, this.#passOn);
    process.on('SIGTSTP', this.#suspend);
  }

  take(message: ToCommand): void {
    switch (message.type) {
      case 'title':
        process.title = message.title;
        return;
      case 'output':
        this.#hasPrinted = true;
        process[message.stream].write(message.bytes, 'latin1');
        return;
      case 'detached':
        this.#logPath = message.logPath;
        return this.#leaveTerminal();
      case 'done':
        // After a signal the cluster stops again, and the command waits for that.
        if (this.#signal !== null) return;
        this.#doneCode = message.exitCode;
        // If nobody reads the output, that must not end the cluster.
        this.#forgetSignals();
        process[message.stream].write(message.bytes, 'latin1');
        return void this.#socket.destroy();
      case 'exit':
        this.#exitCode = message.exitCode;
    }
  }

  /** Is called when the connection has closed. Returns the exit code, or null if the cluster was not started. */
  end(): number | null {
    this.#forgetSignals();
    if (this.#doneCode !== null) return this.#doneCode;
    const hasPrinted = this.#hasPrinted;
    const logPath = this.#logPath;
    const exitCode = this.#exitCode;
    const signal = this.#signal;
    const ending = endingOf({ hasPrinted, logPath, exitCode, signal });
    switch (ending.type) {
      case 'startHere':
        return null;
      case 'exit':
        return ending.code;
      case 'failed':
        process.stderr.write(`threemaster: ${ending.message}\n`);
        return 1;
      default:
        if (ending.type === 'die') process.kill(process.pid, ending.signal);
        return 128 + constants.signals[ending.signal];
    }
  }

  #forgetSignals(): void {
    this.#leaveTerminal();
    for (const signal of endSignals) process.off(signal, this.#passOn);
  }

  #leaveTerminal(): void {
    for (const signal of terminalSignals) process.off(signal, this.#passOn);
    process.off('SIGTSTP', this.#suspend);
  }

  readonly #passOn = (signal: NodeJS.Signals): void => {
    this.#signal = signal;
    try {
      process.kill(this.#pid, signal);
    } catch {
      // The process has ended, and the connection closes next.
    }
  };

  /** Ctrl-Z suspends the cluster together with the command. */
  readonly #suspend = (): void => {
    const { spawn } = process.getBuiltinModule('node:child_process');
    const words = ['-c', suspension, 'sh', String(this.#pid)];
    const shell = spawn('/bin/sh', words, { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
    shell.on('error', () => {});
    process.off('SIGTSTP', this.#suspend);
    // This returns when the command continues.
    process.kill(process.pid, 'SIGTSTP');
    process.on('SIGTSTP', this.#suspend);
    shell.stdin.destroy();
  };
}
