/** What the actors that users write as a stream can emit. */
import type { Effect } from '../actor/effect.ts';

/**
 * A line in the cluster's log, a message to another spawned actor (`to` is its name), or a reply made by `answers$`.
 */
export type CustomEffect = Extract<Effect, { readonly type: 'log' | 'send' | 'reply' }>;
