/** The calls for spawned actors: those of `Cluster` and its handles, and those of an actor's context. */
import { resolve } from 'node:path';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { all, each, type LibraryStep, once, scene, taken } from './library-site.ts';
import { atOnce, longWait } from './scene.ts';

const parentModule = resolve('benchmarks/calls/parent.ts');
const childModule = resolve('benchmarks/calls/child.ts');
const streamModule = resolve('benchmarks/calls/stream-actor.ts');
const pool = { thread: 'pool' };

const topLevel = scene('actors', 200, [
  [null, (site) => site.start({})],
  [null, once((cluster) => cluster.spawn('first', childModule, pool))],
  ['Cluster.spawn', each((cluster, name) => cluster.spawn(name, childModule, pool))],
  ['Cluster.actor, SpawnedActor.ask', each((cluster, name) => cluster.actor(name).ask('echo', 1))],
  ['SpawnedActor.send', each((cluster, name) => cluster.actor(name).send('note'))],
  [
    'SpawnedActor.tell, Cluster.logs$',
    once((cluster, { names, size }) =>
      Promise.all([taken(cluster.logs$, size), atOnce(names, (name) => cluster.actor(name).tell('log'))]),
    ),
  ],
  ['SpawnedActor.stream$', all((cluster, name) => lastValueFrom(cluster.actor(name).stream$('count', 1)))],
  ['SpawnedActor.status$', all((cluster, name) => firstValueFrom(cluster.actor(name).status$))],
  ['Cluster.actors', once((cluster) => cluster.actors())],
  ['Cluster.status', once((cluster) => cluster.status())],
  ['Cluster.fork', once(async (cluster) => (await cluster.fork()).stop()), 'simulated'],
  ['SpawnedActor.pause', each((cluster, name) => cluster.actor(name).pause())],
  ['SpawnedActor.resume', each((cluster, name) => cluster.actor(name).resume())],
  ['SpawnedActor.slow', each((cluster, name) => cluster.actor(name).slow({ runMs: 90, ofMs: 100 }))],
  [null, each((cluster, name) => cluster.actor(name).resume())],
  ['SpawnedActor.kill', each((cluster, name) => cluster.actor(name).kill())],
  [
    'SpawnedActor.restart, Cluster.events$',
    async (site) => {
      const subscription = site.cluster.events$.subscribe();
      await each((cluster, name) => cluster.actor(name).restart())(site);
      subscription.unsubscribe();
    },
  ],
  ['SpawnedActor.stop', each((cluster, name) => cluster.actor(name).stop())],
  [null, all((cluster, name) => cluster.spawn(name, childModule, pool))],
  ['Cluster.stop', once((cluster) => cluster.stop())],
]);

/** Lets an actor make its calls of one type. */
function inActor(type: string, actor = 'parent'): LibraryStep[1] {
  return once((cluster, { size }) => cluster.actor(actor).ask(type, size, longWait));
}

const spawnParent: LibraryStep = [null, once((cluster) => cluster.spawn('parent', parentModule))];

const children = scene('children', 500, [
  [null, (site) => site.start({})],
  spawnParent,
  ['ActorContext.spawn', inActor('spawn')],
  ['ActorContext.actor, ActorRef.ask', inActor('ask')],
  ['ActorRef.ask (all at once)', inActor('askAtOnce')],
  ['ActorRef.tell', inActor('tell')],
  ['ActorRef.stream$', inActor('streams')],
  ['ActorRef.status$', inActor('status')],
  ['Cluster.actors', once((cluster) => cluster.actors())],
  ['ActorRef.stop', inActor('stop')],
  [null, inActor('spawn')],
  ['ActorRef.stop (all at once)', inActor('stopAtOnce')],
  [null, inActor('spawn')],
  ['ActorContext.stop', inActor('quit')],
  [null, inActor('spawn')],
  ['SpawnedActor.stop (the parent)', once((cluster) => cluster.actor('parent').stop())],
  spawnParent,
  ['ActorContext.spawn (on another thread)', inActor('spawnRemote')],
  ['ActorRef.stop (on another thread)', inActor('stop')],
  [null, inActor('spawnRemote')],
  ['SpawnedActor.stop (the parent, on another thread)', once((cluster) => cluster.actor('parent').stop())],
]);

const calls = scene('calls or items', 500, [
  [null, (site) => site.start({})],
  spawnParent,
  [null, once((cluster) => cluster.actor('parent').ask('spawn', 1))],
  [null, once((cluster) => cluster.spawn('streams', streamModule))],
  ['ActorRef.ask (one large message)', inActor('askLarge')],
  ['ActorRef.send', inActor('send')],
  ['ActorRef.stream$ (one stream)', inActor('stream')],
  ['ActorContext.sleep', inActor('sleep')],
  ['ActorContext.scheduler', inActor('timers')],
  ['ActorContext.log', inActor('log')],
  ['CustomActorContext.ask$, CustomActorContext.answers$', inActor('ask', 'streams')],
  ['CustomActorContext.tell, CustomActorContext.tells$', inActor('tell', 'streams')],
]);

const objects = scene('objects or keys', 50, [
  [null, (site) => site.start({})],
  spawnParent,
  ['ActorContext.store', inActor('store')],
  ['ActorContext.lock$ (one lock)', inActor('lock')],
  ['ActorContext.leadership$', inActor('leadership')],
  ['ActorApi.create$', inActor('create')],
  ['ActorApi.get$', inActor('get')],
  ['ActorApi.list$', inActor('list')],
  ['ActorApi.watch$', inActor('watch')],
  ['ActorApi.watch$ (a watch for each object)', inActor('watches')],
  ['ActorApi.update$', inActor('update')],
  ['ActorApi.patch$', inActor('patch')],
  ['ActorApi.apply$', inActor('apply')],
  ['ActorApi.delete$', inActor('delete')],
]);

export const actorScenes = [topLevel, children, calls, objects] as const;
