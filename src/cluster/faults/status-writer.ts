/**
 * Writes the status of a FaultPlan object whenever it changes. If it changes while a write is in flight, only the
 * latest status is written afterwards. While the cluster cannot write, the writer retries. An object that was created
 * again under the same name is left alone.
 */
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { ApiClient } from '../api/api-client.ts';

const retryMs = 500;

export class StatusWriter {
  readonly #api: Pick<ApiClient, 'get' | 'patch'>;
  readonly #fabric: Pick<FabricClock, 'sleep'>;
  readonly #reference: string;
  readonly #uid: string;
  readonly #isOver: () => boolean;
  #next: object | null = null;
  #writing: Promise<void> = Promise.resolve();
  #isWriting = false;

  constructor(
    { api, fabric }: { readonly api: Pick<ApiClient, 'get' | 'patch'>; readonly fabric: Pick<FabricClock, 'sleep'> },
    reference: string,
    uid: string,
    isOver: () => boolean,
  ) {
    this.#api = api;
    this.#fabric = fabric;
    this.#reference = reference;
    this.#uid = uid;
    this.#isOver = isOver;
  }

  write(status: object): void {
    this.#next = status;
    if (!this.#isWriting) this.#writing = this.#writeAll();
  }

  /** Resolves when the latest status is written, or when nobody needs it any more. */
  settled(): Promise<void> {
    return this.#writing;
  }

  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    while (this.#next !== null && !this.#isOver()) {
      const status = this.#next;
      this.#next = null;
      try {
        const { uid, resourceVersion } = (await this.#api.get(this.#reference)).metadata;
        if (uid !== this.#uid) break;
        await this.#api.patch(this.#reference, { metadata: { resourceVersion }, status }, { subresource: 'status' });
      } catch (error: unknown) {
        if (isNotFound(error)) break;
        this.#next ??= status;
        await this.#fabric.sleep(retryMs);
      }
    }
    this.#isWriting = false;
  }
}
