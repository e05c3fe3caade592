/** The dashboard's section about the nodes. Each has a card with a small button for each of its first pods. */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { nodesShownMax } from '../../dashboard/core/limits.ts';
import type { BoardView, NodeView, PodMark, PodsView, Tally } from '../../dashboard/core/messages.ts';
import { isFound, shortPodName } from '../../dashboard/core/search.ts';
import { Section } from '../components/layout.tsx';
import { podResource, useControls } from './context.ts';
import { FaultButtons } from './fault-buttons.tsx';
import { aged, Stale, Troubles } from './stale.tsx';

const podLooks = { ready: 'good', pending: 'poor', 'not ready': 'bad', terminating: 'ending' } as const;
/** The end of a name, which tells the pods of one workload apart, is never cut off. */
const tailLength = 5;

export function Nodes({ board: { cluster, nodes, nowMs } }: { readonly board: BoardView }): VNode {
  const [wanted, want] = useState('');
  const found = nodes.filter(({ name }) => isFound(name, wanted));
  const { unscheduled, stale, rollouts } = cluster;
  const beside = (
    <>
      <p class="soft">
        {tallyText(cluster.nodes)} ready, {tallyText(cluster.pods)} pods ready
      </p>
      <Stale because={aged(stale, nowMs)} />
      <input
        type="search"
        class="end"
        aria-label="Find a node"
        placeholder="Find a node"
        onInput={({ currentTarget }) => want(currentTarget.value)}
      />
    </>
  );
  return (
    <Section title="Nodes" beside={beside}>
      <ul class={`nodes${stale === null ? '' : ' stale'}`}>
        {found.slice(0, nodesShownMax).map((node) => (
          <NodeCard key={node.name} node={node} nowMs={nowMs} />
        ))}
      </ul>
      {found.length > nodesShownMax && (
        <p class="soft">and {found.length - nodesShownMax} more; type a name to find one</p>
      )}
      {found.length === 0 && cluster.nodes !== null && <p class="soft">No nodes found.</p>}
      <div class="row progress soft">
        {unscheduled.count > 0 && (
          <div class="row" role="group" aria-label="Pods without a node">
            Waiting for a node: <Pods pods={unscheduled} />
          </div>
        )}
        <ul class="row" aria-label="Rollouts in progress">
          {rollouts.map((text) => (
            <li>{text}</li>
          ))}
        </ul>
      </div>
    </Section>
  );
}

export function NodeButtons({ node: { name, outage } }: { readonly node: NodeView }): VNode {
  return (
    <div class="buttons end">
      <FaultButtons member={name} isDown={outage === 'down'} isPaused={outage === 'paused'} />
    </div>
  );
}

function NodeCard({ node, nowMs }: { readonly node: NodeView; readonly nowMs: number }): VNode {
  const { open } = useControls();
  const { name, ready, outage, trouble, stale, pods } = node;
  const look = outage === 'paused' ? 'poor' : ready && outage === null ? 'good' : 'bad';
  return (
    <li class="card" aria-label={name}>
      <div class="title">
        <button type="button" class="link" onClick={() => open({ type: 'node', name })}>
          {name}
        </button>
        <span class={`state ${look}`}>{outage ?? (ready ? 'ready' : 'not ready')}</span>
        <NodeButtons node={node} />
      </div>
      <div class={stale === null ? undefined : 'stale'}>
        <Pods pods={pods} />
      </div>
      <Troubles trouble={trouble} stale={aged(stale, nowMs)} />
    </li>
  );
}

function Pods({ pods: { count, ready, marks } }: { readonly pods: PodsView }): VNode {
  const rest = marks.length === 0 ? `${ready} of ${count} pods ready` : `and ${count - marks.length} more`;
  return (
    <div class="pods">
      {marks.map((mark) => (
        <Pod key={`${mark.namespace}/${mark.name}`} mark={mark} />
      ))}
      {(count === 0 || count > marks.length) && <small class="soft">{count === 0 ? 'no pods' : rest}</small>}
    </div>
  );
}

/**
 * The button of a pod. The Tab key skips it, because there can be hundreds. Keyboard users reach the same pods through
 * the name of the node.
 */
function Pod({ mark: { namespace, name, state } }: { readonly mark: PodMark }): VNode {
  const { open } = useControls();
  const short = shortPodName(name);
  const label = `${namespace}/${name}: ${state}`;
  return (
    <button
      type="button"
      class={`pod state ${podLooks[state]}`}
      tabIndex={-1}
      title={label}
      aria-label={label}
      onClick={() => open({ type: 'object', kind: 'Pod', resource: podResource, namespace, name })}
    >
      <span>{short.slice(0, -tailLength)}</span>
      {short.slice(-tailLength)}
    </button>
  );
}

function tallyText(tally: Tally | null): string {
  return tally === null ? '…' : `${tally.ready} of ${tally.count}`;
}
