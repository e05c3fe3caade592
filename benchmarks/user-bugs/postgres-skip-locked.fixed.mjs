import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('skip-locked', false);
