# A shop: nginx serves its page, a few lines of JavaScript take orders, and Redis keeps them on a volume. The parts find each other by DNS names.
# `threemaster demo` runs this shop and buys from it while a master is killed. You can also run it with `kubectl apply -f`.
# The images are those of Docker Hub. With `runtimeClassName: worker`, programs built into Threemaster take their place. With `containers`, or without
# a runtimeClassName in another cluster, the images themselves run.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
apiVersion: v1
kind: Service
metadata:
  name: frontend
  namespace: shop
spec:
  type: LoadBalancer
  selector: { app: frontend }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: v1
kind: Service
metadata:
  name: catalog
  namespace: shop
spec:
  selector: { app: catalog }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: v1
kind: Service
metadata:
  name: checkout
  namespace: shop
spec:
  selector: { app: checkout }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: v1
kind: Service
metadata:
  name: orders
  namespace: shop
spec:
  clusterIP: None
  selector: { app: orders }
  ports: [{ port: 6379 }]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: frontend
  namespace: shop
data:
  # The image replaces the variables, and writes the result to /etc/nginx/conf.d/default.conf.
  default.conf.template: |
    server {
      listen 8080;
      root /usr/share/nginx/html;
      location = /ready { return 200 "well"; }
      location = /version { return 200 "${VERSION}"; }
      location = /prices { proxy_pass http://catalog; }
      location = /sold { proxy_pass http://checkout; }
      location = /buy { proxy_pass http://checkout; }
    }
  index.html: |
    <!doctype html>
    <title>The shop</title>
    <style>body { font: 18px system-ui; margin: 3rem } button { font: inherit; margin-right: 1rem }</style>
    <h1>The shop</h1>
    <p id="products"></p>
    <p><span id="sold">0</span> sold</p>
    <footer>version <span id="version"></span></footer>
    <script type="module">
      const find = (id) => document.getElementById(id);
      const read = async (path) => (await fetch(path)).text();
      const show = async (id) => (find(id).textContent = await read(id));
      for (const [name, price] of Object.entries(JSON.parse(await read('prices')))) {
        const button = document.createElement('button');
        button.textContent = `${name} for ${price}`;
        button.onclick = async () => {
          await fetch(`buy?product=${name}`, { method: 'POST' });
          await show('sold');
        };
        find('products').append(button);
      }
      await Promise.all([show('sold'), show('version')]);
    </script>
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: catalog
  namespace: shop
data:
  default.conf: |
    server {
      listen 8080;
      default_type application/json;
      location = /ready { return 200 "{}"; }
      location = /prices { return 200 '{ "apple": 2, "bread": 3, "cheese": 7 }'; }
    }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkout
  namespace: shop
data:
  main.mjs: |
    // Takes orders. The price comes from the catalog, and Redis keeps the order.
    import { randomUUID } from 'node:crypto';
    import { createServer } from 'node:http';
    import { connect } from 'node:net';

    // Sends a command to Redis. Resolves with its reply, which is a number for all commands that are used here.
    function redis(...words) {
      return new Promise((resolve, reject) => {
        const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
        const socket = connect(6379, 'orders-0.orders', () => socket.write(`*${words.length}\r\n${parts.join('')}`));
        socket.once('data', (reply) => {
          socket.destroy();
          const [, number] = /^:(\d+)/.exec(reply) ?? [];
          if (number === undefined) reject(new Error(`Redis replied ${reply}`));
          else resolve(Number(number));
        });
        socket.once('error', reject);
        socket.once('close', () => reject(new Error('Redis has closed the connection')));
      });
    }

    async function order(product) {
      const reply = await fetch('http://catalog/prices', { headers: { connection: 'close' } });
      const price = (await reply.json())[product];
      if (price === undefined) return null;
      const taken = { id: randomUUID(), product, price };
      await redis('HSET', 'orders', taken.id, JSON.stringify(taken));
      return taken;
    }

    async function replyTo({ method, url }) {
      const { pathname, searchParams } = new URL(url, 'http://checkout');
      if (pathname === '/ready') return 'well';
      if (pathname === '/sold') return redis('HLEN', 'orders');
      return pathname === '/buy' && method === 'POST' ? order(searchParams.get('product')) : null;
    }

    const server = createServer(async (request, response) => {
      try {
        const reply = await replyTo(request);
        response.writeHead(reply === null ? 404 : 200, { 'content-type': 'application/json' });
        response.end(JSON.stringify(reply));
      } catch (error) {
        response.writeHead(502).end(`${error.message}\n`);
      }
    });
    server.listen(8080);
    // Requests that have begun are completed first.
    process.on('SIGTERM', () => server.close(() => process.exit(0)));
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: shop
  labels: { app: frontend }
spec:
  replicas: 2
  selector:
    matchLabels: { app: frontend }
  template:
    metadata:
      labels: { app: frontend, tier: web }
    spec:
      runtimeClassName: worker
      volumes:
        - name: files
          configMap: { name: frontend }
      containers:
        - name: frontend
          image: nginx:1-alpine
          env: [{ name: VERSION, value: "1" }]
          ports: [{ containerPort: 8080 }]
          volumeMounts:
            - { name: files, mountPath: /etc/nginx/templates/default.conf.template, subPath: default.conf.template }
            - { name: files, mountPath: /usr/share/nginx/html/index.html, subPath: index.html }
          # New connections arrive until all nodes know that the pod ends.
          lifecycle:
            preStop:
              sleep: { seconds: 2 }
          readinessProbe:
            httpGet: { path: /ready, port: 8080 }
            periodSeconds: 1
          resources:
            requests: { cpu: 50m, memory: 32Mi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: shop
  labels: { app: catalog }
spec:
  replicas: 1
  selector:
    matchLabels: { app: catalog }
  template:
    metadata:
      labels: { app: catalog, tier: backend }
    spec:
      runtimeClassName: worker
      volumes:
        - name: settings
          configMap: { name: catalog }
      containers:
        - name: catalog
          image: nginx:1-alpine
          ports: [{ containerPort: 8080 }]
          volumeMounts: [{ name: settings, mountPath: /etc/nginx/conf.d }]
          readinessProbe:
            httpGet: { path: /ready, port: 8080 }
            periodSeconds: 1
          resources:
            requests: { cpu: 50m, memory: 32Mi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: shop
  labels: { app: checkout }
spec:
  replicas: 1
  selector:
    matchLabels: { app: checkout }
  template:
    metadata:
      labels: { app: checkout, tier: backend }
    spec:
      runtimeClassName: worker
      volumes:
        - name: code
          configMap: { name: checkout }
      containers:
        - name: checkout
          image: node:26-alpine
          command: [node, /app/main.mjs]
          ports: [{ containerPort: 8080 }]
          volumeMounts: [{ name: code, mountPath: /app }]
          readinessProbe:
            httpGet: { path: /ready, port: 8080 }
            periodSeconds: 1
          resources:
            requests: { cpu: 50m, memory: 32Mi }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders
  namespace: shop
spec:
  serviceName: orders
  replicas: 1
  selector:
    matchLabels: { app: orders }
  template:
    metadata:
      labels: { app: orders, tier: storage }
    spec:
      runtimeClassName: worker
      containers:
        - name: orders
          image: redis:8-alpine
          args: [redis-server, --appendonly, "yes", --protected-mode, "no"]
          ports: [{ containerPort: 6379 }]
          volumeMounts: [{ name: data, mountPath: /data }]
          readinessProbe:
            tcpSocket: { port: 6379 }
            periodSeconds: 1
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 100Mi }
