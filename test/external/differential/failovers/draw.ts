/** Draws a scenario from a seed. A change here changes the scenarios, which must then be recorded again. */
import { Random } from '../../../../src/base/random.ts';
import { allParts, type Fault, isWithin, type Part } from './control-plane.ts';

type Topology = 'stacked' | 'external' | 'arbiter';

/** Masters are named for their role when the first fault begins. `leader` leads the store. */
export interface Drawn {
  readonly topology: Topology;
  /** The parts of each master, in the order of the layout. */
  readonly masters: Readonly<Record<string, readonly Part[]>>;
  /** The masters of the active controllers and scheduler. */
  readonly controllers: string;
  readonly scheduler: string;
  /** The master that the client watches at. Without a balancer, it also sends its requests there. */
  readonly client: string;
  readonly hasBalancer: boolean;
  readonly faults: readonly TimedFault[];
}

/** A `restart` takes as long as it takes, so its `forS` is 0. */
export type TimedFault = Fault & { readonly atS: number; readonly forS: number };

type Cast = Pick<Drawn, 'masters' | 'controllers' | 'scheduler'>;

const store: readonly Part[] = ['store'];
const servers: readonly Part[] = ['api', 'controllers', 'scheduler'];

export function draw(seed: number): Drawn {
  const random = new Random(seed, 'failovers');
  const topology = random.pick<Topology>(['stacked', 'stacked', 'external', 'arbiter']);
  const masters = drawMasters(random, topology);
  const fronts = having(masters, 'api');
  const cast = { masters, controllers: random.pick(fronts), scheduler: random.pick(fronts) };
  const first = drawFault(random, cast, 0);
  const faults = random.chance(0.5) ? [first] : [first, drawSecond(random, cast, first)];
  // A client at a master with a fault sees more than one at another master.
  const hit = fronts.filter((master) => faults.some(({ target }) => isWithin(target, master)));
  const client = random.pick(hit.length > 0 && random.chance(0.7) ? hit : fronts);
  return { topology, ...cast, client, hasBalancer: random.chance(1 / 3), faults };
}

function drawMasters(random: Random, topology: Topology): Drawn['masters'] {
  if (topology === 'stacked') return { leader: allParts, follower1: allParts, follower2: allParts };
  if (topology === 'external')
    return { leader: store, follower1: store, follower2: store, front1: servers, front2: servers };
  if (random.chance(1 / 3)) return { follower1: allParts, follower2: allParts, leader: store };
  return { leader: allParts, follower: allParts, arbiter: store };
}

function having(masters: Drawn['masters'], part: Part): readonly string[] {
  return Object.keys(masters).filter((master) => masters[master]?.includes(part));
}

/** Two faults of processes do not hit one program at the same time, because the end of one would end the other. */
function drawSecond(random: Random, cast: Cast, first: TimedFault): TimedFault {
  const overlaps = random.chance(0.65);
  const atS = overlaps ? random.integer(0, Math.max(0, first.forS - 1)) : first.forS + random.integer(1, 10);
  for (;;) {
    const second = drawFault(random, cast, atS);
    const sharesProgram = isWithin(first.target, second.target) || isWithin(second.target, first.target);
    const isOver = !overlaps && first.type !== 'restart';
    if ('peers' in first || 'peers' in second || !sharesProgram || isOver) return second;
  }
}

function drawFault(random: Random, cast: Cast, atS: number): TimedFault {
  const kinds = ['kill', 'kill', 'kill', 'pause', 'pause', 'isolate', 'isolate', 'cut', 'cut', 'cut'] as const;
  const type = random.pick([...kinds, 'restart', 'delay', 'slowDisk', 'slow'] as const);
  const time = { atS, forS: random.chance(0.25) ? random.integer(1, 10) : random.integer(11, 45) };
  if (type === 'cut') return { type, ...drawLink(random, cast), ...time };
  if (type === 'slowDisk')
    return { type, target: drawMaster(random, cast, 'store'), byMs: random.pick([100, 400, 3_000]), ...time };
  const target = drawTarget(random, cast);
  if (type === 'isolate') return { type: 'cut', target, peers: othersThan(cast, target), ...time };
  if (type === 'delay')
    return { type, target, peers: othersThan(cast, target), byMs: random.pick([30, 100, 300]), ...time };
  return { type, target, ...time, ...(type === 'restart' ? { forS: 0 } : {}) };
}

/** Prefers the master on which the part matters most. */
function drawMaster(random: Random, cast: Cast, part: Part): string {
  const active = { store: 'leader', api: cast.controllers, controllers: cast.controllers, scheduler: cast.scheduler };
  const chance = part === 'store' || part === 'api' ? 0.3 : 0.8;
  return random.chance(chance) ? active[part] : random.pick(having(cast.masters, part));
}

function drawTarget(random: Random, cast: Cast): string {
  if (random.chance(0.3)) return drawMaster(random, cast, random.pick<Part>(['store', 'api']));
  const part = random.pick<Part>(['store', 'store', 'store', 'api', 'api', 'controllers', 'scheduler']);
  return `${drawMaster(random, cast, part)}/${part}`;
}

function drawLink(random: Random, cast: Cast): { readonly target: string; readonly peers: readonly string[] } {
  const part = random.pick<Part>(['store', 'store', 'api', 'api', 'api', 'controllers', 'scheduler']);
  const master = drawMaster(random, cast, part);
  const target = `${master}/${part}`;
  if (part === 'controllers' || part === 'scheduler') return { target, peers: [`${master}/api`] };
  const stores = having(cast.masters, 'store');
  const peer =
    part === 'api' && stores.includes(master) ? master : random.pick(stores.filter((each) => each !== master));
  return { target, peers: [`${peer}/store`] };
}

/** Returns the rest of the control plane. Clients and the balancer do not belong to it. */
function othersThan({ masters }: Cast, target: string): readonly string[] {
  return Object.entries(masters)
    .flatMap(([master, parts]) => (isWithin(target, master) ? parts.map((part) => `${master}/${part}`) : [master]))
    .filter((other) => !isWithin(other, target));
}

export function describe({ topology, controllers, scheduler, client, hasBalancer, masters, faults }: Drawn): string {
  const layout = topology === 'arbiter' && !('arbiter' in masters) ? 'arbiter leads' : topology;
  const cast = `controllers on ${controllers}, scheduler on ${scheduler}, client at ${client}`;
  return `${layout}${hasBalancer ? ' with HAProxy' : ''}, ${cast}: ${faults.map(describeFault).join('; ')}`;
}

function describeFault(fault: TimedFault): string {
  const peers =
    'peers' in fault && fault.type === 'cut' ? ` from ${fault.peers.length > 1 ? 'all' : fault.peers[0]}` : '';
  const by = 'byMs' in fault ? ` by ${fault.byMs} ms` : '';
  const time = `${fault.atS > 0 ? ` at ${fault.atS} s` : ''}${fault.forS > 0 ? ` for ${fault.forS} s` : ''}`;
  return `${fault.type} ${fault.target}${peers}${by}${time}`;
}
