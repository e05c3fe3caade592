/**
 * Connects the built-in shell, a POSIX shell written in TypeScript, to the fake container runtime, whose containers run
 * no process. The runtime uses it to predict what a container's command would do, and to serve `kubectl exec`. Each
 * node has a `ShellOfNode`, which keeps the in-memory files of its containers and volumes.
 */

import type { ExecRequest } from '../../../kubernetes/protocol/runtime.ts';
import type { FakeNode, FakeShell, NodeShell, ShellContainer } from '../../../node/containers/fake/fake-shell.ts';
import type { SessionProgram } from '../../../node/containers/fake/session-program.ts';
import { userOf } from '../../../node/containers/user.ts';
import type { Files } from '../interpreter/files.ts';
import { dryRun, isScript } from './command.ts';
import { type ContainerFiles, containerFiles } from './files.ts';
import { SimulatedShell } from './shell.ts';
import { VolumeFiles } from './volume-files.ts';

export const builtInShell: FakeShell = { dryRun, isScript, openNode: (node) => new ShellOfNode(node) };

export class ShellOfNode implements NodeShell {
  readonly #node: FakeNode;
  readonly #volumes: VolumeFiles;
  readonly #files = new Map<string, ContainerFiles>();

  constructor(node: FakeNode) {
    this.#node = node;
    this.#volumes = new VolumeFiles(node.volume);
  }

  /** Returns the files of a container. They are created at the first call. */
  files({ id, config, sandbox }: ShellContainer): Files {
    const known = this.#files.get(id) ?? containerFiles(config, sandbox, this.#volumes, this.#node.wallMs);
    this.#files.set(id, known);
    return known.files;
  }

  run(
    container: ShellContainer,
    { command, tty, stdin }: Pick<ExecRequest, 'command' | 'tty' | 'stdin'>,
  ): SessionProgram {
    const { config, sandbox } = container;
    return new SimulatedShell(
      command,
      { tty, stdin },
      {
        hostname: sandbox.hostname,
        address: sandbox.podIp ?? '127.0.0.1',
        command: [...config.command, ...config.args],
        env: config.env,
        user: userOf(config.privileges),
        files: this.files(container),
      },
    );
  }

  onVolumeChanged(podUid: string, name: string): void {
    this.#volumes.update(podUid, name, this.#node.wallMs());
  }

  onVolumesRemoved(podUid: string): void {
    this.#volumes.remove(podUid);
  }

  onContainerRemoved(id: string): void {
    this.#files.get(id)?.store.release();
    this.#files.delete(id);
  }
}
