/** The generators of cases. */

import type { Random } from '../../../src/base/random.ts';
import { builtInKinds } from './built-in/cases.ts';
import { tables } from './built-in/tables.ts';
import { customKinds } from './custom/cases.ts';
import type { Case } from './request.ts';
import type { Server } from './server.ts';
import { start } from './start/cases.ts';

export interface Area {
  readonly name: string;
  /** Its share of the seeds, relative to the other areas. */
  readonly weight: number;
  /** Returns the generator. It can ask the real server for its resources and schemas. `only` selects cases by a name. */
  prepare(real: Server, only: RegExp): Promise<(random: Random) => Case>;
}

export const areas: readonly Area[] = [builtInKinds, customKinds, tables, start];
