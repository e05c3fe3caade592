globalThis.hasAwaited = true;
export default await Promise.resolve('awaited');
