/** An actor that holds a lock or a leadership, and writes values one after another; see fenced-writes.test.ts. */
import { firstValueFrom, tap } from 'rxjs';
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, (context) => {
  let handle = null;
  const write = async (values) => {
    const held = handle;
    const outcomes = [];
    for (const value of values) {
      const failed = ({ definite }) => (definite ? 'refused' : 'indeterminate');
      outcomes.push(await firstValueFrom(held.put$('key', value)).then(() => 'applied', failed));
    }
    return outcomes;
  };
  return { run: () => context[context.args]('job').pipe(tap((next) => (handle = next))), asks: { write } };
});
