/**
 * The type in which each CEL library (strings, lists, URLs and so on) declares its functions. For example,
 * `{ trim: [['string.() string', run]] }` declares a method of strings that takes no arguments and returns a string.
 */
import type { CelValue } from './values.ts';

/** An implementation. The signature determines its arguments. */
export type Run = (...values: never[]) => CelValue;

/** Signatures in the notation of types.ts, each with its implementation. */
export type FunctionTable = Readonly<Record<string, readonly (readonly [signature: string, run: Run])[]>>;
