// An init container. Sentinel rewrites its configuration, so that cannot stay in a ConfigMap.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const [from, to] = ['/etc/redis/sentinel.conf', '/data/sentinel.conf'];
if (!existsSync(to)) writeFileSync(to, readFileSync(from), { flush: true });
