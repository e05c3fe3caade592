import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('pool-leak', false);
