/**
 * The responses to operators that differ from Apache's, each with the reason shown in
 * docs/reference/compatibility.md. Lines have the format of `operator-answers`.
 */

interface Difference {
  readonly lines: RegExp;
  /** The name of the responses in docs/reference/compatibility.md. */
  readonly what: string;
  readonly why: string;
}

const MONITOR = String.raw`^(?:mntr: zk_|\/monitor: )`;

export const OPERATOR_DIFFERENCES: readonly Difference[] = [
  {
    lines: new RegExp(`${MONITOR}(?:\\w+_)?zabra_`),
    what: '`mntr`, `monitor`: `zabra_...`',
    why: 'only Zabra has these metrics',
  },
  {
    lines: new RegExp(`${MONITOR}(?:op_count_|ttl_node_)`),
    what: '`mntr`, `monitor`: `op_count_...`, `ttl_node_...`',
    why: 'since 3.10',
  },
  {
    lines: new RegExp(String.raw`${MONITOR}\w+_\d+_ack_latency`),
    what: '`mntr`, `monitor`: `..._ack_latency`',
    why: 'Apache measures one write in 1000, and Zabra measures every write',
  },
  {
    lines: new RegExp(String.raw`${MONITOR}\w+_zookeeper_write_per_namespace`),
    what: '`mntr`, `monitor`: `..._zookeeper_write_per_namespace`',
    why: 'Apache counts the list of members that a leader writes; Zabra counts writes of clients',
  },
  {
    lines: /^(?:envi|\/environment): (?:node\.version|(?:os|jvm)\.memory\.\w+)/,
    what: '`envi`, `environment`: `node.version`, memory',
    why: 'there is no JVM; 3.9.5 says `os.memory...`, 3.10 `jvm.memory...`, Zabra both',
  },
];
