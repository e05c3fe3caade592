/** The manual has a row for each difference that the comparison with kube-apiserver accepts. */
import { listedDifferences } from '../external/differential/listed.ts';
import { fileRule, matches } from './rule.ts';

const topics = [...new Set(listedDifferences.map(({ topic }) => topic))];
const heading = '## Compared with kube-apiserver\n';

function pageWith(rows: readonly string[]): string {
  return heading + ['topic', '---', ...rows].map((row) => `| ${row} |\n`).join('');
}

fileRule('docs/reference/differences.md agrees with the listed differences', {
  files: /^docs\/reference\/differences\.md$/,
  problems({ text }) {
    const [, section = ''] = text.split(heading);
    const rows = matches(section, /^\| (.+?) +\|/gm).slice(2);
    return [...topics, ...rows].filter((topic) => !topics.includes(topic) || !rows.includes(topic));
  },
  bad: ['docs/reference/differences.md', pageWith(topics.slice(1)), pageWith([...topics, 'another one'])],
});
