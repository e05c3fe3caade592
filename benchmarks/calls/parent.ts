/** An actor of the benchmark `calls` that makes the calls of its context when it is asked to. */
import { filter, firstValueFrom, lastValueFrom, type Observable, take, timer } from 'rxjs';
import { type ActorContext, type ActorRef, defineActor } from 'threemaster';
import child from './child.ts';
import { atOnce, configMap, inTurn, longWait, namesOf } from './scene.ts';

type Child = ActorRef<typeof child>;
type Calls = Record<string, (names: readonly string[]) => unknown>;

function until<Item>(items$: Observable<Item>, isWanted: (item: Item) => boolean): Promise<Item> {
  return firstValueFrom(items$.pipe(filter(isWanted)));
}

function childCalls(context: ActorContext): Calls {
  let children: readonly Child[] = [];
  const spawn = (options: { readonly thread?: string }) => async (names: readonly string[]) => {
    children = await atOnce(names, (name) => context.spawn(name, child, options));
  };
  const first = (): Child => context.actor<typeof child>(children[0]?.name ?? '');
  return {
    spawn: spawn({}),
    spawnRemote: spawn({ thread: 'other' }),
    ask: () => inTurn(children, ({ name }) => context.actor<typeof child>(name).ask('echo', 1)),
    askAtOnce: () => atOnce(children, (each) => each.ask('echo', 1, longWait)),
    askLarge: (names) => first().ask('echo', names),
    tell: () => atOnce(children, (each) => each.tell('note')).then(() => children.at(-1)?.ask('echo', 1, longWait)),
    send: (names) => inTurn(names, () => first().send('note')),
    stream: (names) => lastValueFrom(first().stream$('count', names.length)),
    streams: () => atOnce(children, (each) => lastValueFrom(each.stream$('count', 1))),
    status: () => atOnce(children, ({ status$ }) => firstValueFrom(status$)),
    stop: () => inTurn(children, (each) => each.stop()),
    stopAtOnce: () => atOnce(children, (each) => each.stop()),
    quit: () =>
      atOnce(children, (each) => {
        each.tell('quit');
        return until(each.status$, (status) => status === 'terminated');
      }),
  };
}

function serviceCalls(context: ActorContext): Calls {
  const { api } = context;
  const each = (call: (name: string) => Observable<unknown>) => (names: readonly string[]) =>
    inTurn(names, (name) => lastValueFrom(call(name)));
  const hold = (call: (name: string) => Observable<unknown>) => (names: readonly string[]) =>
    atOnce(names, (name) => until(call(name), (handle) => handle !== null));
  return {
    sleep: (names) => atOnce([...names.keys()], (index) => context.sleep(index % 20)),
    timers: (names) => atOnce(names, () => lastValueFrom(timer(1, context.scheduler))),
    log: (names) => atOnce(names, (name) => context.log(name)),
    store: (names) => inTurn(names, (name) => context.store.put(name, 'one')),
    lock: hold(() => context.lock$('one', 600)),
    leadership: hold((name) => context.leadership$(name, 600)),
    create: each((name) => api.create$(configMap(name))),
    get: each((name) => api.get$(`configmap/${name}`)),
    list: () => lastValueFrom(api.list$('configmaps')),
    watch: (names) => lastValueFrom(api.watch$('configmaps').pipe(take(names.length))),
    watches: (names) => atOnce(names, (name) => firstValueFrom(api.watch$(`configmap/${name}`))),
    update: each((name) => api.update$(configMap(name, ['key'], 'two'))),
    patch: each((name) => api.patch$(`configmap/${name}`, { data: { key: 'three' } })),
    apply: each((name) => api.apply$(configMap(name, ['other']))),
    delete: each((name) => api.delete$(`configmap/${name}`)),
  };
}

export default defineActor(import.meta.url, (context) => {
  const calls = Object.entries({ ...childCalls(context), ...serviceCalls(context) });
  const asks = calls.map(([type, call]) => [type, async (size: number) => void (await call(namesOf(size)))] as const);
  return { asks: Object.fromEntries(asks) };
});
