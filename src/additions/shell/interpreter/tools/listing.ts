/** The tools `ls` and `stat`. */
import { formatDate } from '../dates.ts';
import { attempt, type FileStats } from '../files.ts';
import { modeLetters } from '../modes.ts';
import { type Options, optionTable, readOptions } from '../options.ts';
import { joinPath } from '../paths.ts';
import { matchesPattern } from '../pattern.ts';
import type { Task } from '../tasks.ts';
import { eachOperand, type Tool, type ToolCall, UsageError } from '../tool.ts';
import { compareVersions } from '../versions.ts';

const listOptions =
  optionTable(`a,all A,almost-all B,ignore-backups C c color=? d,directory F,classify=? f file-type full-time G,no-group g
  group-directories-first H h,human-readable I,ignore= i,inode k L,dereference l m N,literal n,numeric-uid-gid o p indicator-style= Q,quote-name
  q R,recursive r,reverse S s,size sort= T= t time= time-style= U u v X x 1 Z,context si`);

interface Entry {
  readonly name: string;
  readonly path: string;
  readonly stats: FileStats;
}

function* ls(call: ToolCall): Task<number> {
  const options = readOptions(call.args, listOptions);
  const paths = options.operands.length === 0 ? ['.'] : options.operands;
  const files: Entry[] = [];
  const folders: string[] = [];
  const code = yield* eachOperand(call, paths, function* (path) {
    const stats = attempt(() => call.files.stat(path)) ?? call.files.lstat(path);
    if (stats.type === 'folder' && !options.has('d')) folders.push(path);
    else files.push(entryOf(call, options, path, path));
    yield* [];
  });
  yield* show(call, options, files);
  for (const [index, folder] of folders.entries()) {
    if (index > 0 || files.length > 0) yield* call.stdout.write('\n');
    yield* listFolder(call, options, folder, paths.length > 1);
  }
  // As in GNU ls, 2 means that an operand could not be read.
  return code === 0 ? 0 : 2;
}

function entryOf({ files }: ToolCall, options: Options, name: string, path: string): Entry {
  const followed = options.has('L') ? attempt(() => files.stat(path)) : undefined;
  return { name, path, stats: followed ?? files.lstat(path) };
}

function* listFolder(call: ToolCall, options: Options, folder: string, isTitled: boolean): Task<void> {
  if (isTitled || options.has('R')) yield* call.stdout.write(`${folder}:\n`);
  const hidden = options.last('a', 'A', 'f');
  const names = call.files
    .names(folder)
    .filter((name) => hidden !== undefined || !name.startsWith('.'))
    .filter((name) => !(options.has('B') && name.endsWith('~')))
    .filter((name) => !options.values('I').some((pattern) => matchesPattern(name, pattern)));
  const entries = names.map((name) => entryOf(call, options, name, `${folder.replace(/\/$/, '')}/${name}`));
  const own =
    hidden === 'a' || hidden === 'f'
      ? ['.', '..'].map((name) => entryOf(call, options, name, joinPath(folder, name)))
      : [];
  if (options.has('l', 'g', 'o', 'n', 's', 'full-time')) {
    const blocks = [...own, ...entries].reduce((sum, { stats }) => sum + blocksOf(stats), 0);
    yield* call.stdout.write(`total ${blocks}\n`);
  }
  yield* show(call, options, [...own, ...entries]);
  if (!options.has('R')) return;
  for (const { path, stats } of sorted(options, entries)) {
    if (stats.type !== 'folder') continue;
    yield* call.stdout.write('\n');
    yield* listFolder(call, options, path, true);
  }
}

const sortWords: Readonly<Record<string, string>> = { none: 'U', time: 't', size: 'S', extension: 'X', version: 'v' };

function sorted(options: Options, entries: readonly Entry[]): readonly Entry[] {
  const last = options.last('t', 'S', 'U', 'X', 'v', 'sort', 'f');
  const by = last === 'sort' ? sortWords[options.value('sort') ?? ''] : last;
  if (by === 'U' || by === 'f') return entries;
  const extension = ({ name }: Entry): string => /\.[^.]*$/.exec(name)?.[0] ?? '';
  const byText = (left: string, right: string): number => (left < right ? -1 : left > right ? 1 : 0);
  const compare = (left: Entry, right: Entry): number => {
    const byName = byText(left.name, right.name);
    if (by === 't') return right.stats.modifiedAtMs - left.stats.modifiedAtMs || byName;
    if (by === 'S') return right.stats.size - left.stats.size || byName;
    if (by === 'X') return byText(extension(left), extension(right)) || byName;
    return by === 'v' ? compareVersions(left.name, right.name) : byName;
  };
  const result = entries.toSorted(compare);
  if (options.has('r')) result.reverse();
  if (!options.has('group-directories-first')) return result;
  return [
    ...result.filter(({ stats }) => stats.type === 'folder'),
    ...result.filter(({ stats }) => stats.type !== 'folder'),
  ];
}

function* show(call: ToolCall, options: Options, entries: readonly Entry[]): Task<void> {
  const lines = sorted(options, entries).map((entry) => lineOf(call, options, entry));
  if (lines.length === 0) return;
  yield* call.stdout.write(
    options.last('m', 'l', '1') === 'm' ? `${lines.join(', ')}\n` : lines.map((line) => `${line}\n`).join(''),
  );
}

function lineOf({ files }: ToolCall, options: Options, { name, path, stats }: Entry): string {
  const shown = `${options.has('Q') ? JSON.stringify(name) : name}${endingOf(options, stats)}`;
  const prefix = `${options.has('i') ? `${inodeOf(path)} ` : ''}${options.has('s') ? `${blocksOf(stats)} ` : ''}`;
  if (!options.has('l', 'g', 'o', 'n', 'full-time')) return prefix + shown;
  const link = stats.type === 'link' ? ` -> ${files.readlink(path)}` : '';
  const user = options.has('n') ? '0       ' : 'root    ';
  const owners = `${options.has('g') ? '' : ` ${user}`}${options.has('o', 'G') ? '' : ` ${user}`}`;
  const size = (options.has('h', 'si') ? humanSize(stats.size) : String(stats.size)).padStart(9);
  const links = String(stats.links).padStart(4);
  return `${prefix}${typeLetter(stats)}${modeLetters(stats.mode)} ${links}${owners} ${size} ${dateOf(options, stats)} ${shown}${link}`;
}

function dateOf(options: Options, { modifiedAtMs }: FileStats): string {
  const style = options.has('full-time') ? 'full-iso' : (options.value('time-style') ?? 'long-iso');
  if (style.startsWith('+')) return formatDate(style.slice(1), modifiedAtMs);
  if (style === 'full-iso') return formatDate('%F %T.%N %z', modifiedAtMs);
  return formatDate(style === 'iso' ? '%m-%d %H:%M' : '%F %R', modifiedAtMs);
}

function endingOf(options: Options, { type, mode }: FileStats): string {
  if (type === 'folder') return options.has('F', 'p', 'file-type') ? '/' : '';
  if (type === 'link') return options.has('F', 'file-type') && !options.has('l') ? '@' : '';
  return options.has('F') && (mode & 0o111) !== 0 ? '*' : '';
}

export function typeLetter({ type }: FileStats): string {
  return type === 'folder' ? 'd' : type === 'link' ? 'l' : '-';
}

/** Returns the number of blocks of 1 KiB, as on a disk with blocks of 4 KiB. */
function blocksOf({ size }: FileStats): number {
  return Math.ceil(size / 4_096) * 4;
}

/** Returns an inode number. Files have none here, so it is computed from the path and does not change. */
function inodeOf(path: string): number {
  return [...path].reduce((sum, character) => (sum * 31 + (character.codePointAt(0) ?? 0)) % 1_000_003, 7) + 2;
}

/** Formats a size for `-h`, such as `1.5K`. */
function humanSize(bytes: number): string {
  let amount = bytes;
  let unit = 0;
  while (amount >= 1_024) [amount, unit] = [amount / 1_024, unit + 1];
  const shown = unit > 0 && amount < 10 ? (Math.ceil(amount * 10) / 10).toFixed(1) : String(Math.ceil(amount));
  return shown + ['', 'K', 'M', 'G', 'T'][unit];
}

const statOptions = optionTable('L,dereference c,format= printf= t,terse f,file-system');

function* stat(call: ToolCall): Task<number> {
  const options = readOptions(call.args, statOptions);
  if (options.operands.length === 0) throw new UsageError('missing operand');
  const format = options.value('c') ?? options.value('printf');
  const ending = options.last('c', 'printf') === 'printf' ? '' : '\n';
  return yield* eachOperand(call, options.operands, function* (path) {
    const stats = options.has('L') ? call.files.stat(path) : call.files.lstat(path);
    const text = format ?? (options.has('t') ? '%n %s %b %f %u %g 0 %i %h 0 0 %X %Y %Z %W %o' : wholeStat);
    const shown = text.replaceAll(
      /%([a-zA-Z%])/g,
      (found, letter: string) => statField(call, letter, path, stats) ?? found,
    );
    yield* call.stdout.write(
      ending === '' ? shown.replaceAll(String.raw`\n`, '\n').replaceAll(String.raw`\t`, '\t') : shown + ending,
    );
  });
}

const wholeStat = `  File: %N
  Size: %s\tBlocks: %b\tIO Block: %o\t%F
Device: 0,1\tInode: %i\tLinks: %h
Access: (0%a/%A)  Uid: (    0/    root)   Gid: (    0/    root)
Access: %x
Modify: %y
Change: %z
 Birth: -`;

const typeNames = { file: 'regular file', folder: 'directory', link: 'symbolic link' } as const;
const typeBits = { file: 0o100000, folder: 0o040000, link: 0o120000 } as const;

function statField({ files }: ToolCall, letter: string, path: string, stats: FileStats): string | undefined {
  const { type, size, mode, modifiedAtMs, links } = stats;
  const seconds = String(Math.floor(modifiedAtMs / 1_000));
  const moment = formatDate('%F %T.%N %z', modifiedAtMs);
  const fields: Readonly<Record<string, string>> = {
    n: path,
    N: type === 'link' ? `'${path}' -> '${files.readlink(path)}'` : `'${path}'`,
    s: String(size),
    a: mode.toString(8),
    A: typeLetter(stats) + modeLetters(mode),
    F: type === 'file' && size === 0 ? 'regular empty file' : typeNames[type],
    f: (typeBits[type] | mode).toString(16),
    U: 'root',
    G: 'root',
    u: '0',
    g: '0',
    h: String(links),
    i: String(inodeOf(files.absolute(path))),
    b: String(blocksOf(stats) * 2),
    B: '512',
    o: '4096',
    d: '1',
    m: '/',
    X: seconds,
    Y: seconds,
    Z: seconds,
    W: '0',
    w: '-',
    x: moment,
    y: moment,
    z: moment,
    '%': '%',
  };
  return fields[letter];
}

export const listingTools: Readonly<Record<string, Tool>> = { ls, stat };
