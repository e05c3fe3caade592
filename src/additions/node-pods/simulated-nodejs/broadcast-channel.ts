/**
 * Returns the `BroadcastChannel` class for the Node.js program of a pod in a simulation. Such a program has no threads,
 * so the class only connects the channels that the program's own code has opened.
 */
export function broadcastChannelClass(): object {
  const open = new Set<BroadcastChannel>();

  class BroadcastChannel extends EventTarget {
    readonly name: string;
    onmessage: ((event: Event) => void) | null = null;
    /** Keeps the event loop alive. */
    readonly #timer = setInterval(() => {}, 2 ** 31 - 1);

    constructor(name: unknown) {
      super();
      this.name = `${name}`;
      this.addEventListener('message', (event) => this.onmessage?.(event));
      open.add(this);
    }

    postMessage(message: unknown): void {
      if (!open.has(this)) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
      for (const other of open) {
        if (other === this || other.name !== this.name) continue;
        const event = new MessageEvent('message', { data: structuredClone(message) });
        setImmediate(() => open.has(other) && other.dispatchEvent(event));
      }
    }

    close(): void {
      open.delete(this);
      clearInterval(this.#timer);
    }

    ref(): this {
      this.#timer.ref();
      return this;
    }

    unref(): this {
      this.#timer.unref();
      return this;
    }
  }

  return BroadcastChannel;
}
