/** Turns the last minutes of a dashboard's timeline into a recording, from which the lanes of the masters are drawn. */
import { faultKinds } from '../../lab/faults/kinds.ts';
import type { MasterRole, Recording } from '../../lab/picture/recording.ts';
import { RecordingBuilder } from '../../lab/picture/recording-builder.ts';
import type { TimelineRow } from '../messages.ts';

const spanMs = 120_000;

/** Null ends a pause. */
const rolesOfEvents: ReadonlyMap<string, MasterRole | null> = new Map([
  ['killed', 'down'],
  ['paused', 'paused'],
  ['resumed', null],
  ['restarted', 'follower'],
]);

/** The timeline only has elections, so every running master that has not won one is drawn as a follower. */
export function recentRun(rows: readonly TimelineRow[], masters: readonly string[], nowMs: number): Recording {
  const fromMs = Math.max(nowMs - spanMs, rows[0]?.wallMs ?? nowMs);
  const builder = new RecordingBuilder();
  const stopped = new Set<string>();
  let newest = { leader: '', term: 0 };
  const follow = (master: string, atMs: number): void =>
    builder.noteReplica(master, { atMs, role: master === newest.leader ? 'leader' : 'follower', term: newest.term });
  for (const master of masters) follow(master, 0);
  for (const { wallMs, type, about, text, term = 0 } of rows) {
    const atMs = Math.max(0, wallMs - fromMs);
    const master = about.replace(/\/store$/, '');
    const role = rolesOfEvents.get(text);
    if (type === 'leader') {
      newest = { leader: about, term };
      for (const running of masters.filter((name) => !stopped.has(name))) follow(running, atMs);
    } else if (type === 'event' && role !== undefined && masters.includes(master)) {
      if (role === 'down' && master === newest.leader) newest = { ...newest, leader: '' };
      if (role === 'down' || role === 'paused') {
        stopped.add(master);
        builder.noteRole(master, atMs, role);
      } else {
        stopped.delete(master);
        follow(master, atMs);
      }
    } else if (type === 'event') noteFault(builder, atMs, about, text);
  }
  const recording = builder.recording(nowMs - fromMs);
  return { ...recording, faults: recording.faults.filter(({ untilMs }) => untilMs > 0) };
}

function noteFault(builder: RecordingBuilder, atMs: number, about: string, text: string): void {
  const isPartition = (told: string): boolean => told.startsWith('partitioned: ');
  if (text === 'healed' || isPartition(text)) builder.endFault(atMs, isPartition);
  if (isPartition(text)) builder.beginFault(atMs, text, []);
  const [, fault, change] = /^(\w+) (begins|ends)$/.exec(text) ?? [];
  // A partition has been noted already, with its groups.
  if (fault === undefined || fault === 'partition') return;
  const members = about.split(', ').map((target) => target.replace(/\/.*/, ''));
  if (change === 'begins') builder.beginFault(atMs, `${fault} ${about}`, members);
  if (change === 'ends' || !('for' in faultKinds[fault as keyof typeof faultKinds].needs))
    builder.endFault(atMs, (told) => told === `${fault} ${about}`);
}
