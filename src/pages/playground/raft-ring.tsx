/** The replicas in a ring. An arc around each one is its election timer, and arrows are messages. */
import type { VNode } from 'preact';
import { attributesOf, inkOn } from '../../lab/reports/core/picture/looks.ts';
import type { MessageView } from '../../playground/core/message-view.ts';
import type { ReplicaView } from '../../playground/core/raft-view.ts';

interface RaftRingProps {
  readonly replicas: readonly ReplicaView[];
  readonly messages: readonly MessageView[];
}

type Placed = ReplicaView & { readonly x: number; readonly y: number };

const radius = 35;
const timerRadius = radius + 4;
const outerRadius = timerRadius + 3;

export function RaftRing({ replicas, messages }: RaftRingProps): VNode {
  const count = replicas.length;
  const spread = Math.max(100, count * 19);
  const placed = replicas.map((replica, index): Placed => {
    const angle = (2 * Math.PI * index) / count;
    return { x: spread * Math.sin(angle), y: -spread * Math.cos(angle), ...replica };
  });
  const half = spread + outerRadius;
  const height = half + Math.max(-spread, ...placed.map(({ y }) => y)) + outerRadius;
  const placeOf = (path: string): Placed | undefined => placed.find(({ name }) => path === `${name}/store`);
  return (
    <svg role="img" aria-label="The ring of replicas" viewBox={`${-half} ${-half} ${2 * half} ${height}`}>
      {placed.flatMap(({ x, y, cutFrom }, index) =>
        placed
          .slice(index + 1)
          .map((to) => (
            <line {...attributesOf(cutFrom.includes(to.name) ? 'cut' : 'link')} x1={x} y1={y} x2={to.x} y2={to.y} />
          )),
      )}
      <g>
        {messages.map((message) => {
          const from = placeOf(message.from);
          const to = placeOf(message.to);
          return from && to && arrow(from, to, message);
        })}
      </g>
      {placed.map(circle)}
    </svg>
  );
}

/** An arrow on a cut link ends halfway. */
function arrow(from: Placed, to: Placed, { look, isCut, title }: MessageView): VNode {
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
  const tip = isCut ? distance / 2 : distance - outerRadius;
  return (
    <path
      {...attributesOf(look)}
      transform={`translate(${from.x} ${from.y}) rotate(${degrees})`}
      d={`M${outerRadius} 5H${tip - 10}v-4l10 5.5l-10 5.5v-4H${outerRadius}z`}
    >
      <title>{title}</title>
    </path>
  );
}

function circle({ name, role, term, timer, x, y }: Placed): VNode {
  const left = timer === null ? 0 : (100 * timer.leftMs) / timer.timeoutMs;
  return (
    <g transform={`translate(${x} ${y})`} fill={inkOn(role)}>
      <circle {...attributesOf(role)} r={radius} />
      <circle class="arc" r={timerRadius} pathLength={100} stroke-dasharray={`${left} 100`} transform="rotate(-90)" />
      <text y={-9} font-weight={600}>
        {name}
      </text>
      <text y={5}>{role}</text>
      <text y={19}>term {term}</text>
    </g>
  );
}
