package io.apexkv.kernel.replica;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.PendingReads;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.quorum.QuorumNode;
import io.apexkv.kernel.quorum.storage.LocalLog;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.session.CachedResultUsage;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.PageDigest;
import io.apexkv.kernel.state.Salvage;
import io.apexkv.kernel.state.StateMachine;
import io.apexkv.kernel.state.TransactionWorkspace;
import io.apexkv.kernel.state.TxnPrefetcher;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.watch.GroupHistory;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Function;

/** Creates the {@link GroupService} of each of a node's groups, and looks it up by number. */
public final class GroupServices {

  private final Config config;
  private final KernelClock clock;
  private final TraceQueue traces;
  private final Slabs slabs;
  private final CachedResultUsage resultUsage = new CachedResultUsage();
  private final ProposalGate.Factory gates;
  private final ApplyScheduler appliers;
  private final Histories histories;
  private final Admission admission;
  private final Answers answers;
  private final RequestRerouter rerouter;
  private final PendingReads reads;
  private final ReadExecutor readAnswers;
  private final TransactionWorkspace drafts;

  private PageDigest.Listener checks = (group, page) -> {};
  private Salvage.Arbiter salvages = (_, _, _) -> Salvage.Decision.WAIT;
  private final LongMap<GroupService> services = new LongMap<>();
  private @Nullable LocalGroup local;

  public GroupServices(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      Slabs slabs,
      ProposalGate.Factory gates,
      ApplyScheduler appliers,
      Histories histories,
      Admission admission,
      Answers answers,
      RequestRerouter rerouter) {
    this.config = config;
    this.clock = clock;
    this.traces = traces;
    this.slabs = slabs;
    this.gates = gates;
    this.appliers = appliers;
    this.histories = histories;
    this.admission = admission;
    this.answers = answers;
    this.rerouter = rerouter;
    reads = new PendingReads(answers);
    readAnswers = new ReadExecutor(config, clock, reads, admission, answers, histories);
    drafts = new TransactionWorkspace(config.placement(), config.knobs());
  }

  /** Sets the listener for the CHECK entries of all groups. */
  public void onCheck(PageDigest.Listener listener) {
    checks = listener;
  }

  /** Sets who decides on the SALVAGE entries of all groups. */
  public void onSalvage(Salvage.Arbiter arbiter) {
    salvages = arbiter;
  }

  /** Creates the service of a partition or group 0, on an empty engine. */
  public void create(Group raft, Engine contents) {
    long number = raft.view().group();
    Engine engine = histories.begin(number, contents, new ReplicaClock(number));
    GroupHistory history = histories.of(number);
    SessionTable sessions =
        new SessionTable(
            slabs,
            resultUsage,
            (session, evicted) ->
                traces.add(Trace.SESSION_EXPIRED, number, session, evicted ? 1 : 0));
    StateMachine machine = new StateMachine(number, engine, sessions, drafts, config.knobs());
    machine.onCheck(
        page -> checks.hashed(number, page), raft::hasCheckBehind, raft::isReplayedCheck);
    machine.onSalvage((group, index, salvage) -> salvages.decide(group, index, salvage));
    if (number == RevisionKeys.GROUP) {
      machine.keep(new MvccStore(contents, config.knobs()));
    }
    Applier applier = appliers.create(raft, machine);
    ProposalGate gate = gates.of(raft, () -> machine.dueMillis() != Items.NEVER);
    NewSessions newSessions = new NewSessions(config, clock, traces, raft, sessions, slabs);
    ResultQuota quota = new ResultQuota(config, clock, traces, raft, sessions, slabs, gate);
    ExpiryTicks ticks = new ExpiryTicks(clock, traces, raft, machine, gate, appliers.timers());
    GroupWrites writes =
        new GroupWrites(
            raft,
            machine,
            gate,
            newSessions,
            history,
            traces,
            admission,
            answers,
            (request, inline) -> revisionReads().addAfterWrite(request, inline, applier));
    GroupReads ofGroup =
        new GroupReads(
            applier,
            new KeyLocks(applier, histories.readSets, gate.timeoutNanos()),
            clock,
            ticks,
            writes.pending(),
            reads,
            readAnswers,
            admission,
            answers);
    GroupService group =
        new GroupService(
            applier, gate, newSessions, quota, writes, ofGroup, ticks, history, rerouter);
    contents.onReady(group::ready);
    services.put(number, group);
    appliers.add(applier, group);
  }

  /** Creates the local group, and a quorum node on its log. */
  QuorumNode createLocal(Group raft, Function<LocalLog, QuorumNode> nodes) {
    local = new LocalGroup(raft, slabs, appliers, gates, nodes);
    return local.node();
  }

  /** The node drops its replica of a group, which does not lead. {@link #create} has to follow. */
  public void drop(Group raft) {
    appliers.remove(raft);
    get(raft.view().group()).drop();
  }

  public TransactionWorkspace workspace() {
    return drafts;
  }

  /** The reads that wait, of all groups. */
  public PendingReads reads() {
    return reads;
  }

  /** See {@link TxnPrefetcher#poll}. */
  public boolean prefetch(GroupService group, ByteBuffer frame, int payload) {
    long expiresAtNanos = clock.nowNanos() + config.timing().patienceNanos();
    return group.raft().view().isLoading()
        || drafts.prefetcher.poll(
            group.number(), group.state().engine(), frame, payload, expiresAtNanos);
  }

  /** Resumes the disk reads of transactions. */
  public void flushTransactionReads() {
    boolean hasPrefetches = drafts.prefetcher.flush(clock.nowNanos());
    if (readAnswers.transactionReads.flush() || hasPrefetches) {
      clock.requestFlush();
    }
  }

  /** Repeats the reads that have waited for a repair. Call it before entries are applied. */
  public void flushDamagedReads() {
    readAnswers.damaged.flush(readAnswers);
  }

  /** When a waiting read needs the next flush. */
  public long nextDeadlineNanos() {
    return Math.min(readAnswers.damaged.nextDeadlineNanos(), revisionReads().nextDeadlineNanos());
  }

  /** The confirmed reads of MVCC keyspaces. */
  public RevisionReads revisionReads() {
    return readAnswers.revisionReads;
  }

  /** The service of a group, or null if there is none. The local group has none. */
  public @Nullable GroupService find(long group) {
    return services.get(group);
  }

  /** The service of a group that exists. */
  public GroupService get(long group) {
    return Objects.requireNonNull(services.get(group));
  }

  /** The version of a group's last applied entry, if the log has that on disk; else 0. */
  public long durableVersion(long group) {
    GroupService service = get(group);
    return service.applied() <= service.raft().view().durableIndex() ? service.version() : 0;
  }

  /** The writes that wait for their entries, of all groups. */
  public long pendingWrites() {
    long writes = 0;
    for (int i = services.first(); i >= 0; i = services.next(i)) {
      writes += services.valueAt(i).writes().pending().size();
    }
    return writes;
  }

  /** Checks each group's queues, memtable and sessions, and the budgets that they share. */
  public void audit() {
    long acceptedBytes = local == null ? 0 : local.acceptedBytes();
    CachedResultUsage recounted = new CachedResultUsage();
    for (int i = services.first(); i >= 0; i = services.next(i)) {
      GroupService each = services.valueAt(i);
      each.state().engine().audit(_ -> {});
      each.state().sessions().audit(recounted);
      if (!each.raft().view().isLoading()) {
        each.state().audit();
      }
      acceptedBytes += each.audit();
    }
    gates.budgets().audit(acceptedBytes);
    revisionReads().audit();
    Check.that(recounted.agreesWith(resultUsage), "each caller's cached results add up");
  }

  /** The progress of a group's current replica. Watches briefly outlive a dropped replica. */
  private final class ReplicaClock implements GroupHistory.Clock {
    private final long group;

    ReplicaClock(long group) {
      this.group = group;
    }

    @Override
    public long applied() {
      return get(group).version();
    }

    @Override
    public long logTimeMillis() {
      return get(group).state().sessions().logTimeMillis();
    }
  }
}
