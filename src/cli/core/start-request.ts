/** The arguments of `threemaster start`. */
import type { FlagValues } from '../../cluster/options/core/row.ts';
import type { startOptions } from '../../cluster/options/core/table.ts';

/**
 * The options of `threemaster start`. An undefined field has the value of the last start of that cluster, or else the
 * default.
 */
export type StartRequest = FlagValues<typeof startOptions> & {
  /** The cluster that this machine joins. An empty token is read from the environment. */
  readonly join?: JoinRequest;
};

/** The etcd that has the data. Files are PEM files. */
export type EtcdRequest = NonNullable<StartRequest['etcd']>;

/** The cluster to join, and what `threemaster token` has printed there. */
interface JoinRequest {
  readonly server: string;
  readonly token: string;
  readonly caCertHash?: string;
  readonly certificateKey?: string;
}
