/**
 * A preload (`node --require`) that intercepts every call of `node:fs` that changes a file below one folder, on all
 * threads. The variable FILE_FAULTS holds its settings:
 *
 *   folder     the folder to watch
 *   output     gets the list of operations, and the images of the folder
 *   isArmed    false if the program calls `armFileFaults(true)` itself
 *   full       { from, count }: this many operations that need space fail with ENOSPC, beginning with number `from`
 *
 * Without `full`, it saves an image of the folder before each operation. That is what `kill -9` would leave at that
 * moment, so one run yields the outcome of every kill.
 */
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');
const { join, sep } = require('node:path');
const { getEnvironmentData, isMainThread, setEnvironmentData, threadId } = require('node:worker_threads');

const { folder, output, isArmed, full } = JSON.parse(process.env.FILE_FAULTS);
const real = { ...fs };
const armedSlot = 0;
const countSlot = 1;
if (isMainThread) setEnvironmentData('fileFaults', new Int32Array(new SharedArrayBuffer(8)));
const shared = getEnvironmentData('fileFaults');
globalThis.armFileFaults = (armed) => Atomics.store(shared, armedSlot, Number(armed));
if (isMainThread) globalThis.armFileFaults(isArmed);

/** The calls that change files, with the position of the argument that names the changed one. */
const needSpace = { open: 0, mkdir: 0, write: 0, writev: 0, writeFile: 0, appendFile: 0, fsync: 0, fdatasync: 0 };
Object.assign(needSpace, { sync: 0, datasync: 0, rename: 1, link: 1, symlink: 1, copyFile: 1, cp: 1 });
const changes = { ...needSpace, rm: 0, rmdir: 0, unlink: 0, truncate: 0, ftruncate: 0, chmod: 0 };
/** The paths of open files, by descriptor. */
const paths = new Map();
/** The names of the copies in the output, by file and version. */
const copies = new Map();
let isInside = false;

/** Returns the content of a file as the name of a copy in the output. A copy is made only if the file has changed. */
function keep(name) {
  const path = join(folder, name);
  const { ino, size, mtimeNs } = real.statSync(path, { bigint: true });
  // Small files are overwritten in place, faster than their time stamps advance.
  const bytes = size < 1024 ? real.readFileSync(path) : null;
  const version = `${name} ${ino} ${size} ${bytes?.toString('hex') ?? mtimeNs}`;
  if (!copies.has(version)) {
    const copy = `content-${threadId}-${copies.size}`;
    real.writeFileSync(join(output, copy), bytes ?? real.readFileSync(path).subarray(0, Number(size)));
    copies.set(version, copy);
  }
  return copies.get(version);
}

function readTree(below = '') {
  return real.readdirSync(join(folder, below), { withFileTypes: true }).flatMap((entry) => {
    const name = below + entry.name;
    if (entry.isDirectory()) return [[name, null], ...readTree(`${name}/`)];
    // Reserves are large and meaningless, and Windows cannot read a locked file.
    return [[name, ['reserve', 'lock.held'].includes(entry.name) ? '' : keep(name)]];
  });
}

/** Other threads keep writing, so only two equal readings in a row show a state that has existed. */
function readImage() {
  for (let before = null; ;) {
    let now = null;
    try {
      now = real.existsSync(folder) ? readTree() : [];
    } catch (error) {
      if (!['ENOENT', 'EPERM'].includes(error.code)) throw error;
    }
    if (now !== null && before?.join() === now.join()) return now;
    before = now;
  }
}

/** Counts an operation. Returns the error with which it must fail, or null. */
function intercept(call, args) {
  const target = args[changes[call]];
  const path = typeof target === 'string' ? target : paths.get(target?.fd ?? target);
  const isRead = call === 'open' && [undefined, 'r'].includes(args[1]);
  if (isInside || isRead || Atomics.load(shared, armedSlot) === 0) return null;
  if (path === undefined || !(path + sep).startsWith(folder + sep)) return null;
  if (call === 'mkdir' && real.existsSync(path)) return null;
  if (full !== undefined && !(call in needSpace)) return null;
  const number = Atomics.add(shared, countSlot, 1);
  const operation = `${call} ${path.slice(folder.length + 1).replaceAll(sep, '/')}`;
  isInside = true;
  try {
    if (full === undefined) {
      const record = { operation, needsSpace: call in needSpace, image: readImage() };
      real.writeFileSync(join(output, `operation-${number}`), JSON.stringify(record));
      return null;
    }
    if (full.only !== undefined && operation !== full.only) return null;
    if (number < full.from || number >= full.from + (full.count ?? Number.POSITIVE_INFINITY)) return null;
    real.appendFileSync(join(output, 'failed'), `${operation}\n`);
    const message = `ENOSPC: no space left on device, ${call} '${path}'`;
    return Object.assign(new Error(message), { code: 'ENOSPC', syscall: call, path });
  } finally {
    isInside = false;
  }
}

function patchSync(call) {
  const original = fs[`${call}Sync`];
  fs[`${call}Sync`] = (...args) => {
    const error = intercept(call, args);
    if (error !== null) throw error;
    const result = original(...args);
    if (call === 'open') paths.set(result, args[0]);
    return result;
  };
}

function patchCallback(call) {
  const original = fs[call];
  fs[call] = Object.defineProperties((...args) => {
    const error = intercept(call, args);
    return error === null ? original(...args) : process.nextTick(args.at(-1), error);
  }, Object.getOwnPropertyDescriptors(original));
}

/** `first` are the arguments that a method of a file handle takes from its handle. */
function patchPromise(owner, call, ...first) {
  const original = owner[call];
  owner[call] = async (...args) => {
    const error = intercept(call, [...first, ...args]);
    if (error !== null) throw error;
    return original.apply(owner, args);
  };
}

/** Splits a write into halves, so that a kill or a full disk can tear it. */
function patchHandle(handle) {
  for (const call of Object.keys(changes)) if (call in handle) patchPromise(handle, call, handle);
  const write = handle.writeFile;
  handle.writeFile = async (content) => {
    const bytes = Buffer.from(content);
    await write(bytes.subarray(0, bytes.length >> 1));
    await write(bytes.subarray(bytes.length >> 1));
  };
}

for (const call of Object.keys(changes)) {
  if (`${call}Sync` in fs) patchSync(call);
  if (call in fs) patchCallback(call);
  if (call in fs.promises) patchPromise(fs.promises, call);
}
const { open, writeFile } = fs.promises;
fs.promises.open = async (path, ...rest) => {
  const handle = await open(path, ...rest);
  paths.set(handle.fd, path);
  if (String(path).startsWith(folder)) patchHandle(handle);
  return handle;
};
// A kill can come between the creation of a file and its content.
fs.promises.writeFile = async (path, content, options) => {
  if (!String(path).startsWith(folder)) return writeFile(path, content, options);
  const handle = await fs.promises.open(path, options?.flag ?? 'w', options?.mode);
  await handle.writeFile(content).finally(() => handle.close());
};
syncBuiltinESMExports();
