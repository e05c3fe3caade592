/** An actor that asks again and again, without a pause; see flood.test.ts. */
import { ignoreElements, mergeMap, range, repeat } from 'rxjs';
import type { CustomActor } from '../../../../src/index.ts';

const floods: CustomActor = ({ api }) =>
  range(100).pipe(
    mergeMap(() => api.get$('namespace/default').pipe(repeat())),
    ignoreElements(),
  );

export default floods;
