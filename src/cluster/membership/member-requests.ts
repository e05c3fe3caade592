/**
 * Carries out the membership requests of etcd clients, such as `etcdctl member add`, by adding, promoting or removing
 * masters. The actor that serves etcd's API forwards them to the main thread.
 */
import type { MemberChangeReply } from '../../kubernetes/protocol/membership.ts';
import type { MemberChange, MemberRefusal } from '../../store/replica/member-change.ts';
import { healthRefusal } from '../../store/replica/member-plan.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import { replicaIdOf } from '../topology/names.ts';
import type { Masters, MastersSources } from './masters.ts';
import { MembershipError } from './membership-error.ts';

type Sources = Pick<MastersSources, 'roster' | 'queue' | 'launcher' | 'status'> & { readonly masters: Masters };

/** Long enough for an election, and shorter than the five seconds for which `etcdctl` waits. */
const healthTimeoutMs = 2_000;

export class MemberRequests {
  readonly #sources: Sources;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Makes a change and resolves with the member or the reason why it was not made. Never rejects. */
  respond(change: MemberChange): Promise<MemberChangeReply> {
    // Each request waits for the one before, so a client that repeats an addition finds the member of its first call.
    return this.#sources.queue
      .change('the change', 'requests of etcd clients', () => this.#carryOut(change))
      .catch(
        (error: Error): MemberRefusal => ({
          reason: error instanceof MembershipError ? error.code : 'failed',
          message: error.message,
        }),
      );
  }

  async #carryOut(change: MemberChange): Promise<MemberChangeReply> {
    const { masters, roster, launcher } = this.#sources;
    if (change.type === 'add')
      return (await this.#refusal(change)) ?? { replica: replicaIdOf(await masters.add(change)) };
    const { replica } = change;
    const name = roster.withPart('store').find((master) => replicaIdOf(master) === replica);
    if (name === undefined) return { reason: 'unknownMember', message: `there is no member ${replica}` };
    const refusal = await this.#refusal(change, name);
    if (refusal !== null) return refusal;
    if (change.type === 'update') {
      await roster.setPeerUrls(name, change.peerUrls);
      await launcher.reconfigure('masters');
    } else await masters[change.type](name);
    return { replica };
  }

  /** Resolves with why a change cannot be made now, or null. `name` is the master that it concerns. */
  async #refusal(change: MemberChange, name?: string): Promise<MemberRefusal | null> {
    const { roster, queue, status } = this.#sources;
    const urls = 'peerUrls' in change ? change.peerUrls : [];
    const owner = roster
      .replicas()
      .find((other) => other !== name && roster.peerUrls(other).some((url) => urls.includes(url)));
    if (owner !== undefined) return { reason: 'peerUrlExists', message: `${owner} has this peer URL` };
    let refusal: MemberRefusal | null = null;
    await waitUntil(new Deadline(queue, healthTimeoutMs), async () => {
      refusal = healthRefusal(change, await status.storeStatuses());
      return refusal === null;
    });
    return refusal;
  }
}
