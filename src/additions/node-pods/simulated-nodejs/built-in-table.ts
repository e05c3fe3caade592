/**
 * Lists what a simulated process (the Node.js program of a pod in a simulation) gets for each built-in module and each
 * global of Node.js. A test compares these lists with the Node.js that runs it.
 */

/**
 * - `pure`: the real functions, which reach nothing outside of the process.
 * - `own`: it has state, of which each container has its own.
 * - `simulated`: its clocks, random numbers, sockets, files or values of the machine come from the simulation.
 * - `refused`: it loads, but the calls that would reach the machine throw.
 */
export type Treatment = 'pure' | 'own' | 'simulated' | 'refused';

export const moduleTable = table({
  pure: `_http_common _http_incoming _http_outgoing _stream_duplex _stream_passthrough _stream_readable
    _stream_transform _stream_wrap _stream_writable _tls_common assert assert/strict buffer constants domain events
    path path/posix path/win32 punycode querystring readline readline/promises repl sea stream stream/consumers
    stream/promises stream/web string_decoder sys test test/reporters url util util/types zlib`,
  own: 'async_hooks console diagnostics_channel module process',
  simulated: `_http_agent _http_client _http_server _tls_wrap crypto dgram dns dns/promises fs fs/promises http http2
    https net os perf_hooks timers timers/promises tls tty v8 vm`,
  refused: 'child_process cluster ffi inspector inspector/promises quic sqlite trace_events wasi worker_threads',
});

export const globalTable = table({
  pure: `AbortController AggregateError Array ArrayBuffer AsyncDisposableStack Atomics BigInt BigInt64Array
    BigUint64Array Blob Boolean Buffer ByteLengthQueuingStrategy CloseEvent CompressionStream CountQueuingStrategy
    Crypto CryptoKey CustomEvent DOMException DataView DecompressionStream DisposableStack Error ErrorEvent EvalError
    EventTarget Float16Array Float32Array Float64Array Function Infinity Int16Array Int32Array Int8Array Iterator JSON
    Map MessageChannel MessageEvent MessagePort NaN Navigator Number Object Performance PerformanceEntry
    PerformanceMeasure PerformanceObserverEntryList PerformanceResourceTiming Promise Proxy QuotaExceededError
    RangeError ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
    ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp Set SharedArrayBuffer
    Storage String SubtleCrypto SuppressedError Symbol SyntaxError TextDecoder TextDecoderStream TextEncoder
    TextEncoderStream TransformStream TransformStreamDefaultController TypeError URIError URL URLPattern
    URLSearchParams Uint16Array Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakRef WeakSet WebAssembly
    WritableStream WritableStreamDefaultController WritableStreamDefaultWriter atob btoa decodeURI decodeURIComponent
    encodeURI encodeURIComponent escape eval isFinite isNaN parseFloat parseInt structuredClone undefined unescape`,
  own: `BroadcastChannel EventSource FinalizationRegistry FormData Headers PerformanceObserver Request Response console
    global globalThis process`,
  simulated: `AbortSignal Date Event File Intl Math PerformanceMark Temporal WebSocket clearImmediate clearInterval
    clearTimeout crypto fetch navigator performance queueMicrotask setImmediate setInterval setTimeout`,
  refused: 'localStorage sessionStorage',
});

function table(rows: Partial<Record<Treatment, string>>): ReadonlyMap<string, Treatment> {
  return new Map(
    Object.entries(rows).flatMap(([treatment, names]) =>
      names.split(/\s+/).map((name) => [name, treatment as Treatment] as const),
    ),
  );
}
