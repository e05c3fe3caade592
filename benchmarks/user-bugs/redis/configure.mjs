// An init container that writes the first configuration file of a volume.
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { sync } from '../services/serving.mjs';

if (!existsSync('/data/redis.conf')) {
  writeFileSync('/data/redis.conf.new', process.env.CONFIGURATION, { flush: true });
  renameSync('/data/redis.conf.new', '/data/redis.conf');
}
sync('/data');
