/** A workspace whose package `app` is the project of an image, with programs that print what they see. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { writeFiles } from '../../../../platform/io/user-modules/projects.ts';

const print = 'const print = (...all) => console.log(JSON.stringify(all));';

/** The files of a ConfigMap. Plain Node.js finds them in a folder. */
export const settings = {
  'settings.js': "module.exports = { port: require('./port'), name: require('./name.json') };",
  'port.js': 'module.exports = 80;',
  'name.json': '"shop"',
  'plugin.mjs': "import port from './port.js'; export default port + 1;",
};

const app = {
  'package.json': JSON.stringify({
    name: 'app',
    version: '1.2.3',
    dependencies: { '@acme/tools': '1' },
    scripts: { start: 'GREETING=hello node --env-file=.env -r ./first.cjs line.cjs --port 80' },
  }),
  '.env': 'GREETING=lost\nCOLOR="deep blue"',
  'config/default.json': '{ "size": 3 }',
  'src/main.cjs': `${print} print('main', process.argv.slice(2), require('node:fs').existsSync('.env'));`,
  'first.cjs': "globalThis.order = ['first', require.main === undefined];",
  'second.mjs': "await null; (globalThis.order ??= []).push('second');",
  'line.cjs': `${print} const { values } = require('node:util').parseArgs({ strict: false });
    print(process.argv.slice(2), process.execArgv, values, globalThis.order, require.main === module);
    print(process.argv[1] === __filename, process.env.GREETING, process.env.COLOR);
    module.exports = () => print('called');`,
  'files.cjs': `${print} const fs = require('node:fs'); const path = require('node:path');
    print(fs.readFileSync('config/default.json', 'utf8'), require(path.resolve('config/default')), require('linked'));
    print(require(path.resolve('config/default')) === require('./config/default.json'));
    process.loadEnvFile(); process.chdir('config');
    print(process.env.COLOR, path.basename(process.cwd()), fs.readdirSync('.').includes('default.json'));
    try { process.chdir('default.json'); } catch ({ code }) { print(code); }`,
  'volume.cjs': `${print} const fs = require('node:fs'); const { SETTINGS, DATA } = process.env;
    print(require(SETTINGS + '/settings'));
    for (const number of [1, 2]) {
      fs.writeFileSync(DATA + '/made.js', 'module.exports = ' + number);
      print(require(DATA + '/made.js'));
      delete require.cache[require.resolve(DATA + '/made.js')];
    }
    try { require(SETTINGS + '/lost'); } catch ({ code }) { print(code); }`,
  'hooks.cjs': `${print} const Module = require('node:module'); const seen = [];
    const { require: load } = Module.prototype, { _resolveFilename: resolve } = Module;
    Module.prototype.require = function (id) { seen.push(id); return load.call(this, id); };
    Module._resolveFilename = (id, ...rest) => resolve(id.replace('@config', __dirname + '/config'), ...rest);
    require.extensions['.up'] = (own, file) => own._compile(require('fs').readFileSync(file, 'utf8').toLowerCase(), file);
    print(require('outer'), require('@config/default'), require('./loud.up'), seen, module instanceof Module);
    print(require.resolve.paths('./x').join() === __dirname, require.resolve.paths('fs'));
    require.cache[require.resolve('./first.cjs')] = { exports: 'mock', loaded: true };
    print(require('./first.cjs'), require('outer/user')() === require('./config/default.json'));`,
  'compiler.cjs': `const load = require.extensions['.js'];
    require.extensions['.js'] = (own, file) => {
      const { _compile } = own;
      if (!file.includes('node_modules')) own._compile = (text) => _compile.call(own, text.replace('OLD', 'new'), file);
      load(own, file);
    };`,
  'compiled.js': `${print} print('OLD', require.main === module, require('outer'), require('modern/named.mjs'));`,
  'loud.up': 'MODULE.EXPORTS = "QUIET"',
  'interop.cjs': `${print} const plain = require('modern/plain.mjs'), full = require('modern/full.mjs');
    print(require('modern/named.mjs'), plain.__esModule, full.__esModule, Object.keys(full).sort());`,
  'zone.cjs': `${print} const summer = new Date(Date.UTC(2024, 6, 1, 2, 30));
    print(String(summer), summer.getDate(), summer.getDay(), summer.getTimezoneOffset(), summer.toLocaleString('en-GB'));
    print(new Date(2024, 2, 10, 2, 30), new Date(2024, 10, 3, 1, 30), new Date(summer.setMonth(0)), String(new Date(NaN)));
    print(['2024-07-01', '2024-07-01T12:00', 'July 1, 2024 12:00', '2024-07-01T12:00+02:00'].map((text) => new Date(text)));
    print(Date.parse('2024-07-01 12:00'), Intl.DateTimeFormat().resolvedOptions().timeZone, summer.constructor === Date);
    process.env.TZ = 'Asia/Kolkata';
    print(summer.getHours(), summer.getMinutes());`,
  'logs.cjs': `const pino = require('pino');
    const targets = [{ target: 'pino/file', level: 'warn' }, { target: './nothing.cjs' }];
    const logger = pino({ base: null, timestamp: false }, pino.transport(process.argv[2] === 'several' ? { targets } : targets[0]));
    logger.warn('first'); setTimeout(() => { logger.error('late'); logger.error('last'); process.exit(); }, 500);`,
  'nothing.cjs': "module.exports = () => new (require('node:stream').Writable)({ write: (_, __, done) => done() });",
  'node_modules/@acme/tools/package.json': '{ "name": "@acme/tools", "bin": { "migrate": "bin/run" } }',
  'node_modules/@acme/tools/bin/run': `#!/usr/bin/env node\n${print} print(process.argv.slice(2), require.main === module);`,
  'node_modules/outer/index.js': "module.exports = [require('inner'), module.parent === require.main];",
  'node_modules/outer/user.js': "module.exports = () => require(process.cwd() + '/config/default.json');",
  'node_modules/inner/index.js': 'module.exports = 1;',
  'node_modules/modern/named.mjs': "const seven = 7; export { seven as 'module.exports' };",
  'node_modules/modern/plain.mjs': 'export const one = 1;',
  'node_modules/modern/full.mjs': 'export const one = 1; export default 2;',
};

/** Returns the folder of the project. `more` has further files for it. */
export function writeWorkspace(folder: string, more: Readonly<Record<string, string>> = {}): string {
  const project = join(folder, 'app');
  writeFiles(project, { ...app, ...more });
  writeFiles(join(folder, 'settings'), settings);
  writeFiles(join(folder, 'linked'), {
    'package.json': '{ "name": "linked" }',
    'index.js': "module.exports = require('node:fs').readFileSync(__dirname + '/schema.txt', 'utf8');",
    'schema.txt': 'schema',
  });
  mkdirSync(join(folder, 'data'));
  symlinkSync(join(folder, 'linked'), join(project, 'node_modules/linked'), 'junction');
  return project;
}
