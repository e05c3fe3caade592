/** `threemaster image`: loads, saves and lists the images of a cluster's registry. */
import { resolve } from 'node:path';
import { alignedColumns } from '../../../base/aligned-columns.ts';
import { CommandError } from '../../../cli/command-error.ts';
import type { CommandContext } from '../../../cli/control.ts';
import { ControlClient } from '../../../cli/control-client.ts';
import type { ImageRequest } from '../../../cli/core/image-commands.ts';
import type { OutputFormat } from '../../../cli/core/output-format.ts';
import type { Home } from '../../../cli/home.ts';
import { printResult, type Terminal } from '../../../cli/terminal.ts';
import { registryOwner } from '../../../cluster/access.ts';
import type { PushedImage } from '../../../node/images/content.ts';
import { isProcessRunning } from '../../../platform/data-directory/process-identity.ts';
import type { OwnRegistry } from '../image-archives.ts';

const bytesPerMegabyte = 1_000_000;

/** Returns the exit code. Throws CommandError with the reason if the archive or the registry cannot be used. */
export async function manageImages(
  surroundings: CommandContext,
  name: string,
  request: ImageRequest,
  output: OutputFormat,
): Promise<number> {
  return carryOut(surroundings, name, request, output).catch((error: Error) => {
    throw new CommandError(error.message);
  });
}

async function carryOut(
  { home, terminal }: CommandContext,
  name: string,
  request: ImageRequest,
  output: OutputFormat,
): Promise<number> {
  const own = await ownRegistry(home, name, terminal);
  // Loaded only when needed, so that the other commands start faster.
  const archives = await import('../image-archives.ts');
  if (request.type === 'save') {
    const file = resolve(request.file);
    const saved = await archives.saveImage(own, request.image, file);
    printResult(terminal, output, `saved ${saved.name ?? saved.digest} to ${file}`, { ...saved, file });
    return 0;
  }
  if (request.type === 'build') {
    return build(home, own, request, (built) =>
      printResult(terminal, output, `built ${built.image}\n  ${built.imageId}`, built),
    );
  }
  if (own === null) {
    throw new CommandError(
      `cluster ${name} is not running, or has no registry: start it with \`threemaster start --name ${name} --registry\``,
    );
  }
  if (request.type === 'load') {
    const images = await archives.loadImages(own, resolve(request.file), request.as);
    printResult(terminal, output, images.map(({ image }) => `loaded ${image}`).join('\n'), { images });
    return 0;
  }
  const images = await archives.listImages(own);
  const rows = images.map(({ image, digest, sizeBytes }) => [image, digest, megabytes(sizeBytes)]);
  const text =
    images.length === 0 ? 'the registry has no images' : alignedColumns([['IMAGE', 'DIGEST', 'SIZE'], ...rows]);
  printResult(terminal, output, text, { images });
  return 0;
}

/** Returns the exit code: that of a command in the Dockerfile if it fails. Its output goes to standard error. */
async function build(
  home: Home,
  own: OwnRegistry | null,
  request: Extract<ImageRequest, { type: 'build' }>,
  done: (built: PushedImage) => void,
): Promise<number> {
  const { buildFolder, BuildCommandError } = await import('../image-archives.ts');
  try {
    done(await buildFolder(own, request, home.buildsFolder, (_stream, bytes) => process.stderr.write(bytes)));
    return 0;
  } catch (error) {
    if (!(error instanceof BuildCommandError)) throw error;
    process.stderr.write(`threemaster: ${error.message}\n`);
    return error.exitCode;
  }
}

/** Returns the registry of a running cluster. Null if it does not run or has none. */
async function ownRegistry(home: Home, name: string, terminal: Terminal): Promise<OwnRegistry | null> {
  const running = (await home.read(name))?.running ?? null;
  if (running === null || !isProcessRunning(running.process)) return null;
  const { registry = null, token } = running;
  if (registry === null) return null;
  await new ControlClient(name, running, terminal.warn).untilResponsive();
  return { registry, owner: token === undefined ? null : registryOwner({ token }) };
}

function megabytes(bytes: number): string {
  return `${(bytes / bytesPerMegabyte).toFixed(1)} MB`;
}
