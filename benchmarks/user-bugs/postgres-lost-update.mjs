// Each deposit adds to the balance of an account.
// Bug: the transaction reads the balance without a lock, so a concurrent deposit is overwritten.
// Cause: the trace shows that both replicas update the account.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('lost-update', true);

export const faults = {
  steps: [
    { when: 'any pod sends SQL BEGIN', skip: 4, delay: 'that request', by: '1400ms' },
    { when: 'any pod sends SQL UPDATE account', skip: 4, delay: 'that request', by: '1400ms' },
  ],
};
export const symptom = /balance \d+ deposits/;
export const cause = [/app-0[^\n]*UPDATE account/, /app-1[^\n]*UPDATE account/];
