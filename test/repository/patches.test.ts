/** Only src/platform/nodejs and three folders of src/additions/node-pods change Node.js or use its private names. */
import { code, fileRule, matches } from './rule.ts';

fileRule('patches are installed through patch.ts', {
  files: /^(?!src\/platform\/nodejs\/patch\.ts$)(src|actors)\/.*\.ts$/,
  problems: ({ text }) => matches(code(text), /\bsyncBuiltinESMExports\b|\bprototype(?:\.\w+|\[\w+\]) = /g),
  bad: ['src/platform/nodejs/new.ts', 'Socket.prototype.connect = connect;', 'syncBuiltinESMExports();'],
});

fileRule('patches and private names stay in the folders that change Node.js', {
  files:
    /^(?!src\/(?:platform\/nodejs|additions\/node-pods\/(?:nodejs|threads|simulated-nodejs))\/)(src|actors)\/.*\.ts$/,
  problems: ({ text }) => matches(code(text), /nodejs\/patch\.ts|\b_(?:handle|destroyed|onTimeout)\b/g),
  bad: ['src/platform/io/new.ts', "import { replace } from '../nodejs/patch.ts';", 'socket._handle.close();'],
});
