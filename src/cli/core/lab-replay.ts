/** The command line of `threemaster lab replay`, which replays a failed simulated run. */
import { type Command, InvalidArgumentError } from 'commander';
import { wholeNumber } from './option-flags.ts';

/** A change of the run. Messages are named by their numbers. */
type ChangeRequest =
  | { readonly lose: number }
  | { readonly late: number; readonly byMs: number }
  | { readonly first: number }
  | { readonly kill: { readonly member: string; readonly at: number } };

export interface ReplayRequest {
  readonly type: 'replay';
  readonly file: string;
  readonly changes: readonly ChangeRequest[];
  /** Lists the messages about this key or object instead of the violation. Null: the violation. */
  readonly about: string | null;
  /** Ends the trace at this moment, such as `pod/web-1 deleted`. Null: at the violation. */
  readonly until: string | null;
  /** The file for a page with the messages, or null. */
  readonly html: string | null;
  /** Whether to look for messages that would have prevented the violation. */
  readonly tries: boolean;
  /** The number of runs of the search, if the saved run does not fail any more. */
  readonly runs?: number;
}

interface Given {
  readonly lose?: readonly number[];
  readonly first?: readonly number[];
  readonly late?: readonly { readonly late: number; readonly byMs: number }[];
  readonly kill?: readonly { readonly member: string; readonly at: number }[];
  readonly about?: string;
  readonly until?: string;
  readonly html?: string;
  readonly runs?: number;
  readonly tries: boolean;
}

const numberMax = 1_000_000_000;
const number = wholeNumber(1, numberMax);

/** Adds the command to `lab`. `take` is called with the parsed command. */
export function addReplayCommand(lab: Command, take: (request: ReplayRequest) => void): void {
  lab
    .command('replay')
    .description('replay a failed run, and show what led to the violation and what would have prevented it')
    .argument(
      '<file>',
      'the failure file that `lab stress`, `lab fuzz`, `lab operator`, `fuzzTest` or `exploreCrashes` wrote',
    )
    .option('--lose <number>', 'drop this message; can be repeated, like the next three options', each(number))
    .option('--late <number:ms>', 'delay this message by this many milliseconds', each(lateMessage))
    .option('--first <number>', 'deliver this message without delay', each(number))
    .option('--kill <member:number>', 'kill a member when this message has been sent', each(killedMember))
    .option('--about <name>', 'list all messages about a key or an object, or those up to --until')
    .option('--until <moment>', "show the trace up to a moment: '3.040 s', 'message 4711' or 'pod/web-1 deleted'")
    .option('--report, --html <file>', 'write the trace viewer for this run, as one HTML file')
    .option('--runs <count>', 'if the saved run now passes, try this many variations (default: 200)', number)
    .option('--no-tries', 'skip the search for message changes that prevent the violation')
    .allowExcessArguments(false)
    .action((file: string, { lose = [], late = [], first = [], kill = [], about, until, html, tries, runs }: Given) =>
      take({
        type: 'replay',
        file,
        changes: [
          ...lose.map((each) => ({ lose: each })),
          ...late,
          ...first.map((each) => ({ first: each })),
          ...kill.map((each) => ({ kill: each })),
        ],
        about: about ?? null,
        until: until ?? null,
        html: html ?? null,
        tries,
        ...(runs === undefined ? {} : { runs }),
      }),
    );
}

/** Collects the values of a repeated option. */
function each<T>(parse: (text: string) => T): (text: string, former?: readonly T[]) => readonly T[] {
  return (text, former = []) => [...former, parse(text)];
}

function lateMessage(text: string): { readonly late: number; readonly byMs: number } {
  const [, late, byMs] = /^(\d+):(\d+)$/.exec(text) ?? [];
  if (late === undefined) throw new InvalidArgumentError('Must be a message and milliseconds: 4709:50.');
  return { late: number(late), byMs: number(byMs ?? '') };
}

function killedMember(text: string): { readonly member: string; readonly at: number } {
  const [, member, at] = /^([^:]+):(\d+)$/.exec(text) ?? [];
  if (member === undefined) throw new InvalidArgumentError('Must be a member and a message: master-0:4709.');
  return { member, at: number(at ?? '') };
}
