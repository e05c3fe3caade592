/** The manual names each difference that the comparison with kube-apiserver accepts, with the same reason. */
import { listedDifferences } from '../differential/listed.ts';
import { fileRule } from './rule.ts';

const listed = listedDifferences.map(({ title, reason }) => `**${title}.** ${reason}`);

fileRule('docs/deviations.md agrees with the listed differences', {
  files: /^docs\/deviations\.md$/,
  faults({ text }) {
    const named = text.slice(text.lastIndexOf('_Different_')).replace(/\s+/g, ' ').trim().split(' - ').slice(1);
    return [...listed, ...named].filter((bullet) => !listed.includes(bullet) || !named.includes(bullet));
  },
  bad: [
    'docs/deviations.md',
    ['_Different_', ...listed.slice(1)].join('\n- '),
    ['_Different_', ...listed, '**Another one.** It is not listed.'].join('\n- '),
  ],
});
