# One file for all machines of a cluster (docs/reference/configuration.md). The names are the options of `apex node`.
peers:
  - 10.0.0.1:7001:1
  - 10.0.0.2:7001:2
  - 10.0.0.3:7001:3
port: 7001
data-dir: /var/lib/apexkv/data
memory: 2g
bootstrap: true
groups: 16

nodes:
  1:
    bind: 10.0.0.1
    # cluster: ID  # from /v1/cluster; needed before a server joins
  2:
    bind: 10.0.0.2
  3:
    bind: 10.0.0.3
  # Optional: a second server on each machine, to use more cores. It joins when you start it, and needs its own memory.
  4: {bind: 10.0.0.1, port: 7002, data-dir: /var/lib/apexkv/data4}
  5: {bind: 10.0.0.2, port: 7002, data-dir: /var/lib/apexkv/data5}
  6: {bind: 10.0.0.3, port: 7002, data-dir: /var/lib/apexkv/data6}
