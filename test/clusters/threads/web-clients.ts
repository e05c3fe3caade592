/** A Deployment with every kind of Service in front of it, and its clients on this machine. */
import { get } from 'node:http';
import { text } from 'node:stream/consumers';

/** The pod `client` is a real program. It ends when each Service has answered with `expected`. */
export const webManifest = (expected: string): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx, readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1 } }] }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: headless }
spec: { clusterIP: None, selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: alias }
spec: { type: ExternalName, externalName: web.default.svc.cluster.local }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web }
spec: { defaultBackend: { service: { name: web, port: { number: 80 } } } }
---
apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  runtimeClassName: worker
  restartPolicy: Never
  containers:
    - name: client
      image: busybox
      command: [sh, -c, 'for name in web headless alias; do until wget -qO- $name | grep "${expected}"; do sleep 0.1; done; done']
`;

/** Resolves with the body of the response or with the error, over a new connection. */
export function bodyAt(address: string): Promise<string> {
  return new Promise((resolve) => {
    const failed = ({ message }: Error): void => resolve(message);
    get(`http://${address}`, { agent: false }, (response) => void text(response).then(resolve, failed)).on(
      'error',
      failed,
    );
  });
}
