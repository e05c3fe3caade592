/**
 * Decides in which order `fuzz` tries the rows of its fault table, and which of them share a run. A row is one kind of
 * fault (its column) with one duration at one place, which is a kind of request or a member such as a pod.
 */

import type { Random } from '../../../base/random.ts';
import { type Column, holding, pausing, routineFaults } from './fault-columns.ts';
import { isSingle, type Row, runsOf } from './fault-table.ts';
import { isFromOutside, isRequest, roleOf } from './places.ts';

/** Rows that share their turns. */
type Group = Pick<Column, 'name' | 'weight'>;

/** The most untried rows that share a run. */
const sharedMax = 4;
/** Brief faults of members seldom reveal more than faults at their requests, so they all share one group's turns. */
const ofMembers = { name: 'members', weight: 3 };
/**
 * Long faults cannot share a run, so a search needs many turns to pause each pod. What a pause does to a pod's own
 * code, such as firing its timers late, also shows if all are paused at once, so that row has a turn of its own.
 */
const ofAllPaused = { name: 'all paused', weight: 2 };

export class RowOrder {
  /** How often each group was taken, each column in it, and each role in that. */
  readonly #turns = new Map<string, number>();

  /**
   * Takes the least-tried of these rows, and the untried ones that can share its run. Among equals, the groups take
   * turns by their weights. Writes within the service come before other places.
   */
  take(rows: readonly Row[], random: Random): readonly Row[] {
    const turnsOf = (key: string): number => this.#turns.get(key) ?? 0;
    const dueAt = ({ name, weight = 1 }: Group): number => (turnsOf(name) + 1) / weight;
    const [due] = sortedBy(rows, (row) => [levelOf(row), dueAt(groupOf(row))]);
    if (due === undefined) return [];
    const equals = rows.filter((row) => levelOf(row) === levelOf(due) && groupOf(row).name === groupOf(due).name);
    const [first = due, ...rest] = sortedBy(random.shuffle(equals), (row) => [
      ...keysOf(row).map(turnsOf),
      Number(isFromOutside(row.place)) + Number(row.place.isRead),
      row.rank,
    ]);
    const isLike = ({ timeoutMs, shownBy }: Row): boolean => timeoutMs === first.timeoutMs && shownBy === first.shownBy;
    const sharing = canShare(first) ? rest.filter((row) => canShare(row) && isLike(row)) : [];
    const taken = [first, ...sharing].slice(0, sharedMax);
    for (const key of [groupOf(first).name, ...taken.flatMap(keysOf)]) this.#turns.set(key, turnsOf(key) + 1);
    for (const { tally } of taken) tally.tries += 1;
    return taken;
  }
}

/** Returns the next routine fault of a workload that no run has had yet. Each of these gets a run of its own. */
export function nextRoutine(rows: readonly Row[]): Row | undefined {
  return sortedBy(rows.filter(isNewRoutine), ({ column }) => [routineFaults.indexOf(column.name)])[0];
}

function isNewRoutine(row: Row): boolean {
  const { place, column, timeoutMs, tally } = row;
  const isRoutine = place.isOfRoutine && routineFaults.includes(column.name) && timeoutMs === 0;
  return isRoutine && isSingle(row) && tally.tries === 0;
}

/** Returns about how many runs would try the single faults that still have a try to come. */
export function runsFor(rows: readonly Row[]): number {
  const left = rows.filter((row) => levelOf(row) === 0);
  const shared = Map.groupBy(left.filter(canShare), (row) => `${groupOf(row).name} ${row.timeoutMs}`).values();
  const alone = left.filter((row) => !canShare(row)).length;
  return [...shared].reduce((sum, { length }) => sum + Math.ceil(length / sharedMax), alone);
}

/**
 * Returns the priority of a row, where lower comes first. A place that only a fault reveals waits until every single
 * fault was tried. A fault that did not happen, or only together with another one, gets a second run before that.
 */
function levelOf(row: Row): number {
  return Math.max(runsOf(row), row.tally.tries - 1) + (isSingle(row) ? 0 : 1);
}

/** Brief faults can follow each other in one run, and a request that is held on its connection stops no other. */
function canShare(row: Row): boolean {
  const { place, column, timeoutMs, tally } = row;
  const isIndependent = timeoutMs === 0 || (column === holding && place.type === 'socket');
  return tally.tries === 0 && isSingle(row) && column.pattern === undefined && isIndependent && !isNewRoutine(row);
}

function groupOf({ place, column, timeoutMs }: Row): Group {
  if (timeoutMs === 0) return isRequest(place) || place.type === 'watcher' ? column : ofMembers;
  return column === pausing && place.members.length > 1 ? ofAllPaused : { ...column, name: `long ${column.name}` };
}

function keysOf(row: Row): readonly string[] {
  const column = `${groupOf(row).name}/${row.column.name}`;
  return [column, `${column}/${roleOf(row.place.name)}`];
}

function sortedBy<Item>(items: readonly Item[], ranksOf: (item: Item) => readonly number[]): readonly Item[] {
  return items
    .map((item) => ({ item, ranks: ranksOf(item) }))
    .sort((left, right) => left.ranks.reduce((order, rank, index) => order || rank - (right.ranks[index] ?? 0), 0))
    .map(({ item }) => item);
}
