/**
 * Decides which images can run in a simulated pod: those that the option `images` maps to code on this machine, and the
 * built-in ones with a shell or a real server such as PostgreSQL. For the latter, it also computes the command line.
 */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { ContainerProject } from '../../../kubernetes/ports/container-thread.ts';
import { entryPointOf, type ServerFacts, serverClients, servers } from '../../../kubernetes/ports/server-catalog.ts';
import { baseName } from '../../containers/images/launch.ts';
import { type Refusal, refused } from '../../containers/images/node-options.ts';
import { isTool, missingProgram } from '../../containers/images/project-launch.ts';
import { findImage } from '../../containers/programs/images.ts';
import type { ContainerCommand } from './project-place.ts';

export type SimulatedImage = { readonly type: 'mapped'; readonly url: string } | ShellImage;

/** Has the built-in shell, and perhaps a real server. */
export interface ShellImage {
  readonly type: 'shell';
  readonly dialect: ContainerProject['dialect'];
  readonly server: ServerFacts | null;
}

const entryPointName = 'docker-entrypoint.sh';

/** The message of a refusal has the remedy. */
export function simulatedImageOf(image: string, images: Readonly<Record<string, string>>): SimulatedImage | Refusal {
  const found = findImage(image, images);
  if (found.type === 'module')
    return existsSync(fileURLToPath(found.url)) ? { type: 'mapped', url: found.url } : missingImage(found.url);
  if (found.type === 'builtIn' && (found.name === 'shell' || found.server !== undefined))
    return { type: 'shell', dialect: dialectOf(image, found.server !== undefined), server: found.server ?? null };
  return refused(
    `a pod in simulation cannot use the image "${image}": ${unmappedRemedy(image, images)}, or leave out the option simulated`,
  );
}

/** An image that names no release of Debian is taken for the current one. */
function dialectOf(image: string, isServer: boolean): ShellImage['dialect'] {
  if (/alpine/.test(image) || (!isServer && !/debian|ubuntu/.test(image))) return 'busybox';
  return /bookworm|bullseye|buster|debian:1[0-2]\b|ubuntu/.test(image) ? 'dash' : 'newDash';
}

export function missingImage(url: string): Refusal {
  return refused(`no module at ${url}: correct its path in the option images`);
}

export function unmappedRemedy(image: string, images: Readonly<Record<string, string>>): string {
  const mapped = Object.keys(images).length === 0 ? '' : ` (which has ${Object.keys(images).join(', ')})`;
  const similar = servers.find(({ name }) => image.includes(name));
  const instead = similar === undefined ? '' : `use the official image "${similar.image}", `;
  return `${instead}map it to a JavaScript module or a folder with the option images${mapped}, list its container in notSimulated.containers`;
}

/** An image has the clients of all servers, and its own server. */
export function serverCommandsOf(own: ServerFacts | null): readonly string[] {
  return [...serverClients, ...(own === null ? [] : [...own.tools, entryPointName])];
}

/** Returns the command line of a container or an exec. `isServer` is true if it needs no shell. */
export function planShellImage(
  { server }: ShellImage,
  { command, args, env }: ContainerCommand,
): { readonly type: 'command'; readonly argv: readonly string[]; readonly isServer: boolean } | Refusal {
  const given = [...command, ...args];
  const isEntryPoint = command.length === 0 || baseName(given[0] ?? '') === entryPointName;
  const variables = Object.fromEntries(env.map(({ name, value }) => [name, value]));
  const argv =
    server !== null && isEntryPoint ? entryPointOf(server, given.slice(Math.min(1, command.length)), variables) : given;
  const [name = 'sh'] = argv;
  const isServer = serverCommandsOf(server).includes(baseName(name));
  if (isServer || isTool(name) || name.includes('/'))
    return { type: 'command', argv: [name, ...argv.slice(1)], isServer };
  return refused(missingProgram(name, null));
}
