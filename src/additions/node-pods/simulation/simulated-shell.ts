/**
 * Runs the built-in shell for a container in a simulation. It has only those of the shell's tools that cannot reach the
 * real machine.
 */
import type fs from 'node:fs';
import { posix } from 'node:path';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import { asShellPath } from '../../../platform/nodejs/project-paths.ts';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import type { networkCommands } from '../../containers/images/project-launch.ts';
import { UnsupportedError } from '../../shell/interpreter/tool.ts';
import type { AsyncTool } from '../../shell/stand-ins/async-tool.ts';
import { ContainerShell, type ShellHost } from '../../shell/stand-ins/container-shell.ts';
import { curl } from '../../shell/stand-ins/curl.ts';
import { getent, nslookup } from '../../shell/stand-ins/name-tools.ts';
import { nc } from '../../shell/stand-ins/nc.ts';
import { wget } from '../../shell/stand-ins/network-tools.ts';
import type { Container } from '../container/container.ts';
import type { ContainerPaths } from '../container/container-paths.ts';
import { Input } from '../container/container-streams.ts';
import { ShellFiles } from '../container/shell-files.ts';
import { containerObject } from '../simulated-nodejs/container-object.ts';
import type { OwnProgram } from '../simulated-nodejs/container-process.ts';

/** The datagrams of the tool would be real ones. */
const ncWithoutUdp: AsyncTool = async (call) => {
  if (call.args.some((word) => /^-[a-z]*u/.test(word)))
    throw new UnsupportedError('UDP is not simulated: use TCP', { hasRemedy: true });
  return nc(call);
};

const tools: Readonly<Record<(typeof networkCommands)[number], AsyncTool>> = {
  nc: ncWithoutUdp,
  netcat: ncWithoutUdp,
  wget,
  curl,
  nslookup,
  getent,
};

/** The `fs` of the process follows links and mounts itself. */
const paths: Pick<ContainerPaths, 'find'> = {
  find(folder, path) {
    const host = posix.resolve(folder, path);
    return { host, path: ContainerPath.of(host), isReadOnly: false, isInMemory: false };
  },
};

/** Must be called in the process. */
export function simulatedShell(
  spec: ProgramSpec,
  address: string,
  { fs: own, process: { stdout, stderr } }: Parameters<OwnProgram>[0],
  host: Omit<ShellHost, 'container' | 'files' | 'tools'>,
): ContainerShell {
  const folder = asShellPath(spec.workingDirectory);
  const members = { stdout, stderr, stdin: new Input(false, () => {}), fs: readingFiles(own, folder) };
  const container: Container = Object.create(containerObject(spec, address), Object.getOwnPropertyDescriptors(members));
  return new ContainerShell({ ...host, container, tools, files: new ShellFiles(paths, folder, own) });
}

/** Returns the part of `container.fs` that these tools use. */
function readingFiles(own: typeof fs, folder: string): object {
  return {
    at: (other: string) => readingFiles(own, other),
    readFile: async (path: string) => own.readFileSync(posix.resolve(folder, path)),
    readText: async (path: string) => own.readFileSync(posix.resolve(folder, path), 'utf8'),
  };
}
