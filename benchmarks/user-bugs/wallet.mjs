// A checkout records each payment with a transaction. If the outcome is indeterminate, it reads the key back, and
// tells the customer that the payment was declined if it is not there.
// Bug: the transaction can still commit after that read, so a declined payment is charged. The fix first cancels the
// payment with a transaction that competes for the same key.
// Cause: the trace shows the transaction of the payment, the read-back, and its reply that the key does not exist.
import assert from 'node:assert/strict';
import { isAbsent, putKey, textOf } from 'threemaster';

const decision = (payment, state) => ({
  compares: [isAbsent(payment)],
  success: [putKey(payment, state)],
  failure: [],
});
const isPaid = (found) => found !== undefined && textOf(found) === 'paid';

export function wallet(hasBug) {
  const declined = [];
  async function pay({ cluster: { store }, random }) {
    const payment = `payment/${random.uint32()}`;
    try {
      await store.transaction(decision(payment, 'paid'), { timeoutMs: 500 }); // @pay
    } catch (error) {
      if (error.definite !== false) throw error;
      if (!hasBug) await store.transaction(decision(payment, 'cancelled'));
      if (!isPaid(await store.get(payment))) declined.push(payment); // @verify
    }
  }
  return {
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    seconds: 4,
    settleMs: 2000,
    workloads: [{ run: pay, clients: 2, rate: 10 }],
    async check({ store }) {
      for (const payment of declined) assert(!isPaid(await store.get(payment)), `${payment} was declined but charged`);
    },
  };
}

export default wallet(true);

export const faults = { steps: [{ at: '1s', slowDisk: 'every master', by: '800ms', for: '1s' }] };
export const symptom = /was declined but charged/;
export const cause = [/(payment\/\d+) was declined[^]*\1 = paid.*@pay[^]*\1\b.*@verify[^]*\1 does not exist/];
