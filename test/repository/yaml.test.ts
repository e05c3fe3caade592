/** The package `yaml` alone reads merge keys, `yes` and several documents differently from Kubernetes. */
import { fileRule, matches } from './rule.ts';

fileRule('all YAML goes through the one reader', {
  files: /^(?!src\/kubernetes\/api\/yaml\/)(actors|src)\/.*\.ts$/,
  problems: ({ text }) => matches(text, /(?:from |import\()'(?:js-)?yaml'/g),
  bad: ['src/cli/new.ts', "import { parse } from 'yaml';", "await import('yaml');"],
});
