// The test of all features of service.mjs: two replicas, and a database with a claim.
import { deploy, envOf, thingsTest, volumeAt } from '../services/things-test.mjs';

const deployDatabase = (cluster) =>
  deploy(cluster, 'db', 5432, {
    image: 'postgres',
    env: envOf({ POSTGRES_HOST_AUTH_METHOD: 'trust' }),
    readinessProbe: { exec: { command: ['pg_isready', '-U', 'postgres'] }, periodSeconds: 1 },
    ...volumeAt('/var/lib/postgresql/data'),
  });

export const serviceTest = (feature, hasBug) =>
  thingsTest(feature, hasBug, { images: { app: import.meta.resolve('./service.mjs') }, deployDatabase });
