/**
 * Implements `Messenger`, the interface on which actor references send their messages, for a client in the user's
 * program. The handles that `cluster.spawn` returns use it. `program` is the bridge, the actor that sends messages on
 * behalf of the program.
 */
import { takeUntil } from 'rxjs';
import { type AnyProtocol, actorAt } from '../../runtime/actor/protocol.ts';
import type { Messenger } from '../../runtime/spawned/actor-ref.ts';
import type { Bridge } from '../fabric/bridge.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { isBuiltIn } from '../topology/core/built-in-paths.ts';
import type { ProgramClient } from './program-client.ts';

export function programMessenger(program: Bridge, client: ProgramClient, refTo: Messenger['refTo']): Messenger {
  const { bridge, fabric } = client.parts;
  return {
    tell: (to, body) => program.emit([{ type: 'send', to, body, overflow: 'queue' }]),
    ask: (to, body, timeoutMs) => fabric.drive(bridge.ask(actorAt<AnyProtocol>(to), body as Request, timeoutMs)),
    stream$: ({ to, body, ...pacing }) => bridge.stream(actorAt<AnyProtocol>(to), body as Request, pacing),
    watch$: (path) => fabric.observable(program.watch(path).pipe(takeUntil(program.closed$))),
    downstream: () => null,
    drive: (promise) => fabric.drive(promise),
    observable: (source$) => fabric.observable(source$),
    owns: () => true,
    isBuiltIn,
    supervisor: program.path,
    refTo,
    wrongArgument: (message) => new ClusterOptionsError(message),
  };
}

interface Request {
  readonly type: string;
  readonly request: unknown;
}
