/** The thread of one master's API: the gateway and the API server. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { apiServerRole } from '../apiserver/main.ts';
import { gatewayRole } from '../gateway/main.ts';

runWorker([apiServerRole, gatewayRole]);
