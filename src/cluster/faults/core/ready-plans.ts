/** Built-in fault plans, for clusters with at least three masters. */
import type { FaultPlan } from './plan.ts';

export const readyFaultPlans = {
  'rolling-restart': {
    description: 'restarts the masters one after another, as in an upgrade',
    steps: [
      { name: 'first', kill: 'master-0', for: '1s' },
      { name: 'second', after: 'first', at: '2s', kill: 'master-1', for: '1s' },
      { after: 'second', at: '2s', kill: 'master-2', for: '1s' },
    ],
  },
  'each-failure': {
    description: 'crashes and cuts off each master in turn, and then each site, for ten seconds each',
    steps: [
      { name: 'crashes', at: '2s', every: '20s', kill: 'each master', for: '10s' },
      { name: 'cuts', after: 'crashes', at: '10s', every: '20s', isolate: 'each master', for: '10s' },
      { name: 'sites', after: 'cuts', at: '10s', every: '20s', kill: 'each site', for: '10s' },
      { after: 'sites', at: '10s', every: '20s', isolate: 'each site', for: '10s' },
    ],
  },
  'majority-lost': {
    description: 'kills a majority of the masters and restarts them; no writes are possible in between',
    steps: [{ at: '1s', kill: 'majority of masters', for: '5s' }],
  },
  'leader-killed': {
    description: 'kills the current leader four times, three seconds apart',
    // With fixed times, a design that elects slowly gets as many kills as a quick one.
    steps: [{ at: '1s', every: '3s', times: 4, kill: 'leader', for: '2s' }],
  },
  'asymmetric-partition': {
    description: 'drops all messages from the leader, but not the messages to it',
    steps: [{ at: '1s', isolate: 'leader', oneWay: true, for: '5s' }],
  },
  'split-brain': {
    description: 'disconnects the leader and a node from the others, which elect a new leader',
    steps: [
      {
        at: '1s',
        partition: [
          ['leader', 'random node'],
          ['every master', 'every node'],
        ],
        for: '8s',
      },
    ],
  },
  'stalling-leader': {
    description: 'pauses the leader briefly, so that it may resume as a stale leader',
    steps: [{ at: '1s', every: '2s', times: 5, pause: 'leader', for: '700ms' }],
  },
  'slow-leader': {
    description: 'lets the leader run only for 10 of every 200 ms; it still leads, and requests wait for it',
    steps: [{ at: '1s', slow: 'leader', run: '10ms', of: '200ms', for: '8s' }],
  },
  'slow-disk': {
    description: 'slows down the disk of the leader, then the disks of all masters',
    steps: [
      { at: '1s', slowDisk: 'leader', by: '50ms', for: '5s' },
      { at: '7s', slowDisk: 'every master', by: '20ms', for: '5s' },
    ],
  },
  'full-disk': {
    description: 'fills the disk of a follower for a while',
    steps: [{ at: '1s', fullDisk: 'follower', for: '5s' }],
  },
  'flapping-link': {
    description: 'interrupts the link between two masters repeatedly',
    steps: [{ at: '1s', every: '600ms', times: 12, drop: 'master-0', to: 'master-1', chance: 1, for: '300ms' }],
  },
  'bad-network': {
    description: 'delays, drops, duplicates and reorders messages between masters',
    steps: [
      { at: '1s', delay: 'every master', to: 'every master', by: ['1ms', '30ms'], for: '10s' },
      { at: '1s', drop: 'every master', to: 'every master', chance: 0.02, for: '10s' },
      { at: '1s', duplicate: 'every master', to: 'every master', chance: 0.1, for: '10s' },
      { at: '1s', reorder: 'every master', to: 'every master', chance: 0.1, for: '10s' },
    ],
  },
  'clock-drift': {
    description: 'makes the clock of the leader fast and the clock of a follower slow, while leases are held',
    steps: [
      { at: '1s', driftClock: 'leader', rate: 1.2, for: '15s' },
      { at: '1s', driftClock: 'follower', rate: 0.8, for: '15s' },
    ],
  },
  'node-massacre': {
    description: 'kills half of the nodes at once; their pods must move to other nodes',
    steps: [{ at: '1s', kill: '50% of nodes', for: '15s' }],
  },
  'membership-change': {
    description: 'adds a master and removes one, while another is killed',
    steps: [
      { name: 'joined', at: '1s', addMasters: 1, for: '10s' },
      { at: '4s', kill: 'follower', for: '1s' },
      { after: 'joined', removeMasters: 'follower', for: '2s' },
    ],
  },
} as const satisfies Readonly<Record<string, FaultPlan>>;
