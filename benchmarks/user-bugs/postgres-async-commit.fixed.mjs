import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('async-commit', false);
