/** A stand-in for `curl` in the built-in shell, with the options that are common in probes, hooks and tests. */
import { posix } from 'node:path';
import { type Options, optionTable, readOptions } from '../interpreter/options.ts';
import { UsageError } from '../interpreter/tool.ts';
import type { AsyncCall, AsyncTool } from './async-tool.ts';
import { delay } from './delay.ts';
import { type Fetch, fetchUrl, headersOf, headOf, reasonOf } from './network-tools.ts';

const curlOptions =
  optionTable(`s,silent f,fail fail-with-body L,location k,insecure i,include I,head X,request= H,header= d,data= data-raw= data-binary=
  data-urlencode= G,get o,output= O,remote-name m,max-time= connect-timeout= w,write-out= S,show-error v,verbose u,user= A,user-agent= e,referer= b,cookie=
  cacert= retry= retry-delay= retry-max-time= retry-connrefused retry-all-errors N,no-buffer 4,ipv4 6,ipv6 0,http1.0 http1.1 g,globoff no-progress-meter
  url= noproxy= compressed q,disable #,progress-bar json= T,upload-file= D,dump-header= resolve= E,cert= key= oauth2-bearer= max-redirs=
  c,cookie-jar= interface= local-port= http2 http3 tlsv1.0 tlsv1.1 tlsv1.2 tlsv1.3 tls-max= ssl-reqd create-dirs R,remote-time n,netrc path-as-is
  j,junk-session-cookies Z,parallel tcp-nodelay keepalive-time= no-keepalive x,proxy= styled-output no-styled-output`);

const dataOptions: ReadonlySet<string> = new Set(['d', 'data-raw', 'data-binary', 'data-urlencode', 'json']);

export const curl: AsyncTool = async (call) => {
  const options = readOptions(call.args, curlOptions);
  const addresses = [...options.values('url'), ...options.operands];
  if (addresses.length === 0) throw new UsageError('no URL specified');
  let code = 0;
  for (const address of addresses) code = await transfer(call, options, address);
  return code;
};

async function transfer(call: AsyncCall, options: Options, address: string): Promise<number> {
  const data = await dataOf(call, options);
  const url =
    options.has('G') && data !== null
      ? `${address}${address.includes('?') ? '&' : '?'}${data.toString('utf8')}`
      : address;
  const upload = options.value('T');
  const body = upload !== undefined ? await contentOf(call, upload) : options.has('G') ? null : data;
  const read = async (name: string): Promise<string | undefined> =>
    options.has(name) ? await call.fs.readText(options.value(name) ?? '') : undefined;
  const files = { ca: await read('cacert'), cert: await read('E'), key: await read('key') };
  const asked: Fetch = {
    url,
    method:
      options.value('X') ?? (options.has('I') ? 'HEAD' : upload !== undefined ? 'PUT' : body === null ? 'GET' : 'POST'),
    headers: headersFor(options, body !== null),
    body: body ?? undefined,
    timeoutMs: Number(options.value('m') ?? options.value('connect-timeout') ?? 0) * 1_000,
    followsRedirects: options.has('L'),
    rejectUnauthorized: !options.has('k'),
    ca: files.ca,
    ...(files.cert === undefined ? {} : { cert: files.cert, key: files.key ?? files.cert }),
    addresses: new Map(options.values('resolve').map(addressIn)),
  };
  const retries = Number(options.value('retry') ?? 0);
  for (let tries = 0; ; tries += 1) {
    try {
      const response = await fetchUrl(call, asked);
      const isTransient = [408, 429, 500, 502, 503, 504].includes(response.statusCode ?? 0);
      if (tries >= retries || !isTransient) return await show(call, options, url, response);
      response.resume();
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const isWorthIt = code !== 'ECONNREFUSED' || options.has('retry-connrefused', 'retry-all-errors');
      if (tries >= retries || !isWorthIt) return await fail(call, options, error, asked.timeoutMs);
    }
    await delay(Number(options.value('retry-delay') ?? Math.min(2 ** tries, 600)) * 1_000, {
      signal: call.over,
    });
  }
}

/** Parses `HOST:PORT:ADDRESS`. */
function addressIn(text: string): readonly [place: string, address: string] {
  const [, place = '', address = ''] = /^\+?([^:]*:\d+):\[?([^\],]*)/.exec(text) ?? [];
  return [place, address];
}

async function contentOf(call: AsyncCall, path: string): Promise<Uint8Array> {
  return path === '-' ? await call.input() : await call.fs.readFile(path);
}

/** Returns the data to send, or null if there is none. `@` precedes the name of a file. */
async function dataOf(call: AsyncCall, options: Options): Promise<Buffer | null> {
  const parts: Uint8Array[] = [];
  for (const [name, value] of options.given) {
    if (!dataOptions.has(name)) continue;
    if (parts.length > 0 && name !== 'json') parts.push(Buffer.from('&'));
    if (name === 'data-urlencode') {
      const [, key = '', text = ''] = /^([^=]*=)?([^]*)$/.exec(value) ?? [];
      parts.push(Buffer.from((key === '=' ? '' : key) + encodeURIComponent(text)));
    } else if (!value.startsWith('@') || name === 'data-raw') parts.push(Buffer.from(value));
    else parts.push(await contentOf(call, value.slice(1)));
  }
  return parts.length === 0 ? null : Buffer.concat(parts);
}

function headersFor(options: Options, hasBody: boolean): Record<string, string> {
  const own = headersOf(options.values('H'));
  const names = new Set(Object.keys(own).map((name) => name.toLowerCase()));
  const user = options.value('u');
  const token = options.value('oauth2-bearer');
  const isJson = options.has('json');
  const hasForm = hasBody && !options.has('T');
  const usual: Readonly<Record<string, string | undefined>> = {
    'User-Agent': options.value('A') ?? 'curl/8',
    Referer: options.value('e'),
    Cookie: options.value('b'),
    Authorization:
      token !== undefined
        ? `Bearer ${token}`
        : user === undefined
          ? undefined
          : `Basic ${Buffer.from(user).toString('base64')}`,
    Accept: isJson ? 'application/json' : undefined,
    'Content-Type': isJson ? 'application/json' : hasForm ? 'application/x-www-form-urlencoded' : undefined,
  };
  const more = Object.entries(usual).filter(([name, value]) => value !== undefined && !names.has(name.toLowerCase()));
  return { ...(Object.fromEntries(more) as Record<string, string>), ...own };
}

/** Writes the response to its destination and resolves with the exit code. */
async function show(
  call: AsyncCall,
  options: Options,
  url: string,
  response: Awaited<ReturnType<typeof fetchUrl>>,
): Promise<number> {
  const { statusCode: status = 0 } = response;
  const hasFailed = options.has('f', 'fail-with-body') && status >= 400;
  if (hasFailed && (!options.has('s') || options.has('S')))
    await call.stderr.write(`curl: (22) The requested URL returned error: ${status}\n`);
  if (hasFailed && options.has('f')) {
    response.resume();
    await tell(call, options, status, 0);
    return 22;
  }
  if (options.has('v')) await call.stderr.write(`< ${headOf(response).trimEnd().replaceAll('\r\n', '\n< ')}\n<\n`);
  const remoteName = posix.basename(new URL(/^https?:/.test(url) ? url : `http://${url}`).pathname);
  const output = options.value('o') ?? (options.has('O') ? remoteName : '-');
  const writer = output === '-' ? null : call.create(output);
  const target = writer ?? call.stdout;
  if (options.has('i', 'I')) await target.write(headOf(response));
  const heads = options.value('D');
  if (heads !== undefined) {
    const file = heads === '-' ? null : call.create(heads);
    await (file ?? call.stdout).write(headOf(response));
    file?.close();
  }
  let bytes = 0;
  for await (const chunk of response) {
    bytes += (chunk as Uint8Array).length;
    await target.write(chunk as Uint8Array);
  }
  writer?.close();
  await tell(call, options, status, bytes);
  return hasFailed ? 22 : 0;
}

async function tell(call: AsyncCall, options: Options, status: number, bytes: number): Promise<void> {
  const values: Readonly<Record<string, string>> = {
    http_code: String(status).padStart(3, '0'),
    response_code: String(status).padStart(3, '0'),
    size_download: String(bytes),
  };
  const text = (options.value('w') ?? '').replaceAll(/%\{(\w+)\}/g, (_found, name: string) => values[name] ?? '');
  await call.stdout.write(text.replaceAll('\\n', '\n').replaceAll('\\t', '\t'));
}

async function fail(call: AsyncCall, options: Options, error: unknown, timeoutMs: number): Promise<number> {
  const { code } = error as NodeJS.ErrnoException;
  if (!options.has('s') || options.has('S')) await call.stderr.write(`curl: ${reasonOf(error)}\n`);
  await tell(call, options, 0, 0);
  if (code === 'ECONNREFUSED') return 7;
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 6;
  return timeoutMs > 0 ? 28 : 56;
}
