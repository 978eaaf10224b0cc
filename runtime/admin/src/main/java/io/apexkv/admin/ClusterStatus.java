package io.apexkv.admin;

import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.server.access.PeerPortRisk;
import io.apexkv.server.meter.HistoryTraffic;
import io.apexkv.server.tls.CertificateExpiry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Gathers the status reports of a cluster's nodes. Each method queries all nodes concurrently, and
 * omits those that do not answer.
 *
 * @param addresses by node id; {@link ClusterDiscovery} has verified that these nodes belong to the
 *     cluster
 */
public record ClusterStatus(Map<Integer, String> addresses, Function<String, AdminClient> clients) {

  /** Connects with the credentials of this process. */
  public ClusterStatus(Map<Integer, String> addresses, Duration timeout) {
    this(addresses, address -> AdminClient.of(address, timeout));
  }

  /** Each node's copies of the quorum keyspaces. */
  public SortedMap<Integer, KeyspaceReport> keyspaces() {
    return gather(node -> node.tryCall(NodeConnection::keyspaces));
  }

  /** Each node's corruption, repairs and scrubs. */
  public SortedMap<Integer, RepairReport> repairs() {
    return gather(node -> node.tryCall(NodeConnection::repairs));
  }

  /** For each certificate, the nodes that report it. */
  public Map<CertificateExpiry, List<Integer>> certificates() {
    Map<CertificateExpiry, List<Integer>> nodes = new LinkedHashMap<>();
    var reports = gather(node -> Optional.of(node.certificates()));
    reports.forEach(
        (id, report) ->
            report.forEach(each -> nodes.computeIfAbsent(each, _ -> new ArrayList<>()).add(id)));
    return nodes;
  }

  /** All nodes' requests to history keyspaces. */
  public List<HistoryTraffic> historyTraffic() {
    var reports = gather(node -> Optional.of(node.historyTraffic()));
    return reports.values().stream().flatMap(List::stream).toList();
  }

  /** The nodes that accept unauthenticated clients from other machines. */
  public List<Integer> exposed() {
    var replies = gather(AdminClient::tryInfo);
    replies.values().removeIf(info -> !info.is("exposed", "yes"));
    return List.copyOf(replies.keySet());
  }

  /** For each node, the founders with which its options could found a new cluster. */
  public SortedMap<Integer, List<String>> bootstrapPeers() {
    return gather(node -> node.tryInfo().map(info -> info.list("bootstrap_peers")));
  }

  /** The risk that any {@code as-etcd} member reports for the peer ports. */
  public PeerPortRisk peerPortRisk() {
    return gather(node -> Optional.of(node.peerPortRisk())).values().stream()
        .filter(risk -> risk != PeerPortRisk.NONE)
        .findFirst()
        .orElse(PeerPortRisk.NONE);
  }

  private <T> SortedMap<Integer, T> gather(Function<AdminClient, Optional<T>> call) {
    var nodes = addresses.entrySet();
    var answers =
        AdminClient.fanOut(nodes, node -> call.apply(clients.apply(node.getValue()))).iterator();
    SortedMap<Integer, T> reports = new TreeMap<>();
    nodes.forEach(node -> answers.next().ifPresent(report -> reports.put(node.getKey(), report)));
    return reports;
  }
}
