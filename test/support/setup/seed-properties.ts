/** Gives each property without a seed of its own the same cases in every run. PROPERTY_SEED chooses other cases. */
import * as fc from 'fast-check';

const text = process.env['PROPERTY_SEED'] ?? '1';
if (!/^-?\d+$/.test(text)) throw new Error(`expected a whole number in PROPERTY_SEED, but got "${text}"`);
fc.configureGlobal({ seed: Number(text) });
