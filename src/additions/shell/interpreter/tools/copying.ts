/** The tools `cp`, `mv`, `ln` and `install`. */
import { attempt, type FileStats } from '../files.ts';
import { changedMode } from '../modes.ts';
import { type Options, optionTable, readOptions } from '../options.ts';
import { baseName, folderName, joinPath, partsOf } from '../paths.ts';
import { breath, type Task } from '../tasks.ts';
import { eachOperand, type Tool, type ToolCall, UsageError } from '../tool.ts';

/** The options that all four tools have for existing targets and for target folders. */
const common = `f,force i,interactive t,target-directory= T,no-target-directory v,verbose b backup=? S,suffix= Z,context=?`;
const copyOptions =
  optionTable(`${common} a,archive d H l,link L,dereference n,no-clobber P,no-dereference p preserve=? no-preserve= parents
  r,R,recursive s,symbolic-link u update=? x,one-file-system reflink=? sparse= attributes-only copy-contents remove-destination strip-trailing-slashes`);
const moveOptions = optionTable(`${common} n,no-clobber u update=? strip-trailing-slashes no-copy exchange`);
const linkOptions = optionTable(`${common} s,symbolic n,no-dereference r,relative L,logical P,physical d,F,directory`);
const installOptions = optionTable(
  `${common} c C,compare d,directory D g,group= m,mode= o,owner= p,preserve-timestamps s,strip strip-program=`,
);

interface Way {
  readonly source: string;
  readonly target: string;
}

/**
 * Returns the target for each source: a path in a folder, or a new name. Throws UsageError if several sources would get
 * the same name.
 */
function waysOf({ files }: ToolCall, options: Options): readonly Way[] {
  const folder = options.value('t');
  const sources = folder === undefined ? options.operands.slice(0, -1) : options.operands;
  const target = folder ?? options.operands.at(-1);
  if (target === undefined) throw new UsageError('missing file operand');
  if (sources.length === 0) throw new UsageError(`missing destination file operand after '${target}'`);
  const isFolder = !options.has('T') && attempt(() => files.stat(target))?.type === 'folder';
  if (!isFolder && (folder !== undefined || sources.length > 1)) throw new Error(`target '${target}': Not a directory`);
  return sources.map((source) => ({
    source,
    target: isFolder ? joinPath(target, options.has('parents') ? source : baseName(source)) : target,
  }));
}

/**
 * Returns whether a source can replace an existing target. With `-i`, the target is kept, because no user can respond
 * to the request.
 */
function mayReplace({ files }: ToolCall, options: Options, { source, target }: Way): boolean {
  const present = attempt(() => files.lstat(target));
  if (present === undefined) return true;
  const update = options.last('u', 'update') === 'update' ? options.value('update') || 'older' : 'older';
  if (options.has('update') && update === 'none-fail') throw new Error(`not replacing '${target}'`);
  if (options.last('f', 'i', 'n') === 'n' || options.last('f', 'i', 'n') === 'i') return false;
  if (!options.has('u', 'update') || update === 'all') return true;
  return update === 'older' && files.stat(source).modifiedAtMs > present.modifiedAtMs;
}

/** Keeps a copy of a file that will be replaced, if the options say so. */
function backUp({ files }: ToolCall, options: Options, target: string): void {
  if (!options.has('b', 'backup') || options.value('backup') === 'none') return;
  if (attempt(() => files.lstat(target))?.type !== 'file') return;
  files.rename(target, `${target}${options.value('S') ?? '~'}`);
}

function* tell({ stdout }: ToolCall, options: Options, text: string): Task<void> {
  if (options.has('v')) yield* stdout.write(`${text}\n`);
}

function* cp(call: ToolCall): Task<number> {
  const options = readOptions(call.args, copyOptions);
  const ways = waysOf(call, options);
  return yield* eachWay(call, ways, (way) => {
    if (options.has('parents')) call.files.mkdir(folderName(way.target), { recursive: true });
    return copyOne(call, options, way, true);
  });
}

/** Copies a file, or merges a folder into an existing one. */
function* copyOne(call: ToolCall, options: Options, way: Way, isNamed: boolean): Task<void> {
  const { files } = call;
  const { source, target } = way;
  // Symbolic links are copied as links if an option says so, or if they were found in a folder and are not operands.
  const isDeep = options.has('r', 'a');
  const policy = options.last('a', 'd', 'P', 'L', 'H');
  const keepsLinks = policy === 'L' ? false : policy === 'H' ? !isNamed : policy !== undefined || isDeep;
  const stats = keepsLinks ? files.lstat(source) : files.stat(source);
  if (stats.type === 'folder') {
    if (!isDeep) throw new Error(`-r not specified; omitting directory '${source}'`);
    return yield* copyFolder(call, options, way, stats);
  }
  const isLinkReplaced = options.has('remove-destination') && attempt(() => files.lstat(target))?.type === 'link';
  if (!isLinkReplaced && isSame(call, way)) throw new Error(`'${source}' and '${target}' are the same file`);
  if (!mayReplace(call, options, way)) return;
  backUp(call, options, target);
  if (attempt(() => files.lstat(target))?.type === 'folder') {
    throw new Error(`cannot overwrite directory '${target}' with non-directory`);
  }
  if (options.has('remove-destination') || stats.type === 'link')
    files.remove(target, { recursive: false, force: true });
  if (stats.type === 'link') files.symlink(files.readlink(source), target);
  else if (options.has('s')) files.symlink(source, target);
  else files.copy(source, target);
  if (stats.type === 'file') keepTimes(call, options, target, stats);
  yield* tell(call, options, `'${source}' -> '${target}'`);
  yield breath;
}

function* copyFolder(call: ToolCall, options: Options, { source, target }: Way, stats: FileStats): Task<void> {
  const { files } = call;
  const present = attempt(() => files.stat(target));
  if (present !== undefined && present.type !== 'folder') {
    throw new Error(`cannot overwrite non-directory '${target}' with directory '${source}'`);
  }
  const path = `${files.absolute(source)}/`.replace('//', '/');
  if (`${files.absolute(folderName(target))}/`.startsWith(path)) {
    throw new Error(`cannot copy a directory, '${source}', into itself, '${target}'`);
  }
  if (present === undefined) {
    files.mkdir(target, { recursive: false });
    yield* tell(call, options, `'${source}' -> '${target}'`);
  }
  for (const name of files.names(source).toSorted()) {
    const inside = { source: joinPath(source, name), target: joinPath(target, name) };
    yield* copyOne(call, options, inside, false);
  }
  if (present === undefined) files.chmod(target, stats.mode);
  keepTimes(call, options, target, stats);
}

function keepTimes({ files }: ToolCall, options: Options, target: string, { modifiedAtMs }: FileStats): void {
  if (options.has('a', 'p', 'preserve')) files.touch(target, modifiedAtMs);
}

function isSame({ files }: ToolCall, { source, target }: Way): boolean {
  return attempt(() => files.absolute(source)) === attempt(() => files.absolute(target));
}

function* mv(call: ToolCall): Task<number> {
  const options = readOptions(call.args, moveOptions);
  return yield* eachWay(call, waysOf(call, options), function* (way) {
    const { source, target } = way;
    call.files.lstat(source);
    if (isSame(call, way)) throw new Error(`'${source}' and '${target}' are the same file`);
    if (!mayReplace(call, options, way)) return;
    backUp(call, options, target);
    call.files.rename(source, target);
    yield* tell(call, options, `renamed '${source}' -> '${target}'`);
  });
}

/** Creates links. Hard links are copies, because files here have only one name. */
function* ln(call: ToolCall): Task<number> {
  const options = readOptions(call.args, linkOptions);
  const { operands } = options;
  // With one operand, the link is in the current folder and has the same name. A link to a folder counts as a folder,
  // except with -n.
  const [only = ''] = operands;
  const isAlone = operands.length === 1 && !options.has('t');
  const last = operands.at(-1) ?? '';
  const isReplaced = options.has('T') || (options.has('n') && attempt(() => call.files.lstat(last))?.type === 'link');
  const ways = isAlone
    ? [{ source: only, target: baseName(only) }]
    : operands.length === 2 && isReplaced
      ? [{ source: only, target: last }]
      : waysOf(call, options);
  return yield* eachWay(call, ways, function* ({ source, target }) {
    const { files } = call;
    backUp(call, options, target);
    if (options.has('f')) files.remove(target, { recursive: false, force: true });
    if (options.has('s')) files.symlink(options.has('r') ? relativePath(call, source, target) : source, target);
    else if (attempt(() => files.lstat(target)) !== undefined)
      throw new Error(`failed to create hard link '${target}': File exists`);
    else files.copy(source, target);
    yield* tell(call, options, `'${target}' -> '${source}'`);
  });
}

/** Returns the path of `source` relative to a link. */
function relativePath({ files }: ToolCall, source: string, link: string): string {
  const from = partsOf(files.absolute(folderName(link)));
  const to = partsOf(joinPath(files.absolute(folderName(source)), baseName(source)));
  const shared = from.findIndex((part, index) => part !== to[index]);
  const common = shared < 0 ? from.length : shared;
  return [...from.slice(common).map(() => '..'), ...to.slice(common)].join('/') || '.';
}

function* install(call: ToolCall): Task<number> {
  const options = readOptions(call.args, installOptions);
  const { files } = call;
  const mode = changedMode(options.value('m') ?? '755', 0, false);
  if (options.has('d')) {
    return yield* eachOperand(call, options.operands, function* (path) {
      files.mkdir(path, { recursive: true });
      files.chmod(path, mode);
      yield* tell(call, options, `creating directory '${path}'`);
    });
  }
  const folder = options.value('t') ?? folderName(options.operands.at(-1) ?? '');
  if (options.has('D')) files.mkdir(folder, { recursive: true });
  return yield* eachWay(call, waysOf(call, options), function* ({ source, target }) {
    backUp(call, options, target);
    files.remove(target, { recursive: false, force: true });
    files.copy(source, target);
    files.chmod(target, mode);
    if (options.has('p')) files.touch(target, files.stat(source).modifiedAtMs);
    yield* tell(call, options, `'${source}' -> '${target}'`);
  });
}

function eachWay(call: ToolCall, ways: readonly Way[], use: (way: Way) => Task<void>): Task<number> {
  const waiting = [...ways];
  return eachOperand(
    call,
    ways.map(({ source }) => source),
    () => use(waiting.shift() as Way),
  );
}

export const copyingTools: Readonly<Record<string, Tool>> = { cp, mv, ln, install };
