/**
 * Test data: the flags that the ZooKeeper tutorial in the Kubernetes documentation passes to the
 * `start-zookeeper` script.
 */

export const TUTORIAL_FLAGS: readonly string[] = [
  '--servers=3',
  '--data_dir=/var/lib/zookeeper/data',
  '--data_log_dir=/var/lib/zookeeper/data/log',
  '--conf_dir=/opt/zookeeper/conf',
  '--client_port=2181',
  '--election_port=3888',
  '--server_port=2888',
  '--tick_time=2000',
  '--init_limit=10',
  '--sync_limit=5',
  '--heap=512M',
  '--max_client_cnxns=60',
  '--snap_retain_count=3',
  '--purge_interval=12',
  '--max_session_timeout=40000',
  '--min_session_timeout=4000',
  '--log_level=INFO',
];
