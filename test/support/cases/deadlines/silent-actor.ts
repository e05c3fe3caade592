/** An actor that can sleep, and can leave a request without a reply. */
import { merge, NEVER } from 'rxjs';
import type { CustomActor } from '../../../../src/index.ts';

const silent: CustomActor = ({ answers$, sleep }) =>
  merge(
    answers$('never', () => NEVER),
    answers$('sleep', (durationMs: number) => sleep(durationMs).then(() => null)),
  );

export default silent;
