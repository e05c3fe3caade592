/** Only src/additions/node-pods/servers knows the real servers. All other code asks its catalog, or gets a `Server`. */
import { code, fileRule, matches } from './rule.ts';

/** The stand-in `threemaster/redis` is a program of our own, and the demo is a manifest like that of a user. */
const standIn =
  /^src\/(?:additions\/shell\/stand-ins\/(?:redis\/|tools|built-ins)|kubernetes\/ports\/built-in-images|additions\/containers\/programs\/images|cli\/core\/demo-command|additions\/containers\/images\/project-launch)/;

fileRule('no code outside of the folder servers names a database', {
  files: /^(?!src\/(?:additions\/node-pods\/servers\/|kubernetes\/ports\/server-catalog))(?:src|actors)\/.*\.tsx?$/,
  problems: ({ path, text }) =>
    matches(
      code(text),
      /[Pp]ostgre|POSTGRE|\bpg_|\bPG[A-Z_]{4}|\bSQL\b|[Vv]alkey|(?:\br|R)edis(?![a-z])|REDIS/g,
    ).filter((name) => !(/redis/i.test(name) && standIn.test(path))),
  bad: [
    'src/lab/new.ts',
    'const { postgres } = verdict;',
    "if (name.startsWith('SQL ')) return;",
    "import { startsRedis } from './reader.ts';",
    'const { PG_CONFIG } = process.env;',
  ],
});
