package io.apexkv.http;

import io.apexkv.admin.ClusterDiscovery;
import io.apexkv.admin.ClusterDiscovery.Probed;
import io.apexkv.admin.ClusterStatus;
import io.apexkv.admin.NodeProbe.Answer;
import io.apexkv.admin.health.NodeReadiness;
import io.apexkv.admin.health.ReplicaLag;
import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.client.core.ClusterDescription.GroupStatus;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.wire.RevisionKeys;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Caches the nodes' descriptions for the HTTP endpoints, and renders {@code /v1/cluster}. */
final class ClusterSurvey {

  static final Duration PATIENCE = NodeReadiness.TIMEOUT;

  private final ServedNode node;

  /** Not the client for keys: descriptions must not wait behind large values. */
  private final OnFirstUse<ApexClient> client;

  private final BrieflyKept<Optional<ClusterDescription>> own;
  private final BrieflyKept<ObjectNode> cluster;

  /** Guarded by the lock of {@link #cluster}. */
  private final ClusterLag lag = new ClusterLag();

  ClusterSurvey(ServedNode node) {
    this.node = node;
    client =
        new OnFirstUse<>(() -> node.dialer().client(node.localAddress()).timeout(PATIENCE).build());
    own = new BrieflyKept<>(this::ownNow);
    cluster = new BrieflyKept<>(this::askAll);
  }

  /** What this node says. Empty if it does not answer. */
  Optional<ClusterDescription> own() {
    return own.get();
  }

  /** The same, and not from a moment ago. */
  private Optional<ClusterDescription> ownNow() {
    return describeAll(List.of(new Member(node.settings().node(), node.localAddress()))).stream()
        .findAny();
  }

  /** What these servers say, without those that do not answer. */
  List<ClusterDescription> of(List<ClusterDescription.Member> servers) {
    return describeAll(servers.stream().map(one -> new Member(one.node(), one.address())).toList());
  }

  /** The history keyspaces. Empty if their group has no leader, or the leader does not answer. */
  Optional<List<HistoryState>> histories() {
    boolean hasLeader =
        own().stream()
            .flatMap(told -> told.groups().stream())
            .anyMatch(group -> group.group() == RevisionKeys.GROUP && group.leader() != 0);
    return hasLeader ? HistoryState.askAll(client.get()) : Optional.empty();
  }

  /** The servers in this node's map. If it does not answer, those that it was started with. */
  List<Member> members() {
    return own()
        .map(
            told ->
                told.members().stream().map(one -> new Member(one.node(), one.address())).toList())
        .orElse(node.settings().members());
  }

  /** What all nodes say. The caller must not change it. */
  ObjectNode cluster() {
    return cluster.get();
  }

  /** The source of further reports from the other servers that answer. */
  ClusterStatus peers() {
    List<Member> peers =
        members().stream().filter(one -> one.node() != node.settings().node()).toList();
    ClusterDiscovery found =
        discover(peers, address -> ClusterDiscovery.probe(node.admin(address)));
    return new ClusterStatus(found.answering(), node::admin);
  }

  private ClusterDiscovery discover(List<Member> members, Function<String, Probed> probe) {
    return new ClusterDiscovery(probe)
        .expecting(node.cluster().toString())
        .ask(node.addresses(members));
  }

  /** Health checks are frequent, so this probe keeps its connections open. */
  private Probed probe(String address) {
    Answer answer =
        client
            .get()
            .describeAsync(address)
            .<Answer>thenApply(Answer.Described::new)
            .exceptionally(failure -> new Answer.Silent(failure.toString()))
            .join();
    return new Probed(0, address, answer, null);
  }

  private ObjectNode askAll() {
    Optional<ClusterDescription> description = own();
    List<Member> members = members();
    List<ClusterDescription> answers = describeAll(members);
    if (lag.update(System.nanoTime(), answers)) {
      LockSupport.parkNanos(ReplicaLag.SECOND_LOOK_NANOS);
      answers = describeAll(members);
      lag.update(System.nanoTime(), answers);
    }
    ObjectNode all = node.identity();
    ArrayNode nodes = all.putArray("nodes");
    Set<Member> listed = new TreeSet<>(Comparator.comparingInt(Member::node));
    listed.addAll(members);
    description.map(node::withheld).ifPresent(listed::addAll);
    for (Member member : listed) {
      ObjectNode one =
          nodes.addObject().put("node", member.node()).put("address", member.address());
      answers.stream()
          .filter(told -> told.node() == member.node())
          .findAny()
          .ifPresentOrElse(told -> describe(one, told), () -> one.put("state", "unreachable"));
    }
    return all;
  }

  private List<ClusterDescription> describeAll(List<Member> members) {
    return discover(members, this::probe).descriptions();
  }

  private void describe(ObjectNode json, ClusterDescription told) {
    json.put("state", HttpCall.label(told.state()))
        .put("durability", HttpCall.label(told.durability()))
        .put("bootCounter", told.bootCounter())
        .put("upMillis", TimeUnit.NANOSECONDS.toMillis(told.upNanos()))
        .put("logBytes", told.logBytes())
        .put("logBudgetBytes", told.logBudgetBytes())
        .put("diskFull", NodeReadiness.isDiskFull(told))
        .put("behind", lag.behind(told))
        .put("lagging", lag.isLagging(told.node()))
        .put("reads", told.metrics().gets())
        .put("writes", told.metrics().puts());
    ArrayNode groups = json.putArray("groups");
    for (GroupStatus group : told.groups()) {
      groups
          .addObject()
          .put("group", group.group())
          .put("role", HttpCall.label(group.role()))
          .put("leader", group.leader())
          .put("term", group.term())
          .put("commit", group.commit())
          .put("applied", group.applied())
          .put("memoryFull", group.refusing());
    }
  }

  void close() {
    client.ifMade(ApexClient::close);
  }
}
