/** `dig`: resolves names and prints the selected parts of the response, in the format of BIND. */
import { answerTtlSeconds } from '../../../node/network/dns/limits.ts';
import { reverseNameOf } from '../../../node/network/dns/reverse-name.ts';
import { UsageError } from '../interpreter/tool.ts';
import type { AsyncTool } from './async-tool.ts';
import { type FoundNames, knowsType, type NoNames, questionsOf } from './name-questions.ts';
import { addressOfServer, print, timedOut } from './name-tools.ts';

/** The parts of the output. `all` selects all of them. */
const parts = ['cmd', 'comments', 'question', 'answer', 'authority', 'additional', 'stats'] as const;
/** Options for the transport. They are accepted, but do not change the response of the cluster's name server. */
const ofTransport =
  /^(?:no)?(?:tcp|vc|edns|recurse|rdflag|adflag|cdflag|aaflag|dnssec|cookie|ignore|fail|besteffort|defname|ndots|multiline|ttlid|class|crypto|identify|idnin|idnout|nssearch|showsearch|keepopen|bufsize|time|timeout|tries|retry|subnet|expire|nsid|qr|rrcomments|split|ttlunits|unknownformat|zflag|domain)(?:=.*)?$/;

interface Asked {
  readonly name: string;
  readonly type: string;
  readonly server: string | undefined;
  readonly isReversed: boolean;
  readonly isShort: boolean;
  readonly isSearching: boolean;
  readonly shown: ReadonlySet<string>;
}

function read(args: readonly string[]): Asked {
  const shown = new Set<string>(parts);
  const asked = { name: '', type: '', server: undefined as string | undefined };
  let isReversed = false;
  let isShort = false;
  let isSearching = false;
  const waiting = [...args];
  for (let arg = waiting.shift(); arg !== undefined; arg = waiting.shift()) {
    if (arg.startsWith('+')) {
      const isWanted = !arg.startsWith('+no');
      const option = isWanted ? arg.slice(1) : arg.slice(3);
      const named = option === 'all' ? parts : parts.filter((part) => part === option);
      for (const part of named) shown[isWanted ? 'add' : 'delete'](part);
      if (option === 'short') isShort = isWanted;
      else if (option === 'search') isSearching = isWanted;
      else if (named.length === 0 && !ofTransport.test(option)) throw new UsageError(`Invalid option: ${arg}`);
    } else if (arg.startsWith('@')) asked.server = arg.slice(1);
    else if (arg === '-x') [asked.name, isReversed] = [waiting.shift() ?? '', true];
    else if (arg === '-t') asked.type = waiting.shift()?.toUpperCase() ?? '';
    else if (arg === '-q') asked.name = waiting.shift() ?? '';
    else if (/^-[bcpk]$/.test(arg)) waiting.shift();
    else if (knowsType(arg.toUpperCase()) && asked.type === '') asked.type = arg.toUpperCase();
    else if (!arg.startsWith('-') && !/^(in|any|ch)$/i.test(arg)) asked.name = arg;
  }
  const type = asked.type || (isReversed ? 'PTR' : asked.name === '' ? 'NS' : 'A');
  if (!knowsType(type)) throw new UsageError(`the type ${type} is not known here`);
  return { ...asked, name: asked.name || '.', type, isReversed, isShort, isSearching, shown };
}

export const dig: AsyncTool = async (call) => {
  const asked = read(call.args);
  const { type, isSearching, isShort, shown } = asked;
  const name = (asked.isReversed ? reverseNameOf(asked.name) : null) ?? asked.name;
  const requests = await questionsOf(call.container, await addressOfServer(asked.server));
  const startMs = Date.now();
  const found = await requests.find(name, type, isSearching);
  if (found.type === 'missing' && found.code === 'TIMEOUT') return print(call, timedOut, 9);
  if (isShort) {
    const lines = found.type === 'missing' ? [] : [...found.aliases.map((alias) => `${alias}.`), ...found.records];
    return print(call, lines.map((line) => `${line}\n`).join(''), 0);
  }
  const whole = `${(found.type === 'found' ? found.name : name).replace(/\.$/, '')}.`;
  const response = found.type === 'found' ? recordLines(found, whole, type) : [];
  const hasComments = shown.has('comments');
  const text = [
    shown.has('cmd') ? `\n; <<>> DiG 9.18 <<>> ${call.args.join(' ')}\n;; global options: +cmd\n` : '',
    hasComments ? headOf(found, response.length) : '',
    shown.has('question') ? section('QUESTION', hasComments, [columns([`;${whole}`, '', 'IN', type])]) : '',
    shown.has('answer') && response.length > 0 ? section('ANSWER', hasComments, response) : '',
    shown.has('stats')
      ? `;; Query time: ${Date.now() - startMs} msec\n;; SERVER: ${requests.server}#53(${requests.server})\n;; WHEN: ${new Date().toUTCString()}\n\n`
      : '',
  ];
  return print(call, text.join(''), 0);
};

function headOf(found: FoundNames | NoNames, responses: number): string {
  const status = found.type === 'found' || found.code === 'NODATA' ? 'NOERROR' : found.code;
  const id = Math.floor(Math.random() * 65_536);
  return `;; Got answer:\n;; ->>HEADER<<- opcode: QUERY, status: ${status}, id: ${id}\n;; flags: qr rd ra; QUERY: 1, ANSWER: ${responses}, AUTHORITY: 0, ADDITIONAL: 0\n\n`;
}

function section(name: string, hasComments: boolean, lines: readonly string[]): string {
  const text = lines.map((line) => `${line}\n`).join('');
  return hasComments ? `;; ${name} SECTION:\n${text}\n` : text;
}

function recordLines({ aliases, records, ttlSeconds }: FoundNames, name: string, type: string): readonly string[] {
  const ttl = String(ttlSeconds ?? answerTtlSeconds);
  const chain = aliases.map((alias, index) =>
    columns([index === 0 ? name : `${aliases[index - 1]}.`, ttl, 'IN', 'CNAME', `${alias}.`]),
  );
  const last = aliases.length === 0 ? name : `${aliases.at(-1)}.`;
  return [...chain, ...records.map((record) => columns([last, ttl, 'IN', type, record]))];
}

/**
 * Aligns fields to multiples of eight columns, beginning at column 24. A field that is too long is followed by a space.
 */
function columns(fields: readonly string[]): string {
  let line = '';
  let width = 0;
  for (const [index, field] of fields.entries()) {
    const column = index === 0 ? 0 : 16 + index * 8;
    if (index > 0 && field !== '' && width >= column) [line, width] = [`${line} `, width + 1];
    while (width < column) [line, width] = [`${line}\t`, Math.floor(width / 8) * 8 + 8];
    line += field;
    width += field.length;
  }
  return line;
}
