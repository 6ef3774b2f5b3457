apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: zk
  labels:
    app: zk
spec:
  groups:
  - name: zookeeper
    rules:
    - alert: ZooKeeperDown
      expr: up{job="zk-hs"} == 0
      for: 2m
      labels:
        severity: warning
      annotations:
        summary: '{{ $labels.pod }} does not answer'
    - alert: ZooKeeperNoLeader
      expr: absent(leader_uptime{job="zk-hs"} > 0)
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: Nobody leads the ensemble
    - alert: ZooKeeperFollowerMissing
      expr: max(synced_followers{job="zk-hs"}) < max(quorum_size{job="zk-hs"}) - 1
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: A voter is not in step; the next failure may cost the quorum
    - alert: ZooKeeperRequestsPileUp
      expr: outstanding_requests{job="zk-hs"} > 500
      for: 2m
      labels:
        severity: warning
      annotations:
        summary: '{{ $labels.pod }} is behind with its requests'
    - alert: ZooKeeperDiskSlow
      expr: rate(fsynctime_sum{job="zk-hs"}[5m]) / rate(fsynctime_count{job="zk-hs"}[5m]) > 50
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The log of {{ $labels.pod }} takes over 50 ms to reach the disk
    - alert: ZooKeeperMembersDiffer
      expr: digest_mismatches_count{job="zk-hs"} > 0
      labels:
        severity: critical
      annotations:
        summary: The tree of {{ $labels.pod }} is not the leader's
    - alert: ZooKeeperCertificateExpiring
      expr: (zabra_certificate_expiry_timestamp_seconds{job="zk-hs"} > 0) - time() < 30 * 86400
      labels:
        severity: warning
      annotations:
        summary: A TLS certificate of {{ $labels.pod }} expires in less than 30 days
    - alert: ZooKeeperCertificateExpiryImminent
      expr: (zabra_certificate_expiry_timestamp_seconds{job="zk-hs"} > 0) - time() < 3 * 86400
      labels:
        severity: critical
      annotations:
        summary: A TLS certificate of {{ $labels.pod }} expires in less than 3 days
