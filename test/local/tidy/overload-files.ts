/** The files of memory, disk and overload control (ADR 49), without their extensions. */

const CORE = [
  String.raw`peer/overload/[\w-]+`,
  'peer/(?:memory-saver|compaction-schedule)',
  'peer/clients/(?:admission|scheduler|held-requests|write-window|request-weight)',
  'ops/(?:[a-z]+/)?(?:tuning|demand|watch-backlog)',
].join('|');
const PROCESS = 'daemon/(?:memory-watch|backstop)|io/(?:memory-trim|net/tls-input-brake)';

export const OVERLOAD_CORE = new RegExp(`^(?:${CORE})$`);
export const OVERLOAD_ALL = new RegExp(`^(?:${CORE}|${PROCESS})$`);
