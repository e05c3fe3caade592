/** The options and the result of `cluster.dashboard()`. The server itself is in src/additions/pages/dashboard. */

export interface DashboardOptions {
  /** The port on the loopback address. Default, and for 0: any free port. */
  readonly port?: number;
}

export interface Dashboard extends AsyncDisposable {
  /** The URL, including the access token. The token grants the permissions of the cluster's administrator. */
  readonly url: string;
  readonly port: number;
  /** The SHA-256 fingerprint of the dashboard's certificate, formatted as browsers show it. */
  readonly fingerprint: string;
  /** Closes the dashboard and the connections of all open pages. */
  close(): Promise<void>;
}
