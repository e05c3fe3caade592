/** The type of an entry in the command tables of the Redis stand-in, such as that for `GET` or `LPUSH`. */
import type { Database } from './database.ts';
import type { Reply } from './resp.ts';

/** The objects that a command can use. */
interface Context {
  readonly database: Database;
}

/** The minimum and maximum number of arguments (null: no maximum), and the function. The function can throw Failure. */
export type Command = readonly [
  argumentsMin: number,
  argumentsMax: number | null,
  run: (context: Context, args: readonly string[]) => Reply,
];
