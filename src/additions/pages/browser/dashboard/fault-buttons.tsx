/** The dashboard's buttons that kill, restart, pause and resume a master, a node, a pod or one actor. */

import type { VNode } from 'preact';
import { podTargetName } from '../../../../cluster/fabric/core/pod-reach.ts';
import { useControls } from './context.ts';

const actions = {
  kill: { label: 'Kill', doing: 'Killing', done: 'was killed' },
  restart: { label: 'Restart', doing: 'Restarting', done: 'was restarted' },
  pause: { label: 'Pause', doing: 'Pausing', done: 'is paused' },
  resume: { label: 'Resume', doing: 'Resuming', done: 'was resumed' },
} as const;

interface FaultButtonsProps {
  readonly member: string;
  readonly isDown: boolean;
  readonly isPaused: boolean;
}

export function FaultButtons({ member, isDown, isPaused }: FaultButtonsProps): VNode {
  const button = useButtons(member);
  return (
    <>
      {button('kill', isDown)}
      {button('restart', false)}
      {button(isPaused ? 'resume' : 'pause', isDown)}
    </>
  );
}

/** The API does not show that a pod is paused, so both buttons are there. */
export function PodButtons({ namespace, name }: { readonly namespace: string; readonly name: string }): VNode {
  const button = useButtons(podTargetName({ namespace, name }));
  return (
    <div class="buttons end">
      {button('kill', false)}
      {button('pause', false)}
      {button('resume', false)}
    </div>
  );
}

function useButtons(member: string): (type: keyof typeof actions, isDisabled: boolean) => VNode {
  const { act } = useControls();
  return (type, isDisabled) => {
    const { label, doing, done } = actions[type];
    const command = type === 'pause' ? { type, member, forMs: null } : { type, member };
    return (
      <button
        type="button"
        class={type === 'kill' ? 'harm' : undefined}
        aria-label={`${label} ${member}`}
        aria-disabled={isDisabled}
        onClick={() => isDisabled || act(command, `${doing} ${member}`, `${member} ${done}`)}
      >
        {label}
      </button>
    );
  };
}
