/**
 * The parts of a host (host.ts), bundled for the code that dispatches received messages and carries out the effects of
 * actors.
 */

import type { AskTable } from './delivery/ask-table.ts';
import type { Drain } from './delivery/drain.ts';
import type { RestartBuffer } from './delivery/restart-buffer.ts';
import type { StreamTable } from './delivery/stream-table.ts';
import type { Transport } from './delivery/transport.ts';
import type { Kernel } from './kernel.ts';
import type { Children } from './supervision/children.ts';
import type { DeathWatches } from './supervision/death-watches.ts';
import type { Lifecycle } from './supervision/lifecycle.ts';
import type { Stops } from './supervision/stops.ts';

export interface HostParts {
  readonly kernel: Kernel;
  readonly transport: Transport;
  readonly asks: AskTable;
  readonly streams: StreamTable;
  readonly watches: DeathWatches;
  readonly held: RestartBuffer;
  readonly children: Children;
  readonly lifecycle: Lifecycle;
  readonly stops: Stops;
  readonly drain: Drain;
}
