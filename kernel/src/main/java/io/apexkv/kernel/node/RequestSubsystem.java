package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Metrics;
import io.apexkv.kernel.commands.Authorizer;
import io.apexkv.kernel.commands.BackupRequests;
import io.apexkv.kernel.commands.ClusterRequests;
import io.apexkv.kernel.commands.CommandHandler;
import io.apexkv.kernel.commands.ConnectionPermissions;
import io.apexkv.kernel.commands.CutRequests;
import io.apexkv.kernel.commands.Descriptions;
import io.apexkv.kernel.commands.DirectedRequests;
import io.apexkv.kernel.commands.KeyRequests;
import io.apexkv.kernel.commands.KeyspaceRequests;
import io.apexkv.kernel.commands.LeaseStepRequests;
import io.apexkv.kernel.commands.Pipelines;
import io.apexkv.kernel.commands.ReadStepRequests;
import io.apexkv.kernel.commands.RepairRequests;
import io.apexkv.kernel.commands.Requests;
import io.apexkv.kernel.commands.RescueRequests;
import io.apexkv.kernel.commands.RevisionRequests;
import io.apexkv.kernel.commands.SalvageRequests;
import io.apexkv.kernel.commands.SessionRequests;
import io.apexkv.kernel.commands.TxnStepRequests;
import io.apexkv.kernel.commands.UserReaders;
import io.apexkv.kernel.commands.UserRequests;
import io.apexkv.kernel.commands.WatchService;
import io.apexkv.kernel.commands.WindowRequests;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.UserFence;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.route.Backpressure;
import io.apexkv.kernel.route.Forwards;
import io.apexkv.kernel.route.HeldRequests;
import io.apexkv.kernel.route.ReplicaReads;
import io.apexkv.kernel.route.Reservations;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.txn.ProxyPoller;
import io.apexkv.kernel.txn.ReadCoordinator;
import io.apexkv.kernel.txn.StepCalls;
import io.apexkv.kernel.txn.TxnCoordinator;
import io.apexkv.kernel.txn.TxnRecovery;
import io.apexkv.kernel.txn.TxnReporter;
import io.apexkv.kernel.watch.ReadSets;
import java.util.List;

/** Parses and routes requests, and serves them in each flush. */
final class RequestSubsystem {

  private final HeldRequests held;
  final Reservations reservations;
  final Pipelines pipelines;
  private final ReplicaReads replicaReads;
  final Backpressure intake;
  final WatchService watches;
  private final CutRequests cuts;
  private final UserReaders userReaders;
  private final DirectedRequests directed;
  private final KeyspaceRequests keyspaces;
  final ConnectionPermissions entitlements;
  final Requests requests;
  final StepCalls steps;
  final TxnCoordinator coordinator;
  final ReadCoordinator readCoordinator;
  final ReadSets readSets;
  private final TxnRecovery txnRecovery;
  private final ProxyPoller proxies;
  private final NodeContext node;
  private final StorageSubsystem storage;
  private final ClientSubsystem clients;
  private final ReplicaSubsystem replicas;
  private final Groups groups;
  private final Outbox outbox;

  /** Whether this flush leaves the committed entries to the next one. */
  private boolean defersApply;

  RequestSubsystem(
      NodeContext node,
      StorageSubsystem storage,
      RaftSubsystem raft,
      ClientSubsystem clients,
      ReplicaSubsystem replicas,
      RepairSubsystem repair,
      ClusterSubsystem cluster) {
    this.node = node;
    this.storage = storage;
    this.clients = clients;
    this.replicas = replicas;
    groups = raft.groups;
    outbox = raft.outbox;
    Config config = node.config();
    KernelClock clock = node.clock();
    Lifecycle life = node.life();
    TraceQueue traces = node.traces();
    LsmStore lsm = storage.lsm;
    Admission admission = clients.admission;
    Answers answers = clients.answers;
    Forwards forwards = clients.forwards;
    GroupServices services = replicas.services;
    MapService maps = replicas.maps;
    UserService users = replicas.users;
    Limits limits = config.limits();
    readSets = replicas.histories.readSets;
    reservations =
        new Reservations(clock, services, readSets.holdNanos(), config.timing().patienceNanos());
    held =
        new HeldRequests(
            clock,
            traces,
            services,
            replicas.pace,
            reservations,
            clients.kept,
            clients.scratch,
            admission,
            answers);
    replicaReads =
        new ReplicaReads(config.timing(), clock, life, services, maps, clients.link, admission);
    intake = new Backpressure(clock, life, node.pools(), admission, forwards, replicas.pace);
    Routes routes =
        new Routes(life, traces, services, maps, forwards, held, reservations, admission, answers);

    Metrics metrics = admission.metrics();
    int offered = cluster.levels.offered();
    steps = new StepCalls(config.timing(), clock, services, clients.link);
    watches =
        new WatchService(
            config,
            clock,
            life,
            admission,
            answers,
            clients.replies,
            routes,
            replicas.histories,
            maps,
            steps);
    cuts = new CutRequests(config, clock, life, admission, answers, routes, replicas.pause);
    directed = new DirectedRequests(admission, answers, clients.order, clients.link, steps, maps);
    entitlements = new ConnectionPermissions(users, admission, clients.order, watches);
    clients.forwardAnswers.onLoopback(steps::answered);
    coordinator = new TxnCoordinator(config, node.seed(), clock, life, steps, admission, answers);
    txnRecovery = new TxnRecovery(config, clock, life, services, coordinator);
    proxies = new ProxyPoller(config.placement(), clock, life, services, steps);
    readCoordinator =
        new ReadCoordinator(config, node.seed(), clock, life, steps, readSets, admission, answers);
    pipelines =
        new Pipelines(
            config, clock, admission, answers, forwards, steps, maps, readSets.holdNanos());
    KeyRequests keys =
        new KeyRequests(
            config,
            clock,
            traces,
            answers,
            maps,
            services,
            routes,
            replicaReads,
            coordinator,
            readCoordinator,
            pipelines);
    keyspaces = new KeyspaceRequests(config, life, admission, answers, maps, replicas.keyspaces);
    userReaders = new UserReaders(config.timing(), clock, life, admission, answers, maps, users);
    List<CommandHandler> others =
        List.of(
            directed,
            new RevisionRequests(limits, answers, maps, routes, keys, replicaReads),
            keyspaces,
            watches,
            new ReadStepRequests(answers, routes, replicas.histories),
            new WindowRequests(config.placement(), answers, routes, reservations),
            new LeaseStepRequests(answers, routes),
            new TxnStepRequests(config, answers, routes, maps, coordinator),
            new SessionRequests(limits, node.seed(), life, admission, answers, routes, users),
            new UserRequests(limits, life, answers, routes, maps, users, userReaders),
            new RepairRequests(
                life,
                answers,
                raft.lags,
                raft.outbox,
                storage.diskWatch,
                node.repairs(),
                report -> report.with(lsm.report()).withDisk(storage.diskSpace.usage()),
                repair::corruptRanges,
                new TxnReporter(config.groups(), services, coordinator, admission),
                repair.scrubs::demand),
            new SalvageRequests(limits, answers, routes, repair.salvages, repair.copies),
            new Descriptions(
                config,
                clock,
                life,
                answers,
                metrics,
                services,
                maps,
                raft.log,
                storage.snapshots,
                raft.transfers::lacksSpace),
            new BackupRequests(
                clock,
                life,
                admission,
                answers,
                routes,
                maps,
                storage.snapshots,
                lsm.transfers(),
                raft.transfers),
            cuts,
            new ClusterRequests(
                clock,
                life,
                answers,
                routes,
                maps,
                cluster.gossip,
                cluster.liveness,
                offered,
                cluster.refusals::claim),
            new RescueRequests(
                config, clock, life, traces, answers, services, maps, repair.salvages, raft.log));
    Authorizer guard = new Authorizer(limits, maps, users);
    requests =
        new Requests(
            clock,
            life,
            admission,
            answers,
            forwards,
            replicaReads,
            steps,
            users.fence(),
            guard,
            keys,
            others);
  }

  /** Applies, answers and gives up what is due. */
  void serve(Host host) {
    clients.replies.beginFlush(host);
    clients.forwardAnswers.flush();
    storage.lsm.poll(node.clock().nowNanos());
    replicas.appliers.beginFlush();
    replicas.services.flushDamagedReads();
    readSets.flush();
    reservations.flush();
    held.flush(requests);
    replicaReads.flush(requests);
    clients.forwards.flush(requests);
    defersApply = !defersApply && wouldDelayLogWrite();
    int budgetBytes = defersApply ? 0 : node.config().knobs().get(Knob.APPLY_BYTES);
    int usedBytes = replicas.appliers.run(budgetBytes);
    if (replicaReads.release()) {
      usedBytes += replicas.appliers.run(budgetBytes - usedBytes);
    }
    txnRecovery.flush();
    proxies.flush();
    coordinator.flush();
    readCoordinator.flush();
    directed.flush();
    boolean hadSteps = steps.flush(requests);
    pipelines.flush(requests);
    storage.diskSpace.applied(usedBytes);
    storage.lsm.served(usedBytes);
    refreshGroupZero();
    userReaders.flush();
    watches.flush();
    cuts.flush();
    replicas.services.revisionReads().flush();
    replicas.services.flushTransactionReads();
    serveIfReady();
    if (replicas.keyspaces.wantsGroup()) {
      replicas.maker.group(Config.LOCAL_GROUP);
    }
    replicas.keyspaces.flush();
    replicas.appliers.endFlush();
    boolean madeRoom = (usedBytes > 0 || hadSteps) && !held.isEmpty();
    if (!node.config().knobs().allows(Knob.APPLY_BYTES, usedBytes) || madeRoom || defersApply) {
      node.clock().requestFlush();
    }
  }

  /** I/O starts at the end of a flush. A backlog is better applied while disks and peers work. */
  private boolean wouldDelayLogWrite() {
    return storage.wal.idle()
        && groups.wantsStage()
        && !node.config().knobs().allows(Knob.APPLY_BACKLOG_ENTRIES, replicas.appliers.backlog());
  }

  void refreshGroupZero() {
    replicas.maps.refresh();
    replicas.users.refresh();
    followUsers();
  }

  /**
   * Closes the clients' connections at once if a peer's frame fences this node.
   *
   * @return whether the peers' minimum has changed
   */
  boolean fenceUsers(int peer, long minIndex) {
    boolean hasChanged = replicas.users.fence().heard(peer, minIndex);
    if (hasChanged) {
      followUsers();
    }
    return hasChanged;
  }

  /** The index follows the permissions, because a revoked connection forwards nothing more. */
  private void followUsers() {
    entitlements.refresh();
    UserFence fence = replicas.users.fence();
    outbox.setUsersIndexes(fence.forwardIndex(), fence.minIndex());
  }

  /** A server that has joined needs a map that knows it. */
  void serveIfReady() {
    if (replicas.maps.knowsThisServer()) {
      node.life().serve();
    }
  }

  long nextDeadlineNanos() {
    long nowNanos = node.clock().nowNanos();
    long deadline =
        Math.min(clients.forwards.nextDeadlineNanos(nowNanos), held.nextDeadlineNanos());
    deadline = Math.min(deadline, replicaReads.nextDeadlineNanos());
    deadline = Math.min(deadline, readCoordinator.nextDeadlineNanos());
    deadline = Math.min(deadline, readSets.nextDeadlineNanos());
    deadline = Math.min(deadline, userReaders.nextDeadlineNanos());
    deadline = Math.min(deadline, reservations.nextDeadlineNanos());
    deadline = Math.min(deadline, pipelines.nextDeadlineNanos());
    deadline = Math.min(deadline, proxies.nextDeadlineNanos());
    deadline =
        Math.min(
            deadline, Math.min(coordinator.nextDeadlineNanos(), txnRecovery.nextDeadlineNanos()));
    deadline = Math.min(deadline, clients.forwardAnswers.nextDeadlineNanos(nowNanos));
    deadline = Math.min(deadline, replicas.pace.nextDeadlineNanos(nowNanos));
    deadline = Math.min(deadline, replicas.appliers.nextDeadlineNanos());
    deadline = Math.min(deadline, replicas.services.nextDeadlineNanos());
    return Math.min(
        deadline, Math.min(watches.nextDeadlineNanos(), replicas.keyspaces.nextDeadlineNanos()));
  }

  /** Checks the queues, and that admission control counts each request in them. */
  void audit() {
    entitlements.audit();
    watches.audit();
    coordinator.audit();
    proxies.audit();
    readCoordinator.audit();
    cuts.audit();
    replicaReads.audit();
    clients.forwardAnswers.audit();
    clients.order.audit();
    reservations.audit();
    long queued = pipelines.audit() + held.audit() + clients.forwards.audit() + keyspaces.pending();
    clients.admission.audit(
        queued + replicas.services.reads().size() + replicas.services.pendingWrites());
  }
}
