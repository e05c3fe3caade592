/** A program whose event loop turns only every 300 ms, so that messages to its thread queue up. */
setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300), 1);
