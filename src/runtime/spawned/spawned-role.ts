/**
 * The role (actor/role.ts) with which hosts run spawned actors, which are the actors of users. It connects their code
 * to the host, and runs all of it in the actor's scope (ports/actor-scopes.ts), so that its timers and errors belong to
 * the actor.
 */
import { Observable } from 'rxjs';
import { must } from '../../base/assert.ts';
import type { ActorIncarnation, AnyActor, IncarnationContext, StreamContext } from '../actor/actor.ts';
import type { Address } from '../actor/address.ts';
import type { Effect } from '../actor/effect.ts';
import type { ClockReading, Input } from '../actor/input.ts';
import { Pipeline } from '../actor/pipeline.ts';
import type { OpenPort, Port } from '../actor/port.ts';
import type { Role } from '../actor/role.ts';
import type { ActorScope, ActorScopes } from '../ports/actor-scopes.ts';
import type { ModulesArgs, ModulesEvent } from '../ports/modules-port.ts';
import { tracedContext } from './call-sites.ts';
import type { OpenServices } from './services.ts';
import { childArgs, type OwnArgs, type SpawnedArgs, spawnedRoleName } from './spawned-args.ts';
import { SpawnedCode } from './spawned-code.ts';

const awaitedKinds: Readonly<Partial<Record<Input['type'], string>>> = {
  reply: 'outcome',
  askFailed: 'outcome',
  item: 'stream',
  ended: 'stream',
};

type OpenModules = OpenPort<ModulesEvent, ModulesArgs>;

export function spawnedRole(openModules: OpenModules, scopes: ActorScopes, openServices: OpenServices): Role {
  const incarnations = new WeakMap<Address, ScopedIncarnation>();
  const modules: OpenPort = (emit, self, args) =>
    must(incarnations.get(self), 'ports open after the start').load(
      (onEvent) => openModules(onEvent, self, args as SpawnedArgs),
      emit,
    );
  const start: Role['start'] = (args, context) => {
    const incarnation = new ScopedIncarnation(args, context, scopes, openServices);
    incarnations.set(context.self, incarnation);
    return incarnation;
  };
  const inherit: Role['childArgs'] = (parent, own) => childArgs(parent as SpawnedArgs, own as OwnArgs);
  return { name: spawnedRoleName, start, ports: { modules }, isSpawned: true, mustYield, childArgs: inherit };
}

/** Code sees a reply or an item only when its Promise settles, so an input of another kind would overtake it. */
function mustYield(previous: Input['type'], next: Input['type']): boolean {
  const kind = awaitedKinds[previous];
  return kind !== undefined && kind !== awaitedKinds[next];
}

class ScopedIncarnation implements ActorIncarnation {
  readonly #scopes: ActorScopes;
  readonly #scope: ActorScope;
  readonly #pipeline: Pipeline;
  readonly #code: SpawnedCode;

  constructor(args: unknown, context: IncarnationContext, scopes: ActorScopes, openServices: OpenServices) {
    let made: { readonly code: SpawnedCode; readonly context: StreamContext } | undefined;
    const actor: AnyActor = (inputs$, given) =>
      new Observable((subscriber) => {
        const code = new SpawnedCode(tracedContext(given as StreamContext<SpawnedArgs>), openServices, (effect) =>
          subscriber.next(effect),
        );
        made = { code, context: given };
        return inputs$.subscribe((input) => code.take(input));
      });
    this.#scopes = scopes;
    this.#pipeline = new Pipeline(actor, args, { ...context, wake: () => scopes.unscoped(() => context.wake?.()) });
    const {
      code,
      context: { scheduler },
    } = must(made, 'a pipeline subscribes to its actor at once');
    this.#code = code;
    this.#scope = scopes.open({
      host: must(context.host, 'a host gives access to spawned actors'),
      random: context.random,
      after(delayMs, run) {
        const action = scheduler.schedule(run, delayMs);
        return () => action.unsubscribe();
      },
      onError: code.crash,
    });
  }

  get wantsTurnEnds(): boolean {
    return this.#pipeline.wantsTurnEnds;
  }

  takeEffects(): readonly Effect[] {
    return this.#pipeline.takeEffects();
  }

  /** The top-level code of a module belongs to the actor, too. */
  load(open: (onEvent: (event: ModulesEvent) => void) => Port, emit: (event: ModulesEvent) => void): Port {
    return this.#scope.run(() =>
      open((event) => {
        this.#scope.loaded();
        this.#scopes.unscoped(() => emit(event));
      }),
    );
  }

  feed(input: Input): readonly Effect[] {
    return this.#scope.run(() => this.#pipeline.feed(input));
  }

  endTurn(stamp: ClockReading): readonly Effect[] {
    return this.#scope.run(() => this.#pipeline.endTurn(stamp));
  }

  end(isKilled: boolean): void {
    this.#scope.close();
    this.#scope.run(() => this.#code.end(isKilled));
  }
}
