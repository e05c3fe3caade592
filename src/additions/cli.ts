/** Joins the additions to the CLI, and to its clusters. Each is loaded at its first use. */
import './cluster.ts';
import { cliAdditions } from '../cli/cli-additions.ts';

cliAdditions.provide({
  async run(context, invocation, version) {
    switch (invocation.type) {
      case 'playground':
        return (await import('./pages/cli.ts')).writePlayground(context.terminal, invocation.file);
      case 'push': {
        const { pushFolder } = await import('./containers/cli/push.ts');
        return pushFolder(context, invocation.name, invocation.request, invocation.output);
      }
      case 'image': {
        const { manageImages } = await import('./containers/cli/images.ts');
        return manageImages(context, invocation.name, invocation.request, invocation.output);
      }
      case 'envtest':
        return (await import('./operators/envtest/make-programs.ts')).printPrograms(context, version, invocation);
    }
  },
  prepareLab: () => import('./lab.ts'),
  testOperator: async (...call) => (await import('./operators/cli.ts')).testOperator(...call),
  replayOperator: async (...call) => (await import('./operators/cli.ts')).replayOperator(...call),
  blockerOfContainers: async () => (await import('./containers/linux/node-namespaces.ts')).blockerOfContainers(),
});
