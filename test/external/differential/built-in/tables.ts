/** Cases for the cells of tables: an example is created with a few changes, gets its status, and is read as a table. */
import type { Area } from '../areas.ts';
import { namespace, patchTypes, type Request } from '../request.ts';
import { examplesFor } from './cases.ts';
import { generateEdit } from './edits.ts';
import { readApi } from './schemas.ts';

const table = { Accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' };

export const tables: Area = {
  name: 'tables',
  weight: 1,
  async prepare(real, only) {
    const subjects = (await readApi(real)).resources
      .filter(({ name, verbs }) => only.test(name) && verbs.includes('watch'))
      .flatMap((resource) => examplesFor(resource).map((example) => ({ resource, example })));
    return (random) => {
      const { resource, example } = random.pick(subjects);
      const { apiVersion, kind, root, name, isNamespaced, schema, subresources } = resource;
      const body = { apiVersion, kind, ...example, metadata: { name: 'a', ...example.metadata } };
      const collection = `${root}${isNamespaced ? `/namespaces/${namespace}` : ''}/${name}`;
      const path = `${collection}/${body.metadata.name}`;
      const edits = (below: readonly string[]) => [generateEdit(random, body, schema, below)];
      const read: Request = { method: 'GET', path, headers: table, query: { includeObject: 'None' } };
      const status: Request = {
        method: 'PATCH',
        path: `${path}/status`,
        headers: { 'Content-Type': patchTypes.merge },
        body: { status: body.status ?? {} },
      };
      return [
        { method: 'POST', path: collection, body, edits: edits([]) },
        { method: 'POST', path: collection, body },
        read,
        ...(subresources.includes('status') ? [status, read, { ...status, edits: edits(['status']) }, read] : []),
        { method: 'DELETE', path },
        read,
      ];
    };
  },
};
