/**
 * The subcommands of `agnhost`, Kubernetes' e2e test program, that use neither the network nor files: `pause`,
 * `nonewprivs`, `entrypoint-tester` and `logs-generator`.
 */
import { randomInt } from 'node:crypto';
import { delay } from '../delay.ts';
import { type Command, command } from './command.ts';
import { duration, int } from './flags.ts';

/** The exit code of the original program after SIGTERM. */
const terminatedCode = 2;

export const pause = command({
  summary: 'Does nothing until it is asked to end',
  flags: {},
  async run(call) {
    await call.stdout.write('Paused\n');
    await call.askedToEnd();
    return terminatedCode;
  },
});

/** Prints the effective user id. The original binary is setuid root, but a thread cannot change its user. */
export const noNewPrivileges = command({
  summary: 'Tells the user with whose rights it runs',
  flags: {},
  async run({ container, stdout }) {
    await stdout.write(`Effective uid: ${container.user.uid}\n`);
    return 0;
  },
});

/** Prints the name and the arguments of the program. */
export const entrypointTester = {
  summary: 'Prints its arguments',
  flags: {},
  operands: '[args]',
  async run({ name, args, stdout }) {
    const whole = name.endsWith('entrypoint-tester') ? [name, ...args] : [name, 'entrypoint-tester', ...args];
    await stdout.write(`[${whole.join(' ')}]\n`);
    return 0;
  },
} satisfies Command;

const methods = ['GET', 'POST', 'PUT'] as const;
const namespaces = ['kube-system', 'default', 'ns'] as const;
const letters = 'bcdfghjklmnpqrstvwxz2456789';

export const logsGenerator = command({
  summary: 'Writes lines of a log, evenly over some time',
  flags: {
    'log-lines-total': int(0, 'How many lines', 't'),
    'run-duration': duration(0, 'The time they take together', 'd'),
  },
  async run({ over }, { 'log-lines-total': total, 'run-duration': totalMs }, log) {
    if (total <= 0) throw new Error(`Invalid total number of lines: ${total}`);
    if (totalMs <= 0) throw new Error(`Invalid duration: ${totalMs}ms`);
    const startedMs = performance.now();
    for (let line = 0; line < total; line += 1) {
      log.info('logs_generator.go:76', `${line} ${lineOfLog()}`);
      const waitMs = startedMs + ((line + 1) * totalMs) / total - performance.now();
      if (waitMs > 0) await delay(waitMs, { signal: over });
    }
    return 0;
  },
});

/** Returns a line like those in the log of an API server. */
function lineOfLog(): string {
  const pod = Array.from({ length: randomInt(3, 5) }, () => letters.charAt(randomInt(letters.length))).join('');
  const namespace = namespaces[randomInt(namespaces.length)] ?? 'ns';
  return `${methods[randomInt(methods.length)] ?? 'GET'} /api/v1/namespaces/${namespace}/pods/${pod} ${randomInt(200, 600)}`;
}
