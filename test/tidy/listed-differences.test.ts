/** The manual names each difference that the comparison with kube-apiserver accepts. */
import { listedDifferences } from '../differential/listed.ts';
import { fileRule } from './rule.ts';

const listed = listedDifferences.map(({ title }) => title);
const start = 'They are about:';

fileRule('docs/deviations.md agrees with the listed differences', {
  files: /^docs\/deviations\.md$/,
  faults({ text }) {
    const [, titles = ''] = text.replace(/\s+/g, ' ').split(start);
    const named = titles.trim().replace(/\.$/, '').split('; ');
    return [...listed, ...named].filter((title) => !listed.includes(title) || !named.includes(title));
  },
  bad: ['docs/deviations.md', start + listed.slice(1).join('; '), start + [...listed, 'Another one'].join('; ')],
});
