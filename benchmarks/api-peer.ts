/**
 * Compares 1 and 3 masters with as many kube-apiservers and etcd members, and the CPU time of a GET with that of bare
 * `node:https`. All servers sync their disks. Clusters are started by the CLI, and get requests at their usual address.
 * KUBEBUILDER_ASSETS names the folder with the programs `etcd` and `kube-apiserver`. `npm run bench -- api-peer`.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  connectionCounts,
  measureFirstCreates,
  measureGets,
  measureLaterRequests,
  objectBytes,
  type Row,
} from './api-load.ts';
import { startBareServer } from './bare-server.ts';
import { startByCommand } from './command-cluster.ts';
import type { Server } from './h2load.ts';
import { findPrograms, startKubeApiservers } from './kube-apiserver.ts';
import { needProgram } from './programs.ts';
import { releases, spreadOf, turnsOf } from './rounds.ts';
import { type Figure, median } from './statistics.ts';

type Start = (folder: string) => Promise<Server & AsyncDisposable>;

interface Contender {
  readonly name: string;
  readonly measure: () => Promise<Row[]>;
}

interface Sample extends Row {
  readonly contender: string;
}

const real = 'kube-apiserver';
const bare = 'node:https';

export async function benchApiPeer(): Promise<Figure[]> {
  needProgram('h2load');
  const programs = findPrograms();
  const figures: Figure[] = [];
  for (const masters of [1, 3]) {
    const contenders: Contender[] = [
      { name: real, measure: () => measureServer((folder) => startKubeApiservers(programs, folder, masters)) },
    ];
    for (const { name, root } of releases()) {
      const start: Start = (folder) => startByCommand(masters, 0, ['--data-dir', folder], root);
      // The first start of a build writes its code cache.
      await withServer(start, async () => []);
      contenders.push({ name, measure: () => measureServer(start) });
    }
    if (masters === 1) contenders.push({ name: bare, measure: measureBareServer });
    const samples: Sample[] = [];
    for (const { name, measure } of turnsOf(contenders)) {
      samples.push(...(await measure()).map((row) => ({ contender: name, ...row })));
    }
    figures.push(...figuresOf(masters === 1 ? '1 master' : `${masters} masters`, samples));
  }
  return figures;
}

/** Each row of first creates has a new server. The last of them also gets the later requests. */
async function measureServer(start: Start): Promise<Row[]> {
  const [one, many] = connectionCounts;
  return [
    ...(await withServer(start, async (server) => [await measureFirstCreates(server, one)])),
    ...(await withServer(start, async (server) => [
      await measureFirstCreates(server, many),
      ...(await measureLaterRequests(server)),
    ])),
  ];
}

function measureBareServer(): Promise<Row[]> {
  return withServer(
    () => startBareServer(objectBytes),
    (server) => measureGets(server, '/'),
  );
}

async function withServer(start: Start, measure: (server: Server) => Promise<Row[]>): Promise<Row[]> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-peer-'));
  try {
    await using server = await start(folder);
    return await measure(server);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Returns a figure for each row and contender. A release has its ratio to the others, from the medians. */
function figuresOf(size: string, samples: readonly Sample[]): Figure[] {
  const titleOf = ({ operation, connections }: Row): string =>
    `${size}, ${operation}, ${connections} connection${connections === 1 ? '' : 's'}`;
  return [...new Set(samples.map(titleOf))].flatMap((title) => {
    const of = (name: string): Row[] => samples.filter((row) => row.contender === name && titleOf(row) === title);
    const ratios = (other: string, field: 'perSecond' | 'processorUs', suffix: string): Figure[] =>
      releases().map(({ name }) => ({
        name: `${title}: ${name}, ${suffix}`,
        value: medianIn(of(name), field) / medianIn(of(other), field),
        unit: `of ${other}`,
      }));
    const names = [...releases().map(({ name }) => name), real, bare].filter((name) => of(name).length > 0);
    return [
      ...names.map((name) => rateFigure(`${title}: ${name}`, of(name))),
      ...ratios(real, 'perSecond', 'rate'),
      ...(names.includes(bare) ? ratios(bare, 'processorUs', 'CPU time') : []),
    ];
  });
}

function rateFigure(name: string, rows: readonly Row[]): Figure {
  const spread = (field: 'perSecond' | 'processorUs'): string => spreadOf(rows.map((row) => row[field]));
  const note = [
    `CPU ${Math.round(medianIn(rows, 'processorUs'))} µs`,
    `p50 ${medianIn(rows, 'medianMs').toFixed(2)} ms, p99 ${medianIn(rows, 'p99Ms').toFixed(2)} ms`,
    `spread: rate ${spread('perSecond')}, CPU ${spread('processorUs')}`,
  ].join('; ');
  return { name, value: medianIn(rows, 'perSecond'), unit: '/s', note };
}

function medianIn(rows: readonly Row[], field: Exclude<keyof Row, 'operation'>): number {
  return median(rows.map((row) => row[field]));
}
