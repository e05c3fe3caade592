import { once } from 'node:events';
import fs from 'node:fs';
import promises from 'node:fs/promises';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { codeOf } from './tools.mjs';

const at = (name) => join(process.env.FOLDER, name);
const read = (name) => fs.readFileSync(at(name), 'utf8');

function file(name, content = 'abcdef') {
  fs.mkdirSync(join(at(name), '..'), { recursive: true });
  fs.writeFileSync(at(name), content);
  return at(name);
}

export default {
  async append() {
    fs.appendFileSync(at('log'), 'a');
    await promises.appendFile(at('log'), Buffer.from('b'), { flush: true });
    await new Promise((resolve) => fs.appendFile(at('log'), '63', 'hex', resolve));
    return read('log');
  },
  positions() {
    const descriptor = fs.openSync(file('positions'), 'r+');
    const bytes = Buffer.alloc(4);
    const counts = [
      fs.writeSync(descriptor, 'X', 8),
      fs.readSync(descriptor, bytes, 1, 2),
      fs.writevSync(descriptor, [bytes]),
    ];
    return [counts, read('positions')];
  },
  truncate() {
    fs.truncateSync(file('cut'), 2);
    fs.truncateSync(at('cut'), 4);
    return read('cut');
  },
  async handle() {
    const handle = await promises.open(at('handle'), 'a+');
    const { bytesWritten } = await handle.write('one\ntwo');
    await handle.datasync();
    const { bytesRead } = await handle.read({ position: 4 });
    const lines = [(await handle.stat()).size];
    for await (const line of handle.readLines({ start: 0 })) lines.push(line);
    await handle.close();
    return [bytesWritten, bytesRead, lines, await codeOf(() => handle.sync())];
  },
  async callbacks() {
    const descriptor = await promisify(fs.open)(file('callbacks'), 'r');
    return [await promisify(fs.read)(descriptor, Buffer.alloc(2), 0, 2, 1), await promisify(fs.exists)(at('none'))];
  },
  async streams() {
    await pipeline(fs.createReadStream(file('source', 'xy'.repeat(1e5))), fs.createWriteStream(at('copy')));
    return [read('copy').length, await text(fs.createReadStream(at('copy'), { start: 1, end: 3 }))];
  },
  iterable: () => promises.writeFile(at('parts'), ['a', 'b']).then(() => read('parts')),
  rename() {
    const descriptor = fs.openSync(file('old', 'old'), 'r');
    fs.renameSync(file('new', 'new'), at('old'));
    return [read('old'), fs.readFileSync(descriptor, 'utf8'), fs.existsSync(at('new'))];
  },
  async folders() {
    file('tree/b/c');
    file('tree/a');
    const names = [];
    for await (const entry of await promises.opendir(at('tree'))) names.push(`${entry.name} ${entry.isFile()}`);
    fs.cpSync(at('tree'), at('twin'), { recursive: true });
    fs.rmSync(at('tree'), { recursive: true });
    return [names.sort(), fs.readdirSync(at('twin'), { recursive: true }).sort(), fs.existsSync(at('tree'))];
  },
  links() {
    fs.linkSync(file('target'), at('hard'));
    fs.symlinkSync('target', at('soft'));
    fs.appendFileSync(at('soft'), '!');
    return [
      read('hard'),
      fs.readlinkSync(at('soft')),
      fs.lstatSync(at('soft')).isSymbolicLink(),
      fs.realpathSync(at('soft')).slice(-6),
    ];
  },
  stats() {
    fs.utimesSync(file('stats'), 5, 7);
    fs.chmodSync(at('stats'), 0o600);
    const stats = fs.statSync(at('stats'));
    const big = fs.statSync(at('stats'), { bigint: true });
    return [
      stats instanceof fs.Stats,
      stats.isDirectory(),
      stats.size,
      stats.mode,
      stats.mtime,
      typeof big.size,
      big.isFile(),
    ];
  },
  errors: () =>
    Promise.all(
      [
        () => fs.readFileSync(at('')),
        () => fs.openSync(file('taken'), 'wx'),
        () => fs.mkdirSync(at('taken')),
        () => fs.readdirSync(at('taken')),
        () => fs.statSync(at('taken/inner')),
        () => fs.rmdirSync(join(file('full/a'), '..')),
        () => fs.renameSync(at('full'), at('full/inner')),
        () => fs.writeSync(fs.openSync(at('taken')), 'x'),
        () => fs.closeSync(9_999),
        () => fs.writeFileSync(at('taken'), {}),
        () => promises.writeFile(at('no/folder'), ''),
        () => promises.rm(at('none'), { force: true }),
      ].map(codeOf),
    ),
  message: () =>
    promises
      .readFile(at('none'))
      .catch(({ message, errno, syscall }) => [message.replace(/'.*none/, ''), errno, syscall]),
  async 'options of cp'() {
    const from = join(file('original/kept'), '..');
    const options = { recursive: true, preserveTimestamps: true };
    const isKept = (path) => basename(path) !== 'skipped';
    file('original/skipped');
    fs.utimesSync(at('original/kept'), 1_000, 1_000);
    fs.symlinkSync('kept', at('original/link'));
    fs.cpSync(from, at('verbatim'), { ...options, filter: isKept, verbatimSymlinks: true });
    await promises.cp(from, at('followed'), { ...options, filter: async (path) => isKept(path), dereference: true });
    const again = (more) => codeOf(() => promises.cp(at('original/kept'), at('followed/kept'), more));
    return [
      ['verbatim', 'followed'].map((name) => [fs.readdirSync(at(name)), fs.statSync(at(`${name}/kept`)).mtimeMs]),
      [fs.readlinkSync(at('verbatim/link')), fs.lstatSync(at('followed/link')).isFile()],
      [await again({ force: false }), await again({ force: false, errorOnExist: true }), await again({})],
      await codeOf(() => promises.cp(from, at('flat'))),
      await codeOf(() => promises.cp(from, at('original/inner'), options)),
    ];
  },
  async 'options of other calls'() {
    const { O_DIRECTORY, O_NOFOLLOW } = fs.constants;
    fs.mkdirSync(at('options'), '700');
    fs.symlinkSync('absent', at('options/link'));
    fs.lutimesSync(at('options/link'), 2, 2);
    fs.writeFileSync(at('private'), '', { mode: '600' });
    return [
      ['options', 'private'].map((name) => fs.statSync(at(name)).mode & 0o777),
      [fs.readdirSync(at('options'), 'buffer'), fs.readlinkSync(at('options/link'), 'hex')],
      String(fs.lstatSync(at('options/link'), { bigint: true }).mtimeNs),
      await codeOf(() => fs.openSync(at('options/link'), 'wx')),
      await codeOf(() => fs.openSync(at('options/link'), O_NOFOLLOW)),
      await codeOf(() => fs.openSync(at('private'), O_DIRECTORY)),
    ];
  },
  mkdtemp: async () => (await promises.mkdtemp(at('temp-'))).slice(at('').length).length,
  'own file': () => fs.readFileSync(new URL('tools.mjs', import.meta.url), 'utf8').slice(0, 20),
  async watch() {
    const changed = once(fs.watch(file('watched')), 'change');
    fs.appendFileSync(at('watched'), '!');
    return changed;
  },
  'invalid arguments throw at once'() {
    const descriptor = fs.openSync(file('checked'), 'r+');
    const unused = () => console.log('called');
    return [
      () => fs.readFile(at('checked'), 'utf9', unused),
      () => fs.stat(at('checked')),
      () => fs.rename(at('checked'), 'a\0b', unused),
      () => fs.chmodSync(at('checked'), 'rwx'),
      () => fs.closeSync('3'),
      () => fs.writeSync(descriptor, Buffer.alloc(2), 1, 2),
      () => fs.readSync(descriptor, Buffer.alloc(2), 0, 3),
      () => fs.truncateSync(at('checked'), 1.5),
      () => fs.cp(at('checked'), at('other'), { mode: -1 }, unused),
      () => fs.rmSync(at('')),
    ].map((call) => {
      try {
        return call();
      } catch ({ code }) {
        return code;
      }
    });
  },
  'close without a callback': () => fs.close(fs.openSync(file('unattended'))),
  async 'closed directory'() {
    const directory = fs.opendirSync(join(file('listed/one'), '..'));
    const names = [directory.readSync().name, await directory.read()];
    await directory.close();
    return [directory instanceof fs.Dir, names, await codeOf(() => directory.readSync())];
  },
  async glob() {
    if (fs.glob === undefined) return 'missing';
    for (const name of ['a.js', 'b.ts', '.hidden.js', 'lib/c.js', 'lib/deep/d.js', '.git/e.js'])
      file(`globbed/${name}`);
    const cwd = at('globbed');
    const find = (pattern, options) => fs.globSync(pattern, { cwd, ...options }).toSorted();
    const patterns = ['*.js', '**/*.js', '**', './lib/**', '*/', '{a.js,lib/*.{js,ts}}', '.*', '[ab].+(j|t)s', 'no/*'];
    return [
      ...patterns.map((pattern) => find(pattern)),
      find(['*.js', 'a.*', 'lib/../b.ts']),
      find(join(cwd, 'lib/*.js')).map((path) => path === join(cwd, 'lib/c.js')),
      find('**/*.js', { exclude: (path) => path.endsWith('deep') }),
      find('**/*.js', { exclude: ['lib/deep/**'] }),
      find('lib/*.js', { withFileTypes: true }).map((each) => [each.name, each.parentPath === join(cwd, 'lib')]),
      await promisify(fs.glob)('*.ts', { cwd }),
      await Array.fromAsync(promises.glob('*.ts', { cwd })),
      await codeOf(() => fs.globSync(1)),
    ];
  },
  async 'aborted write'() {
    const abort = new AbortController();
    const written = promises.writeFile(at('aborted'), Buffer.alloc(4 << 20), { signal: abort.signal });
    abort.abort();
    return codeOf(() => written);
  },
  async 'stream of a handle'() {
    const handle = await promises.open(at('streamed'), 'w');
    await once(fs.createWriteStream(null, { fd: handle }).end('text'), 'close');
    return [read('streamed'), handle.fd];
  },
  async 'watch of a missing file'() {
    const stats = await new Promise((resolve) => fs.watchFile(at('missing'), resolve));
    fs.unwatchFile(at('missing'));
    return [stats.ino, stats.isFile()];
  },
  async 'watch with names to ignore'() {
    const ignore = ['*.log', /\.tmp$/, (name) => name === 'c', 'old', 'ignoring'];
    const watcher = fs.watch(join(file('ignoring/old'), '..'), { ignore });
    for (const name of ['a.log', 'b.tmp', 'c', 'd']) file(`ignoring/${name}`);
    return once(watcher, 'change').finally(() => watcher.close());
  },
  'watch with a wrong pattern': () => codeOf(() => fs.watch(at(''), { ignore: [''] })),
  'watch of a missing file that is allowed': () => fs.watch(at('missing'), { throwIfNoEntry: false }).close(),
  'times as instants'() {
    fs.utimesSync(file('timed'), 1.5, 2.25);
    const timesOf = ({ atimeInstant, mtimeInstant }) => [atimeInstant, mtimeInstant].map(String);
    return [false, true].map((bigint) => timesOf(fs.statSync(at('timed'), { bigint })));
  },
  async 'watch of a short-lived file'() {
    const changed = once(fs.watch(join(file('brief/kept'), '..')), 'change');
    fs.unlinkSync(file('brief/gone'));
    return changed;
  },
};
