/** An accepted difference, and how the comparison recognizes it. */

import type { Difference } from '../compare.ts';
import type { Exchange, Request, Response } from '../request.ts';

export interface ListedDifference {
  readonly title: string;
  /** The row of the table at the end of docs/reference/differences.md that it belongs to. */
  readonly topic: string;
  readonly reason: string;
  /** Replacements in the errors and warnings of both servers, before they are compared. */
  readonly rewrites?: readonly (readonly [RegExp, string])[];
  /** Changes both responses before they are compared. */
  readonly adjust?: (real: Response, ours: Response, request: Request) => void;
  readonly matches?: (difference: Difference, earlier: readonly Exchange[]) => boolean;
  /** Returns whether the servers now hold different objects, although their responses do not show it. */
  readonly endsCase?: (last: Exchange, earlier: readonly Exchange[]) => boolean;
}
