/** Predicts which version of a real server a container runs, and where that keeps its data. */
import { posix } from 'node:path';
import { entryPointOf, majorOf, type ServerFacts, serverClients } from '../../../kubernetes/ports/server-catalog.ts';
import type { CheckedContainer, ContainerCheck } from '../../../lab/common/lab-additions.ts';
import type { DataFolder } from '../../../lab/stress/core/lost-data.ts';
import type { Variables } from '../../containers/images/node-options.ts';
import { machineVariables } from '../../containers/programs/environment.ts';
import { predictShellImage } from '../projects/container-check.ts';
import { newerVersion } from '../projects/newer-versions.ts';
import { simulatedImageOf } from '../projects/simulated-images.ts';
import { ServerError } from './errors.ts';
import { anonymousVolume, dataPathOf, formerData } from './postgres/image-options.ts';
import { findInstallation } from './postgres/installation.ts';
import { installedVersion } from './redis/installation.ts';

interface ServerStart {
  readonly argv: readonly string[];
  readonly env: Variables;
  readonly workingDirectory: string;
}

/** Each run of a search asks again, and the reply takes several processes. */
const versions = new Map<string, string>();

/** Returns nothing for a container that runs no server, even if it has the image of one for its client. */
export function checkServer(
  container: CheckedContainer,
  images: Readonly<Record<string, string>>,
): Partial<Pick<ContainerCheck, 'differences' | 'data'>> {
  const { image } = container;
  const own = simulatedImageOf(image, images);
  if (own.type !== 'shell' || own.server === null) return {};
  const { server } = own;
  const [start] = predictShellImage(own, container, container).started.flatMap(({ program, args, ...rest }) => {
    if (program.type !== 'server') return [];
    const argv = server.tools.includes(program.name) ? [program.name, ...args] : entryPointOf(server, args, rest.env);
    return [program.name, argv[0]].some((tool = '') => serverClients.includes(tool)) ? [] : { argv, ...rest };
  });
  if (start === undefined) return {};
  const named = majorOf(image);
  const remedy = `install version ${named} and ${server.choice}, or update the image`;
  try {
    const installed = named === null ? '' : versionOf(server, named);
    const differences = newerVersion({ title: server.title, image, named, installed, remedy });
    const isSentinel = start.argv.some((word) => word.endsWith('-sentinel'));
    const folder = server.name === 'postgres' ? postgresData(container, start) : redisData(container, start);
    return isSentinel ? { differences } : { differences, data: { title: server.title, ...folder } };
  } catch (error) {
    // The container reports this when it starts.
    if (error instanceof ServerError) return {};
    throw error;
  }
}

function versionOf(server: ServerFacts, major: number): string {
  const machine = machineVariables();
  const key = JSON.stringify([server.name, machine, major]);
  const version =
    versions.get(key) ??
    (server.name === 'postgres' ? findInstallation(machine, major).version : installedVersion({ server, machine }));
  versions.set(key, version);
  return version;
}

function postgresData({ image, mounts }: CheckedContainer, { env }: ServerStart): Omit<DataFolder, 'title'> {
  const exists = (path: string): boolean => mounts.some((mount) => `${mount}/`.startsWith(`${path}/`));
  const path = posix.resolve('/', dataPathOf({ image, env, files: { exists }, warn() {} }));
  const mountPath = path === anonymousVolume ? formerData : path.replace(/\/\d+\/docker$/, '');
  return { path, mountPath };
}

function redisData({ files }: CheckedContainer, { argv, workingDirectory }: ServerStart): Omit<DataFolder, 'title'> {
  const config = files[posix.resolve(workingDirectory, argv[1] ?? '')] ?? '';
  const settings = `${config}\n${argv.join(' ').replaceAll(' --', '\n')}`;
  const [, folder = '.'] = [...settings.matchAll(/^\s*dir\s+["']?([^\s"']+)/gm)].at(-1) ?? [];
  const path = posix.resolve(workingDirectory, folder);
  return { path, mountPath: path };
}
