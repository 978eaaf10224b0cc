# promtool test rules deploy/alerts.test.yml
# Series have a value for each minute. Each test looks once before its alert is due, and once when it is.
rule_files: [alerts.yml]

tests:
  - name: a restart is no alert
    interval: 1m
    input_series:
      - {series: 'up{job="apexkv", instance="a"}', values: 1 0x10}
      - {series: 'up{job="apexkv", instance="b"}', values: 1 0 0 1x8}
      - {series: 'up{job="other", instance="c"}', values: 0x11}
    alert_rule_test:
      - {alertname: ApexKVNodeDown, eval_time: 5m}
      - alertname: ApexKVNodeDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: apexkv, instance: a}
            exp_annotations: {summary: "a does not answer. See 'apex status'."}

  - name: a leader of another group or cluster does not count
    interval: 1m
    input_series:
      - {series: 'apexkv_group_role{job="apexkv", instance="a", group="1", role="leader"}', values: 1 0x5}
      - {series: 'apexkv_group_role{job="apexkv", instance="b", group="1", role="leader"}', values: 0 1x5}
      - {series: 'apexkv_group_role{job="apexkv", instance="a", group="2", role="leader"}', values: 1 0x5}
      - {series: 'apexkv_group_role{job="apexkv", instance="a", group="2", role="follower"}', values: 0 1x5}
      - {series: 'apexkv_group_role{job="apexkv-2", instance="c", group="2", role="leader"}', values: 1x6}
    alert_rule_test:
      - {alertname: ApexKVNoLeader, eval_time: 1m}
      - alertname: ApexKVNoLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: apexkv, group: "2"}
            exp_annotations: {summary: "Group 2 has no leader. See 'apex explain'."}

  - name: a repair may take a while
    interval: 1m
    input_series:
      - {series: 'apexkv_damages_open{instance="a", part="log"}', values: 0 1x20}
      - {series: 'apexkv_damages_open{instance="b", part="snapshot"}', values: 1x10 0x10}
    alert_rule_test:
      - {alertname: ApexKVDamageNotRepaired, eval_time: 15m}
      - alertname: ApexKVDamageNotRepaired
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, part: log}
            exp_annotations: {summary: "a has not repaired its log yet. See 'apex status'."}

  - name: a stuck repair is urgent
    interval: 1m
    input_series:
      - {series: 'apexkv_damages_stuck{instance="a", part="log"}', values: 0 1x5}
      - {series: 'apexkv_damages_stuck{instance="a", part="snapshot"}', values: 0x6}
    alert_rule_test:
      - {alertname: ApexKVRepairStuck, eval_time: 2m}
      - alertname: ApexKVRepairStuck
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, part: log}
            exp_annotations: {summary: "a needs help to repair its log. See 'apex explain'."}

  - name: blocked keys give one alert for each coordinator
    interval: 1m
    input_series:
      - {series: 'apexkv_blocked_keys{instance="a", group="2", coordinator="1"}', values: 1x3}
      - {series: 'apexkv_blocked_keys{instance="b", group="3", coordinator="1"}', values: 4x3}
      - {series: 'apexkv_blocked_keys{instance="c"}', values: 0x3}
    alert_rule_test:
      - alertname: ApexKVKeysBlocked
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, coordinator: "1"}
            exp_annotations: {summary: "Keys stay locked by transactions that partition 1 coordinates. See 'apex status'."}

  - name: a lost key range is named, and one under repair is no alert
    interval: 1m
    input_series:
      - {series: 'apexkv_damaged_ranges{instance="a", state="lost", keys="k"}', values: 1x3}
      - {series: 'apexkv_damaged_ranges{instance="a", state="repairing", keys="r"}', values: 1x3}
    alert_rule_test:
      - alertname: ApexKVKeysLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, state: lost, keys: k}
            exp_annotations: {summary: "a finds no intact copy of k. Start stopped servers, then see 'apex status'."}

  - name: damage counts once for each occasion, also across a restart
    interval: 1m
    input_series:
      - {series: 'apexkv_damages_found_total{instance="a"}', values: 0x10 2x9 stale _x14 1x14 2x20}
      - {series: 'apexkv_damages_found_total{instance="one jump"}', values: 0x10 5x60}
      - {series: 'apexkv_damages_found_total{instance="one burst"}', values: 0x8 1 2 3 4 5x58}
      - {series: 'apexkv_damages_found_total{instance="twice"}', values: 0x10 5x19 0x19 5x20}
    alert_rule_test:
      - {alertname: ApexKVDiskFailing, eval_time: 50m}
      - alertname: ApexKVDiskFailing
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a finds damage again and again. Replace its disk while the other nodes are intact."}

  - name: a scrub may be a day late
    interval: 1m
    input_series:
      - {series: 'apexkv_scrub_age_seconds{instance="a"}', values: 172700+60x3}
      - {series: 'apexkv_scrub_age_seconds{instance="b"}', values: 172700 0+60x2}
    alert_rule_test:
      - {alertname: ApexKVScrubOverdue, eval_time: 1m}
      - alertname: ApexKVScrubOverdue
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has not ended a scrub for two days. Run 'apex scrub --wait'."}

  - name: each disk has its own size
    interval: 1m
    input_series:
      - {series: 'apexkv_disk_writable_bytes{instance="a"}', values: 200 99x10}
      - {series: 'apexkv_disk_free_bytes{instance="a"}', values: 500x11}
      - {series: 'apexkv_disk_size_bytes{instance="a"}', values: 1000x11}
      - {series: 'apexkv_disk_writable_bytes{instance="b"}', values: 99x11}
      - {series: 'apexkv_disk_size_bytes{instance="b"}', values: 500x11}
    alert_rule_test:
      - {alertname: ApexKVDiskNearlyFull, eval_time: 5m}
      - alertname: ApexKVDiskNearlyFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Less than a tenth of the disk of a is left for writes. Delete keys, compact history, or free space outside the data directory."}

  - name: a full disk is urgent
    interval: 1m
    input_series:
      - {series: 'apexkv_disk_full{instance="a"}', values: 0 1x3}
      - {series: 'apexkv_disk_full{instance="b"}', values: 0x4}
    alert_rule_test:
      - {alertname: ApexKVDiskFull, eval_time: 1m}
      - alertname: ApexKVDiskFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "The disk of a is full. Delete keys, compact history, or free space outside the data directory."}

  - name: a disk that hangs is urgent, unless it goes on
    interval: 1m
    input_series:
      - {series: 'apexkv_disk_hangs{instance="a"}', values: 0 1x3}
      - {series: 'apexkv_disk_hangs{instance="b"}', values: 0 1 0 1}
    alert_rule_test:
      - alertname: ApexKVDiskHangs
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "The disk of a hangs, so it stores no writes. Check the device."}

  - name: a peer lags on when its leader changes
    interval: 1m
    input_series:
      - {series: 'apexkv_peer_lagging{job="apexkv", instance="a", peer="3"}', values: 0 1x2 0x5}
      - {series: 'apexkv_peer_lagging{job="apexkv", instance="b", peer="3"}', values: 0x3 1x5}
      - {series: 'apexkv_peer_lagging{job="apexkv", instance="a", peer="2"}', values: 0x9}
    alert_rule_test:
      - {alertname: ApexKVPeerLagging, eval_time: 5m}
      - alertname: ApexKVPeerLagging
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: apexkv, peer: "3"}
            exp_annotations: {summary: "Server 3 can't keep up with its leader. Check its disk and link."}

  - name: a certificate has 14 days and two minutes left
    interval: 1m
    input_series:
      - {series: 'apexkv_tls_expiry_timestamp_seconds{instance="a"}', values: 1209720x5}
    alert_rule_test:
      - {alertname: ApexKVCertificateExpires, eval_time: 1m}
      - alertname: ApexKVCertificateExpires
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The certificate of a expires within 14 days. Renew it."}

  - name: a client's certificate and an endpoint's are about to expire
    interval: 1m
    input_series:
      - {series: 'apexkv_certificate_expiry_timestamp_seconds{instance="a", kind="server", subject="CN=node"}', values: 9000x5}
      - {series: 'apexkv_certificate_expiry_timestamp_seconds{instance="a", kind="client_ca", subject="CN=ca"}', values: 1209720x5}
      - {series: 'apexkv_certificate_expiry_timestamp_seconds{instance="a", kind="client", subject="CN=app"}', values: 120x5}
      - {series: 'apexkv_certificate_expiry_timestamp_seconds{instance="b", kind="client", subject="CN=app"}', values: 120x5}
      - {series: 'apexkv_certificate_expiry_timestamp_seconds{instance="a", kind="server", subject="CN=e", etcd_endpoint="e:2379"}', values: 120x5}
    alert_rule_test:
      - alertname: ApexKVOtherCertificateExpires
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, kind: client, subject: CN=app}
            exp_annotations: {summary: "The client certificate CN=app expires within 14 days. See 'apex status'."}
          - exp_labels: {severity: warning, kind: server, subject: CN=e, etcd_endpoint: "e:2379"}
            exp_annotations: {summary: "The server certificate CN=e expires within 14 days. See 'apex status'."}
      - {alertname: ApexKVCertificateExpired, eval_time: 1m}
      - alertname: ApexKVCertificateExpired
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, subject: CN=e, etcd_endpoint: "e:2379"}
            exp_annotations: {summary: "The certificate CN=e has expired, so TLS clients can't connect. See 'apex status'."}

  - name: under load b is scraped earlier than its leader, c falls behind, and d has no replica
    interval: 1m
    input_series:
      - {series: 'apexkv_group_commit_index{job="apexkv", instance="a", group="1"}', values: 3000000+6000000x6}
      - {series: 'apexkv_group_applied_index{job="apexkv", instance="b", group="1"}', values: 0+6000000x6}
      - {series: 'apexkv_group_applied_index{job="apexkv", instance="c", group="1"}', values: 0+1000000x6}
      - {series: 'apexkv_group_applied_index{job="apexkv", instance="d", group="1"}', values: 0x6}
      - {series: 'apexkv_group_role{job="apexkv", instance="c", group="1", role="no_replica"}', values: 0x6}
      - {series: 'apexkv_group_role{job="apexkv", instance="d", group="1", role="no_replica"}', values: 1x6}
    alert_rule_test:
      - {alertname: ApexKVReplicaBehind, eval_time: 2m}
      - alertname: ApexKVReplicaBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: apexkv, instance: c}
            exp_annotations: {summary: "c is over a minute behind. Stop no other node. See 'apex status'."}

  - name: a stays in recovery, and the memory of b stays full
    interval: 1m
    input_series:
      - {series: 'apexkv_serving{instance="a"}', values: 0x6}
      - {series: 'apexkv_serving{instance="b"}', values: 0 1x5}
      - {series: 'apexkv_group_memory_full{instance="b", group="1"}', values: 0 1x5}
    alert_rule_test:
      - alertname: ApexKVNodeNotServing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a runs, but does not serve. See 'apex status'."}
      - {alertname: ApexKVMemoryFull, eval_time: 4m}
      - alertname: ApexKVMemoryFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations: {summary: "b refuses new values. Give it more --memory."}
