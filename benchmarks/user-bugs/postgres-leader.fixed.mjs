import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('leader', false);
