/** `threemaster push`: makes an image from a folder and pushes it to a registry. */
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { CommandError } from '../../../cli/command-error.ts';
import type { CommandContext } from '../../../cli/control.ts';
import { ControlClient } from '../../../cli/control-client.ts';
import type { PushRequest } from '../../../cli/core/invocation.ts';
import type { OutputFormat } from '../../../cli/core/output-format.ts';
import { printResult } from '../../../cli/terminal.ts';
import { registryOwner } from '../../../cluster/access.ts';
import { isProcessRunning } from '../../../platform/data-directory/process-identity.ts';

/** Pushes an image. Returns the exit code. Throws CommandError if the push fails. */
export async function pushFolder(
  { home, terminal }: CommandContext,
  name: string,
  { image: asked, directory: folder, ...content }: PushRequest,
  output: OutputFormat,
): Promise<number> {
  const directory = resolve(folder);
  const found = await stat(directory).catch(() => null);
  if (found?.isDirectory() !== true) throw new CommandError(`${directory} is not a folder`);
  const running = (await home.read(name))?.running ?? null;
  const { registry = null, token } = running !== null && isProcessRunning(running.process) ? running : {};
  if (running !== null && registry !== null) await new ControlClient(name, running, terminal.warn).untilResponsive();
  const owner = token === undefined ? null : registryOwner({ token });
  const { pushTo } = await import('../push-image.ts');
  const { image, imageId } = await pushTo(registry, asked, { ...content, directory }, owner).catch((error: Error) => {
    throw new CommandError(error.message);
  });
  printResult(terminal, output, `pushed ${image}\n  ${imageId}`, { image, imageId });
  return 0;
}
