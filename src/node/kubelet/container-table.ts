/**
 * The table in which a container runtime keeps its containers by id. It also generates the runtime's ids for
 * containers, sandboxes and images: a per-runtime prefix followed by a counter of eight hex digits.
 */
import { assert } from '../../base/assert.ts';
import type { ContainerConfig, RuntimeContainer } from '../../kubernetes/protocol/runtime.ts';

interface ContainerEntry {
  readonly id: string;
  readonly sandboxId: string;
  readonly config: ContainerConfig;
  readonly state: RuntimeContainer['state'];
  status(): RuntimeContainer;
}

export class ContainerTable<Container extends ContainerEntry> {
  readonly #idPrefix: string;
  readonly #byId = new Map<string, Container>();
  #lastId = 0;

  /** `idPrefix` is hexadecimal and differs between nodes and between restarts of a runtime. */
  constructor(idPrefix: string) {
    this.#idPrefix = idPrefix;
  }

  newId(): string {
    this.#lastId += 1;
    return `${this.#idPrefix}${this.#lastId.toString(16).padStart(8, '0')}`;
  }

  get(id: string): Container | undefined {
    return this.#byId.get(id);
  }

  running(id: string): Container | undefined {
    const container = this.#byId.get(id);
    return container?.state === 'running' ? container : undefined;
  }

  add(container: Container): void {
    assert(!this.#byId.has(container.id), 'a container has an id of its own', { id: container.id });
    this.#byId.set(container.id, container);
  }

  delete(id: string): void {
    this.#byId.delete(id);
  }

  all(): readonly Container[] {
    return [...this.#byId.values()];
  }

  statuses(): readonly RuntimeContainer[] {
    return this.all().map((container) => container.status());
  }

  inSandbox(sandboxId: string): readonly Container[] {
    return this.all().filter((container) => container.sandboxId === sandboxId);
  }

  /** Finds a container with the same name and attempt, so that a retried `createContainer` request is idempotent. */
  madeBefore(sandboxId: string, { name, attempt }: ContainerConfig): Container | undefined {
    return this.inSandbox(sandboxId).find(({ config }) => config.name === name && config.attempt === attempt);
  }
}
