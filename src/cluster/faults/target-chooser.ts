/** Resolves the targets of a step to names when its fault begins, by asking the cluster what it has now. */

import type { Random } from '../../base/random.ts';
import type { Faults } from '../fabric/faults.ts';
import type { FaultyClients } from '../fabric/member-faults.ts';
import type { PodTarget } from '../fabric/pod-faults.ts';
import type { Targets } from './core/actions.ts';
import type { PodChoice } from './core/pod-targets.ts';
import { areSiteClients } from './core/site-clients.ts';
import { chooseTargets, type Membership, type Needs, needsOf, type TargetChoice } from './core/targets.ts';

export interface ChooserSources {
  readonly faults: Faults;
  readonly clients: FaultyClients;
  /** Resolves with the members. If leaders are needed, waits up to a time limit for an election. */
  readonly membership: (needs: Needs) => Promise<Membership>;
  readonly findPods: (choice: PodChoice) => Promise<readonly PodTarget[]>;
}

/** The fault cannot be injected. The message says why. */
export class NotInjectedError extends Error {}

export class TargetChooser {
  readonly #sources: ChooserSources;

  constructor(sources: ChooserSources) {
    this.#sources = sources;
  }

  /** Only `pause`, `isolate`, `delay` and `drop` can have single clients as targets. */
  async choose(choices: Targets, random: Random, mayBeClients = false): Promise<readonly string[]> {
    const [names = []] = await this.chooseGroups([choices], random, mayBeClients);
    return names;
  }

  /** Chooses the targets of a fault that clients cannot have, such as one of disks. */
  async chooseMembers(choices: Targets, random: Random): Promise<readonly string[]> {
    const chosen = await this.choose(choices, random);
    const members = chosen.filter((name) => !areSiteClients(name));
    if (members.length === 0) throw new NotInjectedError(`there are only ${chosen[0]}, which cannot have this fault`);
    return members;
  }

  /** Chooses the groups of a partition. A member is in two groups only if the plan names it in both. */
  async chooseGroups(
    groups: readonly Targets[],
    random: Random,
    mayBeClients = false,
  ): Promise<readonly (readonly string[])[]> {
    const { membership: readMembership, faults, clients } = this.#sources;
    const choices = groups.flat();
    const members = await readMembership(needsOf(choices));
    const membership = choices.some((each) => this.#isOfPods(each))
      ? { ...members, pods: await this.#bindPods(choices) }
      : members;
    const taken: string[] = [];
    return groups.map((group) => {
      const chosen = chooseTargets(group, membership, random, taken);
      if (chosen.type === 'nobody') throw new NotInjectedError(chosen.reason);
      for (const name of chosen.names)
        if (!areSiteClients(name) && !(mayBeClients && clients.has(name))) faults.assertEnd(name);
      taken.push(...chosen.names);
      return chosen.names;
    });
  }

  #isOfPods(choice: TargetChoice): boolean {
    return choice.type === 'pods' || (choice.type === 'name' && this.#sources.faults.pods.isPod(choice.name));
  }

  /**
   * Resolves the names of all pods that can be chosen to their uids (see `PodFaults.bind`). Resolves with the
   * candidates of each selector.
   */
  async #bindPods(choices: Targets): Promise<NonNullable<Membership['pods']>> {
    const { pods } = this.#sources.faults;
    const candidates = new Map<PodChoice, readonly string[]>();
    for (const choice of choices.filter((each) => this.#isOfPods(each))) {
      if (choice.type === 'name') await pods.bind(choice.name);
      if (choice.type !== 'pods') continue;
      const found = await this.#sources.findPods(choice.pods);
      for (const pod of found) await pods.bind(pod.name, [pod]);
      candidates.set(
        choice.pods,
        found.map(({ name }) => name),
      );
    }
    return candidates;
  }
}
