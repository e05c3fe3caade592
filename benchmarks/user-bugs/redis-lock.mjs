// Items are added to a cart under a lock of SET NX PX.
// Bug: the write does not check the lock, so a holder that was paused overwrites the items of its successors.
// Cause: the trace shows that the holder is paused or its messages are late, and its write of the cart.
import { serviceTest } from './redis/service-test.mjs';

export default serviceTest('lock', true);

export const faults = { steps: [{ when: 'any pod sends Redis GET cart', skip: 3, pause: 'that member', for: '1s' }] };
export const symptom = /lost id-/;
export const cause = [/pause|late|held/, /SET cart/];
