/** Only actors/system/system.ts asks which operating system this is. All other files ask for a capability. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';

const root = resolve(import.meta.dirname, '../..');
const exempt = ['actors/system/system.ts', 'test/tidy/system.test.ts'];

const questions = [
  /\bprocess(?:\.platform\b|\[['"]platform['"]\])/,
  /\{[^{}]*\bplatform\b[^{}]*\} (?:= process\b|from 'node:process')/,
  /\{[^{}]*\b(?:platform|type(?! \w))\b[^{}]*\} from 'node:os'/,
  /\bos\.(?:platform|type)\(/,
  /\bsystem\.name [!=]==|[!=]== system\.name\b/,
];

function asksForSystem(text: string): boolean {
  return questions.some((question) => question.test(text));
}

test.each([
  "if (process.platform === 'win32') return;",
  "const name = process['platform'];",
  'const { arch, platform } = process;',
  "import { platform } from 'node:process';",
  "import { tmpdir, type } from 'node:os';",
  'const name = os.platform();',
  "const isMac = system.name === 'darwin';",
])('the rule refuses: %s', (text) => {
  expect(asksForSystem(text)).toBe(true);
});

test('only one file asks which system this is', () => {
  const files = ['actors', 'benchmarks', 'scripts', 'src', 'test'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.(?:ts|mjs)$/.test(file))
      .map((file) => `${folder}/${file.replaceAll('\\', '/')}`),
  );
  expect(files.filter((file) => asksForSystem(readFileSync(join(root, file), 'utf8')))).toEqual(exempt);
});
