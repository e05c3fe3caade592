/** A controller with a bug: each of its lives creates another page. */
const page = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'page-', labels: { type: 'page' } } };

export default {
  cluster: { nodes: 0, controllers: [] },
  controller: ({ api }) => api.create(page),
  scenario() {},
  async check({ api }) {
    const { length } = await api.list('configmaps', { selector: 'type=page' });
    if (length !== 1) throw new Error(`${length} pages`);
  },
  settleMs: 4_000,
};
