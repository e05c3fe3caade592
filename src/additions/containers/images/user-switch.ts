/** Emulates `gosu` and `su-exec`, with which the entry point of a `worker` container gives up root. */
import { baseName } from '../../shell/interpreter/paths.ts';
import type { Tool } from '../../shell/interpreter/tool.ts';
import { findTool } from '../../shell/interpreter/tools/index.ts';
import { homeOf, userNamed } from './image-accounts.ts';

/**
 * Returns the two launchers. The shell keeps no owners, so its `chown` and the like are wrapped to tell the new user
 * which paths root has prepared for it.
 */
export function userSwitches(): Readonly<Record<'gosu' | 'su-exec', Tool>> {
  const prepared = new Set<string>();
  const preparing: Tool = function* (call) {
    for (const word of call.args) if (!word.startsWith('-')) prepared.add(call.files.absolute(word));
    return yield* (findTool(call.machine, baseName(call.name)) as Tool)(call);
  };
  const asUser: Tool = function* (call) {
    const { args, ownProcess, machine, stderr } = call;
    const [name = '', ...argv] = args;
    const former = ownProcess.user ?? machine.user;
    const user = former.uid === 0 && argv.length > 0 ? userNamed(former.accounts, name) : null;
    if (user === null) {
      const reason = former.uid !== 0 ? 'operation not permitted' : argv.length > 0 ? 'no such user' : 'no command';
      yield* stderr.write(`${call.name}: failed switching to "${name}": ${reason}\n`);
      return 1;
    }
    ownProcess.user = { prepared: [...prepared], ...user };
    return yield* call.run(argv, call, { HOME: homeOf(user) }, call);
  };
  const wrapped = Object.fromEntries(['chown', 'chgrp', 'chmod', 'install'].map((name) => [name, preparing]));
  return { ...wrapped, gosu: asUser, 'su-exec': asUser };
}
