import { serviceTest } from './redis/service-test.mjs';

export default serviceTest('job', false);
