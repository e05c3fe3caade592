/**
 * Compares the version that the tag of a container image names with the version of the real server, such as PostgreSQL,
 * that is installed on the machine and runs in place of the image.
 */
import { majorOf } from '../../../kubernetes/ports/server-catalog.ts';
import type { ToolCall } from './server.ts';

/** Records the version for a failure file, and warns if the image asks for another major one. */
export function reportVersion({ server, image, output, simulation }: ToolCall, version: string): void {
  const major = majorOf(image ?? '');
  const warning =
    major === null || major === Number.parseInt(version, 10)
      ? ''
      : `the image ${image} runs this machine's ${server.title} ${version}: install version ${major}, and ${server.choice}`;
  simulation?.useVersion(version, warning);
  if (warning !== '') output('stderr', `WARNING:  ${warning}\n`);
}
