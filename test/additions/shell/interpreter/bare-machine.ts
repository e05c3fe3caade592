/**
 * A machine for shells that need none. It has no terminal, only the shell's own tools, and its clock does not advance.
 */

import type { Tasks } from '../../../../src/additions/shell/interpreter/task-runner.ts';
import { type Machine, rootUser } from '../../../../src/additions/shell/interpreter/tool.ts';
import type { WallMs } from '../../../../src/base/brand.ts';

export function bareMachine(tasks: Tasks): Machine {
  return {
    hostname: '',
    address: '',
    command: [],
    tty: false,
    release: '',
    user: rootUser,
    tasks,
    wallMs: () => 0 as WallMs,
    random: (length) => new Uint8Array(length),
    tool: () => undefined,
    unsupported: () => {},
    onTerminate: () => {},
  };
}
