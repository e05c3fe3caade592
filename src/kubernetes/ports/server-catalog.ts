/**
 * Facts about the real database servers that can run in pods: PostgreSQL, Redis and Valkey. The rest of the package
 * reads them here, so that it does not have to load the code of these servers.
 */

export interface ServerFacts {
  /** Also the key of its version in failure files. */
  readonly name: 'postgres' | 'redis' | 'valkey';
  readonly title: string;
  /** As on Docker Hub, without a tag. */
  readonly image: string;
  /** The programs of the image. The first is the server. */
  readonly tools: readonly [string, ...string[]];
  /** Matches a first argument of the container that belongs to the server, and names no other program. */
  readonly serverArgument: RegExp;
  /** The variable whose words the entry point adds to the command. */
  readonly flagsVariable?: string;
  /** That of the image. */
  readonly workingDirectory: string;
  /** Returns the variables of the image with a major version. */
  readonly variables: (major: number | null) => Readonly<Record<string, string>>;
  /** How a user chooses among the machine's versions. */
  readonly choice: string;
  /** The word with which the names of its requests begin, in triggers and traces. */
  readonly protocol: string;
  /** Matches the rest of the name if the request changes no data. */
  readonly reads: RegExp;
}

/** The versions of the machine's servers that the pods of a run have used. */
export type ServerVersions = { readonly [Name in ServerFacts['name']]?: string };

const redisTools = ['redis-server', 'redis-sentinel', 'redis-cli'] as const;
const ofRedis = {
  serverArgument: /^-|\.conf$/,
  workingDirectory: '/data',
  variables: () => ({}),
  choice: 'put its programs first in PATH',
  protocol: 'Redis',
  reads:
    /^(?:[HM]?GET(?:ALL)?|HMGET|H?EXISTS|P?TTL|TYPE|H?KEYS|[HSZ]?SCAN|[HLX]LEN|[SZ]CARD|[LXZ](?:REV)?RANGE\w*|SMEMBERS|SISMEMBER|ZSCORE|XREAD|WATCH|MULTI)\b/,
};

export const servers: readonly ServerFacts[] = [
  {
    name: 'postgres',
    title: 'PostgreSQL',
    image: 'postgres',
    tools: ['postgres', 'pg_isready'],
    serverArgument: /^-/,
    workingDirectory: '/',
    variables: (major) => ({
      PGDATA: `/var/lib/postgresql/${major !== null && major >= 18 ? `${major}/docker` : 'data'}`,
    }),
    choice: 'set PG_CONFIG to its pg_config',
    protocol: 'SQL',
    reads: /^(?:login|BEGIN|START|SELECT|SHOW|SET)\b/,
  },
  { name: 'redis', title: 'Redis', image: 'redis', tools: redisTools, ...ofRedis },
  {
    name: 'valkey',
    title: 'Valkey',
    image: 'valkey/valkey',
    tools: ['valkey-server', 'valkey-sentinel', 'valkey-cli', ...redisTools],
    flagsVariable: 'VALKEY_EXTRA_FLAGS',
    ...ofRedis,
  },
];

/** The programs that are no servers. The shell has them in every image. */
export const serverClients: readonly string[] = [...new Set(servers.flatMap(({ tools }) => tools))].filter((tool) =>
  /(?:-cli|_isready)$/.test(tool),
);

/** The variables by which servers find their programs, beside PATH. */
export const serverVariables: readonly string[] = ['PG_CONFIG'];

export const protocolWords: readonly string[] = [...new Set(servers.map(({ protocol }) => protocol))];

/** Returns the server that has a program. That of the container's own image comes first. */
export function serverOfTool(tool: string, own: ServerFacts | null = null): ServerFacts | null {
  return [own ?? [], servers].flat().find(({ tools }) => tools.includes(tool)) ?? null;
}

/** Returns the major version that the tag of an image names, or null. */
export function majorOf(image: string): number | null {
  const [, major] = /^[^@]*:(\d+)[^/@]*(?:@|$)/.exec(image) ?? [];
  return major === undefined ? null : Number(major);
}

/** Returns the variables that an image sets. `server` is null if it is not that of a server. */
export function variablesOfImage(server: ServerFacts | null, image: string): { name: string; value: string }[] {
  return Object.entries(server?.variables(majorOf(image)) ?? {}).map(([name, value]) => ({ name, value }));
}

/** Returns the command that the entry point of the image makes of its arguments. */
export function entryPointOf(
  { tools, serverArgument, flagsVariable }: ServerFacts,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const program = args[0] === undefined || serverArgument.test(args[0]) ? [tools[0]] : [];
  const flags = (flagsVariable && env[flagsVariable]?.match(/\S+/g)) || [];
  return [...program, ...args, ...flags];
}

/** Returns whether a name such as `SQL SELECT FROM orders` is that of a request which changes no data. */
export function isServerRead(request: string): boolean {
  return servers.some(
    ({ protocol, reads }) => request.startsWith(`${protocol} `) && reads.test(request.slice(protocol.length + 1)),
  );
}

/** Returns a sentence for each server of which a replay has another version than the run that was saved. */
export function versionChanges(saved: ServerVersions, present: ServerVersions = {}): readonly string[] {
  return servers
    .filter(({ name }) => saved[name] && present[name] && saved[name] !== present[name])
    .map(
      ({ name, title, choice }) =>
        `The file is from ${title} ${saved[name]}, and this is ${present[name]}. To use that version, ${choice}.`,
    );
}
