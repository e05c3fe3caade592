/** The program for the name of an image under the runtime `worker`. */
import { describe, expect, test } from 'vitest';
import { findImage } from '../../../../src/additions/containers/programs/images.ts';

function meaning(image: string, images: Readonly<Record<string, string>> = {}): string {
  const found = findImage(image, images);
  return found.type === 'builtIn' ? found.name : found.type;
}

describe('names of images', () => {
  test.each([
    ['busybox', 'shell'],
    ['busybox:1.36@sha256:00', 'shell'],
    ['docker.io/library/alpine:3', 'shell'],
    ['quay.io/libpod/busybox', 'shell'],
    ['public.ecr.aws/docker/library/nginx:1.29-alpine', 'nginx'],
    ['docker.io/httpd', 'httpd'],
    ['redis:7', 'server'],
    ['docker.io/valkey/valkey:9', 'server'],
    ['threemaster/redis', 'redis'],
    ['threemaster/kv', 'kv'],
    ['registry.k8s.io/e2e-test-images/agnhost:2.53', 'agnhost'],
    ['k8s.gcr.io/e2e-test-images/agnhost:2.39', 'agnhost'],
    ['gcr.io/kubernetes-e2e-test-images/agnhost:2.8', 'agnhost'],
    ['us.gcr.io/k8s-artifacts-prod/e2e-test-images/agnhost:2.13', 'agnhost'],
    ['registry.k8s.io/e2e-test-images/nginx:1.14-4', 'nginx'],
    ['registry.k8s.io/pause:3.10', 'pause'],
    ['gcr.io/google_containers/pause-amd64:3.1', 'pause'],
    ['gcr.io/kubernetes-e2e-test-images/mounttest:1.0', 'mounttest'],
    ['k8s.gcr.io/serve_hostname:1.4', 'serve-hostname'],
    ['registry.k8s.io/nginx-slim:0.24', 'nginx'],
    ['gcr.io/google_containers/nginx-slim:0.8', 'nginx'],
    ['registry.k8s.io/hpa-example', 'hpa-example'],
    ['k8s.gcr.io/echoserver:1.4', 'echoserver'],
    ['gcr.io/google-samples/hello-app:1.0', 'hello-app'],
    ['us-docker.pkg.dev/google-samples/containers/gke/hello-app:2.0', 'hello-app-2'],
    ['gcr.io/google_samples/node-hello:1.0', 'node-hello'],
    ['docker.io/node:22', 'node'],
    ['public.ecr.aws/docker/library/node', 'node'],
    // What nobody published is looked for in its registry, or nowhere.
    ['registry.k8s.io/kube-proxy', 'unknown'],
    ['ghcr.io/me/nginx', 'unknown'],
    ['docker.io/me/redis', 'unknown'],
    ['constructor', 'unknown'],
    ['gcr.io/google-samples/constructor', 'unknown'],
    ['registry.k8s.io/toString', 'unknown'],
  ])('%s is %s', (image, program) => {
    expect(meaning(image)).toBe(program);
  });

  test('user-defined names take precedence', () => {
    expect(meaning('nginx:1', { nginx: 'file:///own.mjs' })).toBe('module');
  });
});
