/**
 * The balancer of a simulated cluster with the option `loadBalancer`. It has no sockets, and only tells this library's
 * own client which master to use.
 */
import { map, merge, switchMap } from 'rxjs';
import type { SimulatedBalancerArgs } from '../../src/cluster/actor-args/balancer.ts';
import type { BalancerProtocol } from '../../src/kubernetes/protocol/balancer.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { ofType } from '../../src/runtime/actor/inputs.ts';
import { CheckedMasters } from './checked-masters.ts';

export const simulatedBalancerActor: Actor<SimulatedBalancerArgs, BalancerProtocol> = (inputs$, context) => {
  const checked = new CheckedMasters(context.args.checks, context);
  const checks$ = context.args$.pipe(switchMap(({ masters }) => checked.follow$(masters)));
  const stop$ = inputs$.pipe(
    ofType('stop'),
    map((): Effect => ({ type: 'stop' })),
  );
  return merge(checks$, checked.replies$(inputs$), stop$);
};
