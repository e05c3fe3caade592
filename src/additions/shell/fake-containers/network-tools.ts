/**
 * Placeholders for `curl`, `nslookup` and similar tools in a fake container, which runs no process and cannot open
 * connections. They print why they are not available, and what to do instead.
 */
import type { Tool } from '../interpreter/tool.ts';

const names: ReadonlySet<string> = new Set([
  'curl',
  'dig',
  'getent',
  'host',
  'nc',
  'netcat',
  'netstat',
  'nslookup',
  'wget',
]);
/** As for any other program that the image does not have. */
const notFoundCode = 127;

const explain: Tool = function* ({ name, stderr }) {
  yield* stderr.write(
    `${name}: not available, because this pod is fake and cannot open connections. ` +
      'Connect from your machine, or start the cluster with --runtime worker.\n',
  );
  return notFoundCode;
};

export function networkTool(name: string): Tool | undefined {
  return names.has(name) ? explain : undefined;
}
