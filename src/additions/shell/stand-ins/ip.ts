/**
 * The tool `ip`. A pod has the loopback interface and one with its address. Threads cannot have interfaces of their
 * own, so all changes are refused, as for an unprivileged container.
 */
import { UnsupportedError } from '../interpreter/tool.ts';
import type { AsyncTool } from './async-tool.ts';

interface Interface {
  readonly name: string;
  readonly link: readonly [flags: string, type: string];
  readonly address: string;
}

const changes = new Set(['add', 'append', 'change', 'del', 'delete', 'flush', 'replace', 'set']);
const refusedCode = 2;

/** Returns whether a word is an abbreviation of an object, as in `ip a` and `ip addr`. */
function means(word: string, object: string): boolean {
  return word !== '' && object.startsWith(word);
}

export const ip: AsyncTool = async ({ args, container, stdout, stderr }) => {
  const [object = '', action = 'show', ...rest] = args.filter((arg) => !/^-[46o]$/.test(arg));
  const hasAddresses = means(object, 'address');
  if (!hasAddresses && !means(object, 'link') && !means(object, 'route')) {
    throw new UnsupportedError(`unsupported object '${object}': there are addr and link`);
  }
  if (changes.has(action)) {
    await stderr.write('ip: RTNETLINK answers: Operation not permitted\n');
    return refusedCode;
  }
  if (means(object, 'route')) throw new UnsupportedError('a thread has no routes of its own');
  const interfaces: readonly Interface[] = [
    { name: 'lo', link: ['LOOPBACK,UP,LOWER_UP', 'loopback'], address: '127.0.0.1/8 scope host lo' },
    { name: 'eth0', link: ['UP,LOWER_UP', 'ether'], address: `${container.address}/32 scope global eth0` },
  ];
  const wanted = rest.findLast((word) => word !== 'dev') ?? (means(action, 'show') || action === 'list' ? '' : action);
  const shown = interfaces.filter(({ name }) => wanted === '' || name === wanted);
  if (shown.length === 0) {
    await stderr.write(`ip: can't find device '${wanted}'\n`);
    return 1;
  }
  for (const each of shown) {
    const { name, link, address } = each;
    await stdout.write(`${interfaces.indexOf(each) + 1}: ${name}: <${link[0]}> mtu 65536\n    link/${link[1]}\n`);
    if (hasAddresses) await stdout.write(`    inet ${address}\n`);
  }
  return 0;
};
