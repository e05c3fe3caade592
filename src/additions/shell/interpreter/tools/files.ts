/** The commands of the built-in shell that create, change and remove files and folders. */
import { formatDate, parseDate } from '../dates.ts';
import { attempt } from '../files.ts';
import { changedMode } from '../modes.ts';
import { type Options, optionTable, readOptions } from '../options.ts';
import { baseName, folderName, joinPath } from '../paths.ts';
import { readLine } from '../streams.ts';
import { breath, ended, type Task } from '../tasks.ts';
import { eachOperand, type Tool, type ToolCall, UsageError } from '../tool.ts';

/** Calls a function for each operand. There must be at least one. */
function forEach(call: ToolCall, paths: readonly string[], use: (path: string) => Task<void>): Task<number> {
  if (paths.length === 0) throw new UsageError('missing operand');
  return eachOperand(call, paths, use);
}

function* tell({ stdout }: ToolCall, options: Options, text: string): Task<void> {
  if (options.has('v')) yield* stdout.write(`${text}\n`);
}

const removeOptions = optionTable(
  'r,R,recursive f,force i I interactive=? d,dir v,verbose one-file-system preserve-root=? no-preserve-root',
);

function* rm(call: ToolCall): Task<number> {
  const options = readOptions(call.args, removeOptions);
  const { operands } = options;
  const force = options.last('f', 'i') === 'f';
  if (operands.length === 0 && force) return 0;
  return yield* forEach(call, operands, function* (path) {
    const { files } = call;
    if (/(^|\/)\.{1,2}\/*$/.test(path)) throw new Error(`refusing to remove '.' or '..' directory: skipping '${path}'`);
    if (options.last('f', 'i') === 'i') {
      yield* call.stderr.write(`rm: remove '${path}'? `);
      if (!/^[yY]/.test((yield* readLine(call.stdin, call.memory)) ?? '')) return;
    }
    const isEmptyFolder = options.has('d') && !options.has('r') && attempt(() => files.lstat(path))?.type === 'folder';
    if (isEmptyFolder) files.removeFolder(path);
    else files.remove(path, { recursive: options.has('r'), force });
    yield* tell(call, options, `removed '${path}'`);
  });
}

const mkdirOptions = optionTable('p,parents m,mode= v,verbose Z,context=?');

function* mkdir(call: ToolCall): Task<number> {
  const options = readOptions(call.args, mkdirOptions);
  const mode = options.value('m');
  return yield* forEach(call, options.operands, function* (path) {
    const { files } = call;
    const isNew = mode === undefined || !options.has('p') || attempt(() => files.stat(path)) === undefined;
    const made = options.has('p') && options.has('v') ? missingFolders(call, path) : [path];
    files.mkdir(path, { recursive: options.has('p') });
    if (mode !== undefined && isNew) files.chmod(path, changedMode(mode, 0o777, true));
    for (const each of made) yield* tell(call, options, `mkdir: created directory '${each}'`);
  });
}

function missingFolders(call: ToolCall, path: string): readonly string[] {
  const above = folderName(path);
  const isThere = attempt(() => call.files.stat(path)) !== undefined;
  return isThere ? [] : [...(above === path ? [] : missingFolders(call, above)), path];
}

const rmdirOptions = optionTable('p,parents v,verbose ignore-fail-on-non-empty');

function* rmdir(call: ToolCall): Task<number> {
  const options = readOptions(call.args, rmdirOptions);
  return yield* forEach(call, options.operands, function* (path) {
    for (let each = path; ; each = folderName(each)) {
      yield* tell(call, options, `rmdir: removing directory, '${each}'`);
      if (options.has('ignore-fail-on-non-empty') && call.files.names(each).length > 0) return;
      call.files.removeFolder(each);
      if (!options.has('p') || folderName(each) === '.' || folderName(each) === '/') return;
    }
  });
}

const touchOptions = optionTable('a c,no-create m d,date= r,reference= t= h,no-dereference f time=');

function* touch(call: ToolCall): Task<number> {
  const options = readOptions(call.args, touchOptions);
  const atMs = timeOf(call, options);
  return yield* forEach(call, options.operands, function* (path) {
    if (options.has('c') && attempt(() => call.files.stat(path)) === undefined) return;
    call.files.touch(path, atMs);
    yield* [];
  });
}

/** Returns the time in the options. Undefined means the current time. */
function timeOf({ files, machine }: ToolCall, options: Options): number | undefined {
  const reference = options.value('r');
  const date = options.value('d');
  const stamp = options.value('t');
  if (date !== undefined)
    return parseDate(date, reference === undefined ? machine.wallMs() : files.stat(reference).modifiedAtMs);
  if (reference !== undefined) return files.stat(reference).modifiedAtMs;
  if (stamp === undefined) return undefined;
  const now = machine.wallMs();
  const [, years, month, day, hour, minute, second = '00'] =
    /^(\d\d|\d{4})?(\d\d)(\d\d)(\d\d)(\d\d)(?:\.(\d\d))?$/.exec(stamp) ?? [];
  if (month === undefined) throw new UsageError(`invalid date format '${stamp}'`);
  const century =
    years === undefined ? undefined : years.length === 4 ? years : `${Number(years) > 68 ? 19 : 20}${years}`;
  const year = century ?? formatDate('%Y', now);
  return parseDate(`${year}-${month}-${day} ${hour}:${minute}:${second}`, now);
}

const modeOptions = optionTable(
  'R,recursive v,verbose c,changes f,silent,quiet reference= preserve-root no-preserve-root',
);
/** Modes such as `-x` and `-rw`, which are not options. */
const modeWord = /^-[rwxXstugoa,=+-]+$/;

function* chmod(call: ToolCall): Task<number> {
  const mode = call.args.find((arg) => modeWord.test(arg));
  const options = readOptions(
    call.args.filter((arg) => arg !== mode),
    modeOptions,
  );
  const reference = options.value('reference');
  const [first = '', ...others] = options.operands;
  const isNamed = mode !== undefined || reference !== undefined;
  const wanted = reference === undefined ? (mode ?? first) : call.files.stat(reference).mode.toString(8).slice(-4);
  return yield* forEach(call, isNamed ? options.operands : others, (path) => change(call, options, wanted, path));
}

function* change(call: ToolCall, options: Options, wanted: string, path: string): Task<void> {
  const { files } = call;
  const { mode, type } = files.stat(path);
  const next = changedMode(wanted, mode, type === 'folder');
  files.chmod(path, next);
  if (options.has('v') || (options.has('c') && next !== mode)) {
    yield* call.stdout.write(
      `mode of '${path}' changed from ${mode.toString(8).padStart(4, '0')} to ${next.toString(8).padStart(4, '0')}\n`,
    );
  }
  if (!options.has('R') || type !== 'folder') return;
  for (const name of files.names(path).toSorted()) {
    const inside = joinPath(path, name);
    if (files.lstat(inside).type !== 'link') yield* change(call, options, wanted, inside);
    yield breath;
  }
}

const ownerOptions = optionTable(
  'R,recursive v,verbose c,changes f,silent,quiet h,no-dereference dereference H L P from= reference= preserve-root no-preserve-root',
);

/** Checks that the files exist. Their owner does not change, because all files belong to root. */
function* chown(call: ToolCall): Task<number> {
  const options = readOptions(call.args, ownerOptions);
  const paths = options.has('reference') ? options.operands : options.operands.slice(1);
  return yield* forEach(call, paths, function* (path) {
    call.files.lstat(path);
    yield* tell(call, options, `ownership of '${path}' retained as root:root`);
  });
}

const linkOptions = optionTable(
  'f,canonicalize e,canonicalize-existing m,canonicalize-missing n,no-newline q,quiet s,silent v,verbose z,zero',
);
const realOptions = optionTable(
  'e,canonicalize-existing m,canonicalize-missing s,strip,no-symlinks L P q,quiet relative-to= relative-base= z,zero',
);

function* readlink(call: ToolCall): Task<number> {
  const options = readOptions(call.args, linkOptions);
  const ending = options.has('z') ? '\0' : options.has('n') ? '' : '\n';
  if (options.has('f', 'e', 'm')) return yield* printPaths(call, options, ending);
  return yield* forEach(call, options.operands, (path) => call.stdout.write(call.files.readlink(path) + ending));
}

function realpath(call: ToolCall): Task<number> {
  const options = readOptions(call.args, realOptions);
  return printPaths(call, options, options.has('z') ? '\0' : '\n');
}

function printPaths(call: ToolCall, options: Options, ending: string): Task<number> {
  return forEach(call, options.operands, (path) => {
    const { files } = call;
    if (options.has('e')) files.stat(path);
    const absolute = options.has('m')
      ? (attempt(() => files.absolute(path)) ?? joinPath(path.startsWith('/') ? '/' : files.folder, path))
      : files.absolute(path);
    return call.stdout.write(absolute + ending);
  });
}

const temporaryOptions = optionTable('d,directory u,dry-run q,quiet p= tmpdir=? suffix= t');
const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

function* mktemp(call: ToolCall): Task<number> {
  const { args, env, files, machine, stdout } = call;
  const options = readOptions(args, temporaryOptions);
  const [template = 'tmp.XXXXXXXXXX'] = options.operands;
  const isIn = options.has('p', 'tmpdir', 't') || options.operands.length === 0;
  const folder = options.value('p') || options.value('tmpdir') || (env['TMPDIR'] ?? '/tmp');
  if (!/X{3,}/.test(template)) throw new UsageError(`too few X's in template '${template}'`);
  const name = template.replace(/X{3,}(?!.*X{3})/, (places) =>
    [...machine.random(places.length)].map((byte) => letters.charAt(byte % letters.length)).join(''),
  );
  const path = (isIn ? joinPath(folder, name) : name) + (options.value('suffix') ?? '');
  if (!options.has('u')) {
    if (options.has('d')) files.mkdir(path, { recursive: false });
    else files.open(path, 'w').close();
    files.chmod(path, options.has('d') ? 0o700 : 0o600);
  }
  yield* stdout.write(`${path}\n`);
  return yield* ended(0);
}

const nameOptions = optionTable('a,multiple s,suffix= z,zero');

function* basename(call: ToolCall): Task<number> {
  const options = readOptions(call.args, nameOptions, true);
  const [first, ending] = options.operands;
  if (first === undefined) throw new UsageError('missing operand');
  const names = options.has('a', 's') ? options.operands : [first];
  const suffix = options.value('s') ?? (options.has('a') ? undefined : ending);
  for (const name of names)
    yield* call.stdout.write((baseName(name, suffix) || (name === '' ? '' : '/')) + (options.has('z') ? '\0' : '\n'));
  return 0;
}

function* dirname(call: ToolCall): Task<number> {
  const options = readOptions(call.args, optionTable('z,zero'));
  return yield* forEach(call, options.operands, (path) =>
    call.stdout.write(folderName(path) + (options.has('z') ? '\0' : '\n')),
  );
}

export const fileTools: Readonly<Record<string, Tool>> = {
  rm,
  mkdir,
  rmdir,
  touch,
  chmod,
  chown,
  chgrp: chown,
  readlink,
  realpath,
  mktemp,
  basename,
  dirname,
};
