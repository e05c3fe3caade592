/**
 * The entry point of the worker thread that serves one master's API. It runs the API server, and the gateway, which is
 * its HTTPS front end.
 */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { apiServerRole } from '../apiserver/main.ts';
import { gatewayRole } from '../gateway/main.ts';

runWorker([apiServerRole, gatewayRole]);
