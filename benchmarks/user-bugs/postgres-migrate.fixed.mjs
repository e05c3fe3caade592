import { migrateTest } from './postgres-migrate.mjs';

export default migrateTest(false);
