/**
 * The `Messenger` (actor-ref.ts) of a spawned actor, through which its references reach other actors, and its `sleep`.
 * The Promises of both never settle after the actor has ended.
 */
import type { SchedulerLike } from 'rxjs';
import { ArgumentError } from '../../base/argument-checks.ts';
import type { StreamContext } from '../actor/actor.ts';
import { parentOf } from '../actor/address.ts';
import type { AskFailedError } from '../actor/failure.ts';
import type { AskOutcome } from '../actor/flow.ts';
import type { AskRequest } from '../actor/messages.ts';
import { type Messenger, refTo } from './actor-ref.ts';
import type { Publisher } from './publication.ts';
import type { BuiltIns } from './services.ts';
import type { SpawnedArgs } from './spawned-args.ts';

export function actorMessenger(
  context: StreamContext<SpawnedArgs>,
  publisher: Publisher,
  { isBuiltIn }: BuiltIns,
): Messenger {
  const messenger: Messenger = {
    tell: (to, body) => publisher.emit({ type: 'send', to, body, overflow: 'queue' }),
    ask: (to, body, timeoutMs) => askOutcome(context, { to, body, timeoutMs }),
    stream$: context.stream$,
    watch$: context.watch$,
    downstream: () => publisher.downstream,
    drive: (promise) => promise,
    observable: (source$) => source$,
    owns: (path) => parentOf(path) === context.self.path,
    isBuiltIn,
    supervisor: context.args.supervisor,
    refTo: (path) => refTo(messenger, path),
    wrongArgument: (message) => new ArgumentError(message),
  };
  return messenger;
}

export function askOutcome<Reply>({ ask$ }: StreamContext, request: AskRequest<Reply>): Promise<AskOutcome<Reply>> {
  return new Promise((resolve) => {
    ask$(request).subscribe({
      next: (reply) => resolve({ type: 'reply', reply }),
      error: ({ failure }: AskFailedError) => resolve({ type: 'failed', failure }),
    });
  });
}

export function sleep(scheduler: SchedulerLike, durationMs: number): Promise<void> {
  return new Promise((resolve) => void scheduler.schedule(() => resolve(), Math.max(0, durationMs)));
}
