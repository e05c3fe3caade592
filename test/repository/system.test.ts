/** Only src/platform/system/system.ts asks which operating system this is. All other files ask for a capability. */
import { fileRule, matches } from './rule.ts';

const requests = [
  /\bprocess(?:\.platform\b|\[['"]platform['"]\])/g,
  /\{[^{}]*\bplatform\b[^{}]*\} (?:= process\b|from 'node:process')/g,
  /\{[^{}]*\b(?:platform|type(?! \w))\b[^{}]*\} from 'node:os'/g,
  /\bos\.(?:platform|type)\(/g,
  /\bsystem\.name [!=]==|[!=]== system\.name\b/g,
];

fileRule('only one file asks which system this is', {
  files:
    /^(?!src\/platform\/system\/system\.ts$|test\/repository\/system\.test\.ts$)(actors|benchmarks|scripts|src|test)\/.*\.(ts|mjs)$/,
  problems: ({ text }) => requests.flatMap((request) => matches(text, request)),
  bad: [
    'src/platform/io/new.ts',
    "if (process.platform === 'win32') return;",
    "const name = process['platform'];",
    'const { arch, platform } = process;',
    "import { platform } from 'node:process';",
    "import { tmpdir, type } from 'node:os';",
    'const name = os.platform();',
    "const isMac = system.name === 'darwin';",
  ],
});
