/** The counter of the benchmark `actors` as a plain worker, behind Comlink or behind `postMessage`. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { expose } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';

interface Request {
  readonly amount: number;
}

const port = parentPort as MessagePort;
let count = 0;
const add = ({ amount }: Request) => ({ count: (count += amount) });

if (workerData === 'comlink') expose({ add }, nodeEndpoint(port));
else
  port.on('message', ({ id, request }: { id: number; request: Request }) =>
    port.postMessage({ id, reply: add(request) }),
  );
