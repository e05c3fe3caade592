/** The commands of agnhost that print the DNS settings of the container. A missing file counts as empty. */
import type { AsyncCall } from '../async-tool.ts';
import { type Command, command } from './command.ts';

async function textOf({ fs }: AsyncCall, path: string): Promise<string> {
  return fs.readText(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error;
  });
}

/** Returns a command that prints the values for a keyword in /etc/resolv.conf, separated by commas. */
function fromResolver(summary: string, keyword: string): Command {
  return command({
    summary,
    flags: {},
    async run(call) {
      const lines = (await textOf(call, '/etc/resolv.conf')).split('\n').map((line) => line.trim().split(/\s+/));
      const values = lines.filter(([first]) => first === keyword).map(([, ...rest]) => rest);
      // Only the last `search` line is used, but all name servers are.
      await call.stdout.write(`${(keyword === 'search' ? (values.at(-1) ?? []) : values.flat()).join(',')}\n`);
      return 0;
    },
  });
}

export const dnsSuffix = fromResolver('Prints the domains in which names are looked for', 'search');
export const dnsServerList = fromResolver('Prints the name servers', 'nameserver');

export const etcHosts = command({
  summary: 'Prints /etc/hosts',
  flags: {},
  async run(call) {
    await call.stdout.write(`${await textOf(call, '/etc/hosts')}\n`);
    return 0;
  },
});
