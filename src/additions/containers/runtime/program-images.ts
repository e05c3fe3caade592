/**
 * The part of a node's container runtime that keeps track of the images pulled for real containers. It does no I/O: the
 * Programs port pulls the images and stores their files.
 */

import { normalizeImageName } from '../../../kubernetes/kinds/pod/image-name.ts';
import type { ProgramType } from '../../../kubernetes/ports/programs-port.ts';
import type { RuntimeImage, RuntimeProtocol } from '../../../kubernetes/protocol/runtime.ts';
import type { Completion, PortCalls } from '../../../node/containers/port-calls.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { ReplyOf, RequestOf } from '../../../runtime/actor/protocol.ts';

type Asks = RuntimeProtocol['asks'];

export class ProgramImages {
  readonly #calls: PortCalls;
  /** By runtime and name. */
  readonly #known = new Map<string, { readonly image: string; readonly imageId: string; readonly note: string }>();

  /** The sizes in bytes of images from a registry, by id. If a tag changes to another image, both are kept. */
  readonly #held = new Map<string, number>();

  constructor(calls: PortCalls) {
    this.#calls = calls;
  }

  /**
   * Responds with whether the node has an image. An image that the option `images` maps to a local project is on every
   * node, as if it had been built there.
   */
  status(
    type: ProgramType,
    { image, neverPulls }: RequestOf<Asks['imageStatus']>,
    respond: (outcome: ReplyOf<Asks['imageStatus']>) => void,
  ): readonly Effect[] {
    const { imageId = null, note = '' } = this.#known.get(keyOf(type, image)) ?? {};
    if (imageId !== null || neverPulls !== true || type !== 'worker') {
      respond({ type: 'done', imageId, note });
      return [];
    }
    const command = { type: 'findImage', program: type, image, credentials: [], onlyMapped: true } as const;
    return [
      this.#calls.call(command, (found) =>
        respond({ type: 'done', imageId: found.type === 'image' ? imageIdOf(image) : null, note }),
      ),
    ];
  }

  /** Returns the images from a registry. Modules and programs of the host are available on every node. */
  held(): readonly RuntimeImage[] {
    return Array.from(this.#held, ([id, sizeBytes]) => ({ id, names: [id, ...this.#tagsOf(id)], sizeBytes }));
  }

  pull(
    type: ProgramType,
    { image, credentials = [] }: Pick<RequestOf<Asks['pullImage']>, 'image' | 'credentials'>,
    respond: (outcome: ReplyOf<Asks['pullImage']>) => void,
  ): Effect {
    return this.#calls.call({ type: 'findImage', program: type, image, credentials }, (completion: Completion) => {
      if (completion.type === 'image') {
        const { sizeBytes, note } = completion;
        const imageId = completion.imageId === '' ? imageIdOf(image) : completion.imageId;
        this.#known.set(keyOf(type, image), { image, imageId, note });
        if (completion.imageId !== '') this.#held.set(imageId, sizeBytes);
        return respond({ type: 'done', imageId, sizeBytes, note });
      }
      const reason = completion.type === 'failed' ? completion.message : 'no response';
      return respond({ type: 'failed', code: 'pullFailed', message: `failed to pull image "${image}": ${reason}` });
    });
  }

  #tagsOf(id: string): readonly string[] {
    const named = [...this.#known.values()].filter(({ image, imageId }) => imageId === id && !image.includes('@'));
    return [...new Set(named.map(({ image }) => normalizeImageName(image)))];
  }
}

function keyOf(type: ProgramType, image: string): string {
  return `${type} ${image}`;
}

function imageIdOf(image: string): string {
  return `threemaster://${image}`;
}
