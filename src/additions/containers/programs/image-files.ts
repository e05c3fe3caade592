/**
 * The initial files of containers with built-in images, which users can read, change and replace. A built-in image is a
 * JavaScript program of Threemaster that stands in for a well-known image, such as nginx, under the runtime `worker`.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import type { BuiltInImage } from '../../../kubernetes/ports/built-in-images.ts';
import type { MountPoint } from '../../../platform/system/container-path.ts';
import { ContainerPath, mountAt } from '../../../platform/system/container-path.ts';

const welcome = `<!DOCTYPE html>
<html>
<head><title>Welcome to nginx!</title></head>
<body>
<h1>Welcome to nginx!</h1>
<p>This is the first page of threemaster's nginx. Mount files at /usr/share/nginx/html to see yours.</p>
</body>
</html>
`;

const nginxConf = `events {}

http {
    include       /etc/nginx/mime.types;
    default_type  application/octet-stream;
    include /etc/nginx/conf.d/*.conf;
}
`;

const defaultConf = `server {
    listen       80;
    server_name  localhost;

    location / {
        root   /usr/share/nginx/html;
        index  index.html index.htm;
    }
}
`;

/** The images of Kubernetes for tests are made from Alpine Linux. */
const alpine = { 'etc/os-release': 'NAME="Alpine Linux"\nID=alpine\nPRETTY_NAME="Alpine Linux (threemaster)"\n' };

const files: Readonly<Partial<Record<BuiltInImage, Readonly<Record<string, string>>>>> = {
  nginx: {
    'etc/nginx/nginx.conf': nginxConf,
    'etc/nginx/conf.d/default.conf': defaultConf,
    'usr/share/nginx/html/index.html': welcome,
  },
  httpd: {
    'usr/local/apache2/conf/httpd.conf':
      'Listen 80\nDocumentRoot "/usr/local/apache2/htdocs"\nDirectoryIndex index.html\n',
    'usr/local/apache2/htdocs/index.html': '<html><body><h1>It works!</h1></body></html>\n',
  },
  agnhost: alpine,
  kitten: { ...alpine, ...petFiles('kitten') },
  nautilus: { ...alpine, ...petFiles('nautilus') },
};

/** Returns the file that tells which of these images runs. */
function petFiles(name: string): Readonly<Record<string, string>> {
  return { 'data.json': `${JSON.stringify({ image: `${name}.jpg` })}\n` };
}

/** Returns the files of a built-in image by their paths. */
export function filesOf(image: BuiltInImage): Readonly<Record<string, string>> {
  return files[image] ?? {};
}

/** Writes files into the root of a container, except for paths inside of a mount. */
export function layOutFiles(root: string, all: Readonly<Record<string, string>>, mounts: readonly MountPoint[]): void {
  for (const [name, text] of Object.entries(all)) {
    const path = ContainerPath.of(name);
    if (mountAt(path, mounts) !== undefined) continue;
    mkdirSync(path.parent.below(root), { recursive: true });
    writeFileSync(path.below(root), text);
  }
}
