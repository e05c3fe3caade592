// Orders are acknowledged when the master has synced them. Three Sentinels watch it and its replica.
// Bug: the service does not WAIT for the replica, so a failover loses an acknowledged order.
// Cause: the trace shows the write of the order, and that the Sentinels switch to the replica.
import { serviceTest } from './redis/service-test.mjs';

export default serviceTest('failover', true);

export const faults = {
  steps: [{ at: '1s', partition: ['pod/db-0', ['pod/standby-0', 'every pod with app=sentinel']], for: '5s' }],
};
export const symptom = /lost id-/;
export const cause = [
  /lost (id-\d+)[^]*SADD orders \["\1"/,
  /logs .*(?:switch-master|MASTER MODE)|(?:REPLICA|SLAVE)OF/,
];
