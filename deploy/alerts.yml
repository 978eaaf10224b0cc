# Alert rules for Prometheus. Each cluster must be one job, whose name begins with "apexkv".
groups:
  - name: apexkv
    rules:
      - alert: ApexKVNodeDown
        expr: up{job=~"apexkv.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. See 'apex status'."

      - alert: ApexKVNoLeader
        expr: sum by (job, group) (apexkv_group_role{role="leader"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Group {{ $labels.group }} has no leader. See 'apex explain'."

      - alert: ApexKVKeysBlocked
        expr: sum by (job, coordinator) (apexkv_blocked_keys) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Keys stay locked by transactions that partition {{ $labels.coordinator }} coordinates. See 'apex status'."

      - alert: ApexKVDamageNotRepaired
        expr: apexkv_damages_open > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not repaired its {{ $labels.part }} yet. See 'apex status'."

      - alert: ApexKVRepairStuck
        expr: apexkv_damages_stuck > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} needs help to repair its {{ $labels.part }}. See 'apex explain'."

      - alert: ApexKVKeysLost
        expr: apexkv_damaged_ranges{state="lost"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds no intact copy of {{ $labels.keys }}. Start stopped servers, then see 'apex status'."

      # One fault can count several times, so this counts the 10-minute windows of a day that end
      # with a new count. A restart begins at 0; last_over_time bridges the time that a node is down.
      - alert: ApexKVDiskFailing
        expr: |
          count_over_time((
            (last_over_time(apexkv_damages_found_total[1d]) > 0)
              != last_over_time(apexkv_damages_found_total[1d] offset 10m)
          )[1d:10m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} finds damage again and again. Replace its disk while the other nodes are intact."

      - alert: ApexKVScrubOverdue
        expr: apexkv_scrub_age_seconds > 2 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not ended a scrub for two days. Run 'apex scrub --wait'."

      - alert: ApexKVDiskNearlyFull
        expr: apexkv_disk_writable_bytes < 0.1 * apexkv_disk_size_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Less than a tenth of the disk of {{ $labels.instance }} is left for writes. Delete keys, compact history, or free space outside the data directory."

      - alert: ApexKVDiskFull
        expr: apexkv_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full. Delete keys, compact history, or free space outside the data directory."

      - alert: ApexKVDiskHangs
        expr: apexkv_disk_hangs == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs, so it stores no writes. Check the device."

      - alert: ApexKVPeerLagging
        expr: max by (job, peer) (apexkv_peer_lagging) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Server {{ $labels.peer }} can't keep up with its leader. Check its disk and link."

      # Nodes are scraped at different moments, so this compares with the commit index of a minute ago.
      - alert: ApexKVReplicaBehind
        expr: |
          count by (job, instance) (
            apexkv_group_applied_index
              < on (job, group) group_left max by (job, group) (apexkv_group_commit_index offset 1m)
            unless on (job, instance, group) apexkv_group_role{role="no_replica"} == 1
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is over a minute behind. Stop no other node. See 'apex status'."

      - alert: ApexKVNodeNotServing
        expr: apexkv_serving == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs, but does not serve. See 'apex status'."

      - alert: ApexKVMemoryFull
        expr: max by (job, instance) (apexkv_group_memory_full) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses new values. Give it more --memory."

      - alert: ApexKVCertificateExpires
        expr: apexkv_tls_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within 14 days. Renew it."

      # ApexKVCertificateExpires already covers the server certificates of nodes.
      - alert: ApexKVOtherCertificateExpires
        expr: |
          min by (job, kind, subject, etcd_endpoint) (
            apexkv_certificate_expiry_timestamp_seconds
              unless apexkv_certificate_expiry_timestamp_seconds{kind="server", etcd_endpoint=""}
          ) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.kind }} certificate {{ $labels.subject }} expires within 14 days. See 'apex status'."

      - alert: ApexKVCertificateExpired
        expr: min by (job, subject, etcd_endpoint) (apexkv_certificate_expiry_timestamp_seconds{kind=~"server|server_ca"}) < time()
        labels: {severity: critical}
        annotations:
          summary: "The certificate {{ $labels.subject }} has expired, so TLS clients can't connect. See 'apex status'."
