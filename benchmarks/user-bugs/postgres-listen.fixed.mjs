import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('listen', false);
