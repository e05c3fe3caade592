/** The built-in shell's `nslookup`, `host` and `getent`. Their output has the format of BIND's tools and of glibc. */
import dns from 'node:dns';
import { reverseNameOf } from '../../../node/network/dns/reverse-name.ts';
import { UsageError } from '../interpreter/tool.ts';
import type { AsyncCall, AsyncTool } from './async-tool.ts';
import { type FoundNames, knowsType, type NameQuestions, questionsOf } from './name-questions.ts';

export const timedOut = ';; connection timed out; no servers could be reached\n';

/** The tool `nslookup [-type=TYPE] NAME [SERVER]`. */
export const nslookup: AsyncTool = async (call) => {
  const [name, server] = call.args.filter((arg) => !arg.startsWith('-'));
  if (name === undefined) throw new UsageError('a name is needed: it is not interactive here');
  const options = call.args.filter((arg) => arg.startsWith('-'));
  const asked = options
    .map((option) => /^-(?:type|query|querytype|q|ty)=(.+)$/i.exec(option)?.[1]?.toUpperCase())
    .at(-1);
  const reversed = reverseNameOf(name);
  const type = asked ?? (reversed === null ? 'A' : 'PTR');
  const questions = await questionsOf(call.container, await addressOfServer(server));
  if (!knowsType(type)) {
    await call.stdout.write(`unknown query type: ${type}\n`);
    return 1;
  }
  const found = await questions.find(reversed ?? name, type, reversed === null);
  if (found.type === 'missing' && found.code === 'TIMEOUT') return print(call, `${timedOut}\n`, 1);
  const head = `Server:\t\t${questions.server}\nAddress:\t${questions.server}#53\n\n`;
  if (found.type === 'found') {
    // Without a type, both IPv4 and IPv6 addresses are resolved.
    const others = asked === undefined && type === 'A' ? await recordsOf(questions, found.name, 'AAAA') : [];
    return print(call, `${head}${authorityNote(found.name)}${lookupLines(found, type, others)}\n`, 0);
  }
  const six = asked === undefined && type === 'A' ? await questions.find(name, 'AAAA', true) : found;
  if (six.type === 'found') return print(call, `${head}${authorityNote(six.name)}${lookupLines(six, 'AAAA', [])}\n`, 0);
  if (found.code === 'NODATA') return print(call, `${head}*** Can't find ${name}: No answer\n\n`, 0);
  return print(call, `${head}** server can't find ${reversed ?? name}: ${found.code}\n\n`, 1);
};

async function recordsOf(questions: NameQuestions, name: string, type: string): Promise<readonly string[]> {
  const found = await questions.find(name, type, false);
  return found.type === 'found' ? found.records : [];
}

/**
 * Returns the note for names outside of the cluster. The cluster's name server is authoritative only for the cluster.
 */
function authorityNote(name: string): string {
  return /(^|\.)(cluster\.local|arpa)$/i.test(name) ? '' : 'Non-authoritative answer:\n';
}

const relations: Readonly<Record<string, string>> = {
  CNAME: 'canonical name = ',
  MX: 'mail exchanger = ',
  NS: 'nameserver = ',
  PTR: 'name = ',
  SRV: 'service = ',
  TXT: 'text = ',
};

function lookupLines({ name, aliases, records }: FoundNames, type: string, others: readonly string[]): string {
  if (type === 'SOA') return records.map((record) => authorityLines(name, record)).join('');
  const relation = relations[type];
  if (relation !== undefined) return records.map((record) => `${name}\t${relation}${record}\n`).join('');
  const chain = aliases.map((alias, index) => `${aliases[index - 1] ?? name}\tcanonical name = ${alias}.\n`);
  const last = aliases.at(-1) ?? name;
  return [...chain, ...[...records, ...others].map((address) => `Name:\t${last}\nAddress: ${address}\n`)].join('');
}

function authorityLines(name: string, record: string): string {
  const values = record.split(' ').map((value) => value.replace(/\.$/, ''));
  const labels = ['origin', 'mail addr', 'serial', 'refresh', 'retry', 'expire', 'minimum'];
  return `${name}\n${labels.map((label, index) => `\t${label} = ${values[index]}\n`).join('')}`;
}

/** The tool `host [-t TYPE] NAME [SERVER]`. */
const host: AsyncTool = async (call) => {
  const at = call.args.indexOf('-t');
  const asked = at < 0 ? undefined : call.args[at + 1]?.toUpperCase();
  const [name = '', server] = call.args.filter((arg, index) => !arg.startsWith('-') && (at < 0 || index !== at + 1));
  const reversed = reverseNameOf(name);
  const questions = await questionsOf(call.container, await addressOfServer(server));
  const types = asked === undefined ? (reversed === null ? ['A', 'AAAA'] : ['PTR']) : [asked];
  if (!types.every(knowsType)) return print(call, `host: invalid type: ${asked}\n`, 1);
  const codes: string[] = [];
  let text = '';
  for (const type of types) {
    const found = await questions.find(reversed ?? name, type, reversed === null);
    if (found.type === 'missing') codes.push(found.code);
    else text += hostLines(found, type);
  }
  if (text !== '') return print(call, text, 0);
  const code = codes.find((each) => each !== 'NXDOMAIN') ?? 'NXDOMAIN';
  if (code === 'TIMEOUT') return print(call, timedOut, 1);
  if (code === 'NODATA') return print(call, `${name} has no ${asked ?? 'A'} record\n`, 0);
  const numbers: Readonly<Record<string, number>> = { FORMERR: 1, SERVFAIL: 2, NXDOMAIN: 3, NOTIMP: 4, REFUSED: 5 };
  return print(call, `Host ${reversed ?? name} not found: ${numbers[code]}(${code})\n`, 1);
};

const hostRelations: Readonly<Record<string, string>> = {
  A: 'has address',
  AAAA: 'has IPv6 address',
  CNAME: 'is an alias for',
  MX: 'mail is handled by',
  NS: 'name server',
  PTR: 'domain name pointer',
  SOA: 'has SOA record',
  SRV: 'has SRV record',
  TXT: 'descriptive text',
};

function hostLines({ name, aliases, records }: FoundNames, type: string): string {
  const chain = aliases.map((alias, index) => `${aliases[index - 1] ?? name} is an alias for ${alias}.\n`);
  const last = aliases.at(-1) ?? name;
  return [...chain, ...records.map((record) => `${last} ${hostRelations[type]} ${record}\n`)].join('');
}

/** The tool `getent hosts NAME...`. */
export const getent: AsyncTool = async (call) => {
  const [database, ...names] = call.args;
  if (database !== 'hosts' && database !== 'ahosts')
    throw new UsageError('only the databases hosts and ahosts are known here');
  const questions = await questionsOf(call.container);
  let code = 0;
  for (const name of names) {
    const lines = await hostEntries(questions, name);
    if (lines.length === 0) code = 2;
    await call.stdout.write(lines.map(([address, found]) => `${address.padEnd(15)} ${found}\n`).join(''));
  }
  return code;
};

/** Returns addresses, each with the fully qualified name. */
async function hostEntries(questions: NameQuestions, name: string): Promise<readonly (readonly [string, string])[]> {
  const reversed = reverseNameOf(name);
  if (reversed !== null) {
    const found = await questions.find(reversed, 'PTR', false);
    return found.type === 'found' ? [[name, (found.records[0] ?? '').replace(/\.$/, '')]] : [];
  }
  const found = await dns.promises.lookup(name, { all: true }).catch(() => []);
  const asked = found.length === 0 ? null : await questions.find(name, 'A', true);
  // Names in the hosts file are unknown to the name servers.
  const isAsked = asked?.type === 'found' && found.some(({ address }) => asked.records.includes(address));
  const whole = isAsked ? (asked.aliases.at(-1) ?? asked.name) : name;
  return found.map(({ address }) => [address, whole]);
}

/** Returns the address of a name server, which can be given as a name. */
export async function addressOfServer(server: string | undefined): Promise<string | undefined> {
  if (server === undefined) return undefined;
  const found = await dns.promises.lookup(server).catch(() => null);
  if (found === null) throw new UsageError(`couldn't get address for '${server}': not found`);
  return found.address;
}

export async function print({ stdout }: AsyncCall, text: string, code: number): Promise<number> {
  await stdout.write(text);
  return code;
}

export const nameTools: Readonly<Record<string, AsyncTool>> = { nslookup, host, getent };
