/** Checks that the actor runtime knows nothing of what the layers above it build with actors. */
import { fileRule, matches } from './rule.ts';

const names = 'masters?|pods?|kube\\w*|replicas?|raft|etcd';
/** A `node` is also an inode or Node.js, and `Atomics` has a `store`, so only these forms count. */
const phrases = '(?:a|the|its|each|of|all) (?:nodes?|stores?)|node (?:groups?|names?)';
const words = new RegExp(`\\b(?:${names})\\b|\\b(?:${phrases})\\b(?![.:]\\w)`, 'g');

/** Returns the words of the code and its comments, with names in camel case taken apart. */
function wordsOf(text: string): string {
  return text
    .replace(/from '[^']+'/g, '')
    .replace(/(?<=[a-z])(?=[A-Z])|_/g, ' ')
    .toLowerCase();
}

fileRule('src/runtime names neither masters, nodes, pods, the store nor Kubernetes', {
  files: /^src\/runtime\/.*\.ts$/,
  problems: ({ text }) => matches(wordsOf(text), words),
  bad: [
    'src/runtime/fabric/new.ts',
    "type Task = { type: 'finishMasters' };",
    "type Task = { type: 'lookAfterNodeGroups' };",
    'function setPodFaults() {}',
    'pod.stop();',
    'const builtIn = /^(master|node)-/;',
    '/** Restarts the store. */',
    '/** As in Kubernetes. */',
  ],
});
