package io.apexkv.kernel.commands;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.replica.AtomicScans;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.ScanProgress;
import io.apexkv.kernel.route.ReplicaReads;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.state.LongTransaction;
import io.apexkv.kernel.state.TransactionEntry;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.txn.ReadCoordinator;
import io.apexkv.kernel.txn.TxnCoordinator;
import io.apexkv.kernel.watch.ReadSpan;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.kernel.wire.TxnDecision;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/** Handles the commands that read and write a partition's keys. Each is parsed here once. */
public final class KeyRequests implements CommandHandler {

  /** The result of checking a request's keys. */
  private enum Scope {
    /** The client has got an error. */
    REFUSED,
    ONE_PARTITION,
    CROSS_PARTITION
  }

  private static final String POLICY_HINT =
      ", or see 'apex server policy --cross-partition-transactions'";

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** Bytes before the operation in a COMMAND: group, session, number, lowest unanswered. */
  static final int COMMAND_HEAD = 32;

  private final KernelClock clock;
  private final TraceQueue traces;
  private final Answers answers;
  private final MapService maps;
  private final GroupServices services;
  private final Routes routes;
  private final ReplicaReads replicaReads;
  private final TxnCoordinator coordinator;
  private final ReadCoordinator readCoordinator;
  private final Pipelines pipelines;
  private final int maxValueBytes;
  private final Placement placement;

  // The current request, parsed.
  private final Operation operation = new Operation();
  private final TransactionEntry transaction;
  private final ScanRange range = new ScanRange();

  /** The part of an entry's payload that is not in the client's frame. */
  private final ByteBuffer head = ByteBuffer.allocate(LogEntry.OPERATION_PARTS);

  private final Proposal proposal = new Proposal();
  private final MemoryDemand growth = new MemoryDemand();

  public KeyRequests(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      Answers answers,
      MapService maps,
      GroupServices services,
      Routes routes,
      ReplicaReads replicaReads,
      TxnCoordinator coordinator,
      ReadCoordinator readCoordinator,
      Pipelines pipelines) {
    this.pipelines = pipelines;
    this.readCoordinator = readCoordinator;
    this.coordinator = coordinator;
    this.clock = clock;
    this.traces = traces;
    this.answers = answers;
    this.maps = maps;
    this.services = services;
    this.routes = routes;
    this.replicaReads = replicaReads;
    maxValueBytes = config.limits().maxValueBytes();
    placement = config.placement();
    transaction = new TransactionEntry(config.limits());
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    if (request.isPipelined && placement.partitions() > 1) {
      request.getsReceipt =
          !request.forwarded() || request.isReserved() || maps.allows(FeatureGate.PIPELINES);
    } else if (request.isInOrder) {
      request.isStreamed = request.forwarded() || maps.allows(FeatureGate.PIPELINES);
    }
    switch (request.command) {
      case ClientCommand.GET, ClientCommand.GET_ITEM -> read(request, frame, offset, length);
      case ClientCommand.PUT, ClientCommand.DEL, ClientCommand.CAS, ClientCommand.TXN ->
          write(request, frame, offset, length);
      case ClientCommand.COMMAND -> {
        if (RevisionRequests.isInSession(frame, offset, length)) {
          return false;
        }
        writeInSession(request, frame, offset, length);
      }
      case ClientCommand.READ_TXN -> readTransaction(request, frame, offset, length);
      case ClientCommand.LONG_READ -> longRead(request, frame, offset, length);
      case ClientCommand.COUNT_KEYS -> countKeys(request, frame, offset, length);
      case ClientCommand.COUNT_ALL -> countAll(request, frame, offset, length);
      case ClientCommand.LONG_TXN, ClientCommand.PREFETCH_TXN ->
          longTransaction(request, frame, offset, length);
      case ClientCommand.SCAN -> scan(request, frame, offset, length);
      case ClientCommand.READ_INDEX -> readIndex(request, frame, offset, length);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void read(Request request, ByteBuffer frame, int offset, int length) {
    request.allowsStale = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_STALE) != 0;
    request.wantsLength = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_LENGTH) != 0;
    if (parseOrRefuse(request, request.command, frame, offset + PAYLOAD, length - PAYLOAD)
        == Scope.REFUSED) {
      return;
    }
    long number = groupOf(request, request.command, frame);
    if (!isQueued(request, number, true, frame, offset, length)
        && !replicaReads.take(
            request, ClientFrame.flags(frame, offset), number, frame, operation)) {
      GroupService group = routes.get(number);
      if (routes.dispatch(request, group, true, frame, offset, length) == Route.HERE) {
        group.reads().add(request, frame, operation.keyOffset(), operation.keyLength());
      }
    }
  }

  private boolean isQueued(
      Request request, long group, boolean isRead, ByteBuffer frame, int offset, int length) {
    return request.isInOrder
        && request.ordered()
        && !request.hasWaited
        && pipelines.queues(request, group, isRead, frame, offset, length);
  }

  /** A write that has no session. */
  private void write(Request request, ByteBuffer frame, int offset, int length) {
    int code = request.command;
    Scope scope = parseOrRefuse(request, code, frame, offset + PAYLOAD, length - PAYLOAD);
    if (scope == Scope.REFUSED) {
      return;
    }
    boolean isRead = code == ClientCommand.TXN && transaction.clauses().isReadOnly();
    long number =
        scope == Scope.CROSS_PARTITION ? Pipelines.NO_GROUP : groupOf(request, code, frame);
    if (isQueued(request, number, isRead, frame, offset, length)) {
      return;
    }
    if (scope == Scope.CROSS_PARTITION) {
      coordinate(request, transaction.clauses(), offset, length);
      return;
    }
    if (isRead) {
      readKeys(request, transaction.clauses(), offset, length);
      return;
    }
    GroupService group = routes.get(number);
    if (routes.dispatch(request, group, false, frame, offset, length) != Route.HERE
        || needsLostKey(request, group, code, frame)) {
      return;
    }
    LogEntry.putSessionless(head, 0, code);
    if (code != ClientCommand.TXN) {
      proposal.set(EntryCodec.COMMAND, head, frame, offset + PAYLOAD, length - PAYLOAD);
      group.writes().add(request, proposal, growthOfOperation());
      return;
    }
    if (request.isPipelined) {
      transaction.forbidOutgrowing();
    }
    if (!answers.refuses(request, transaction.bound(group.state().engine(), false))) {
      propose(group, head, 0, ClientFrame.flags(frame, offset));
      group.writes().add(request, proposal, transaction.growth(growth));
    }
  }

  /** Its results stay on the client's node, so it is never forwarded. */
  private void longRead(Request request, ByteBuffer frame, int offset, int length) {
    if (request.forwarded()) {
      answers.error(request, "UNSUPPORTED: LONG_READ is not forwarded");
    } else if (length == PAYLOAD) {
      readCoordinator.sendNextPiece(request);
    } else {
      readTransaction(request, frame, offset, length);
    }
  }

  private void readTransaction(Request request, ByteBuffer frame, int offset, int length) {
    Clauses clauses = Clauses.forBytes(length - PAYLOAD);
    if (answers.refuses(
            request, clauses.parse(frame, offset + PAYLOAD, length - PAYLOAD, maxValueBytes))
        || answers.refuses(request, sizeProblem("READ_TXN", length - PAYLOAD))) {
      return;
    }
    Scope scope = scopeOrRefuse(request, clauses);
    if (scope == Scope.REFUSED) {
      return;
    }
    if (clauses.isReadOnly()
        && (scope == Scope.CROSS_PARTITION || request.command == ClientCommand.LONG_READ)) {
      coordinate(request, clauses, offset, length);
    } else if (clauses.isReadOnly()) {
      readKeys(request, clauses, offset, length);
    } else {
      answers.error(request, "MALFORMED: READ_TXN takes no writes, FENCE or LEASE; use TXN");
    }
  }

  /** A read-only transaction, whose frame is the buffer of its clauses. */
  private void readKeys(Request request, Clauses clauses, int offset, int length) {
    ByteBuffer frame = clauses.buffer();
    long number = placement.groupOf(frame, clauses.keyOffset(0), clauses.keyLength(0));
    request.keyHash = Request.ALL_KEYS; // a retry must see no later write of its connection
    GroupService leader = routes.get(number);
    if (routes.dispatch(request, leader, true, frame, offset, length) == Route.HERE) {
      leader.reads().add(request, frame, offset + PAYLOAD, length - PAYLOAD);
    }
  }

  /**
   * Any node can coordinate a read. A library is redirected, so that it leaves an isolated node.
   */
  private void readAcross(Request request, Clauses clauses, int offset, int length) {
    GroupService first = services.get(placement.groupOf(request.keyHash));
    if (request.ordered()
        || (!request.forwarded() && first.raft().isLeader())
        || routes.dispatch(request, first, true, clauses.buffer(), offset, length) == Route.HERE) {
      readCoordinator.begin(request, first, clauses);
    }
  }

  /** A cross-partition transaction without a session. */
  private void coordinate(Request request, Clauses clauses, int offset, int length) {
    request.isCoordinated = true;
    request.keyHash = Placement.hash(clauses.buffer(), clauses.keyOffset(0), clauses.keyLength(0));
    if (clauses.isReadOnly()) {
      readAcross(request, clauses, offset, length);
      return;
    }
    GroupService group = routes.get(placement.groupOf(request.keyHash));
    if (routes.dispatch(request, group, false, clauses.buffer(), offset, length) == Route.HERE) {
      beginTwoPhase(request, group, TxnDecision.Command.SESSIONLESS, clauses, offset);
    }
  }

  private void beginTwoPhase(
      Request request,
      GroupService group,
      TxnDecision.Command command,
      Clauses clauses,
      int offset) {
    boolean namesLeases =
        (ClientFrame.flags(clauses.buffer(), offset) & ClientFrame.FLAG_NAMES_LEASES) != 0;
    coordinator.begin(
        request, group, command, clauses, maps.allows(FeatureGate.SLICES), namesLeases);
  }

  private void countKeys(Request request, ByteBuffer frame, int offset, int length) {
    if (length == PAYLOAD + Long.BYTES) {
      request.keyHash = Request.ALL_KEYS;
      readGroup(request, frame, offset, length);
    } else {
      answers.error(request, "MALFORMED: COUNT_KEYS has a payload of 8 bytes: group");
    }
  }

  private void countAll(Request request, ByteBuffer frame, int offset, int length) {
    if (length != PAYLOAD) {
      answers.error(request, "MALFORMED: COUNT_ALL has no payload");
    } else if (request.forwarded()
        || !answers.refuses(request, maps.refusal(FeatureGate.SPAN_READS))) {
      cut(
          request,
          new ReadSpan(KeySpan.ALL, /* countsKeys= */ true),
          frame,
          offset,
          length,
          this::answerSum);
    }
  }

  private void answerSum(Request request, long[] pairs) {
    long sum = 0;
    for (int i = 1; i < pairs.length; i += 2) {
      sum += pairs[i];
    }
    answers.index(request, sum);
  }

  /**
   * Routes a request to the node that coordinates all cuts, and there calls {@link
   * ReadCoordinator#cut}.
   */
  void cut(
      Request request,
      ReadSpan span,
      ByteBuffer frame,
      int offset,
      int length,
      BiConsumer<Request, long[]> onCut) {
    request.isCoordinated = true;
    request.keyHash = Request.ALL_KEYS;
    GroupService first = routes.get(placement.groupAt(0));
    if (routes.dispatch(request, first, true, frame, offset, length) == Route.HERE) {
      readCoordinator.cut(request, first, span, onCut);
    }
  }

  private void writeInSession(Request request, ByteBuffer frame, int offset, int length) {
    int payload = offset + PAYLOAD;
    if (answers.refuses(request, problemOfCommand(frame, payload, length - PAYLOAD))) {
      return;
    }
    int code = frame.get(payload + COMMAND_HEAD) & 0xFF;
    int parts = payload + COMMAND_HEAD + 1;
    Scope scope = parseOrRefuse(request, code, frame, parts, offset + length - parts);
    if (scope == Scope.REFUSED) {
      return;
    }
    long groupNumber = groupOf(request, code, frame);
    boolean spansPartitions = scope == Scope.CROSS_PARTITION;
    request.isCoordinated = spansPartitions;
    if (frame.getLong(payload) != groupNumber) {
      answers.error(request, "WRONG_GROUP: the key is in group " + groupNumber);
      return;
    }
    if (spansPartitions && transaction.clauses().isReadOnly()) {
      readAcross(request, transaction.clauses(), offset, length); // a retry reads again
      return;
    }
    GroupService group = routes.get(groupNumber);
    int entry = payload + Long.BYTES; // the frame has the entry's payload behind the group
    if (routes.dispatch(request, group, false, frame, offset, length) != Route.HERE
        || isAnswered(request, group, frame, entry)
        || (!spansPartitions && needsLostKey(request, group, code, frame))) {
      return;
    }
    long session = LogEntry.session(frame, entry);
    long number = LogEntry.number(frame, entry);
    long lowest = LogEntry.lowestUnanswered(frame, entry);
    int sessionBytes = group.state().sessions().growthBytes(session, number, lowest);
    if (code != ClientCommand.TXN) {
      proposal.set(EntryCodec.COMMAND, frame, entry, offset + length - entry);
      group.writes().add(request, proposal, growthOfOperation().andSession(sessionBytes));
    } else if (spansPartitions) {
      beginTwoPhase(
          request,
          group,
          new TxnDecision.Command(session, number, lowest),
          transaction.clauses(),
          offset);
    } else if (!answers.refuses(request, transaction.bound(group.state().engine(), true))
        && !answers.refuses(
            request,
            group.resultQuota().admit(session, number, lowest, transaction.resultsBound()))) {
      propose(group, frame, entry, ClientFrame.flags(frame, offset));
      group.writes().add(request, proposal, transaction.growth(growth).andSession(sessionBytes));
    }
  }

  /** Refuses the parsed write if one of its keys has no intact copy. */
  private boolean needsLostKey(Request request, GroupService group, int code, ByteBuffer frame) {
    Engine engine = group.state().engine();
    return answers.refuses(
        request,
        code == ClientCommand.TXN
            ? LostKeys.errorOf(engine, transaction.clauses())
            : LostKeys.errorOf(engine, frame, operation.keyOffset(), operation.keyLength()));
  }

  private void propose(GroupService group, ByteBuffer commandHead, int offset, int frameFlags) {
    transaction.propose(commandHead, offset, proposal);
    if (transaction.clauses().hasDates()) {
      transaction.convertDates(group.gate().dateMillis());
    }
    proposal.flags((frameFlags & ClientFrame.FLAG_NAMES_LEASES) == 0 ? 0 : EntryCodec.NAMES_LEASES);
  }

  /** Whether the session has already applied this command. If so, resends the cached answer. */
  boolean isAnswered(Request request, GroupService group, ByteBuffer frame, int entry) {
    SessionTable sessions = group.state().sessions();
    long session = LogEntry.session(frame, entry);
    long number = LogEntry.number(frame, entry);
    int answer = sessions.answered(session, number);
    if (answer == SessionTable.NEW || group.mayBeProvisional()) {
      return false;
    }
    traces.add(Trace.DUPLICATE_ANSWERED, group.number(), session, number);
    if (KeptResults.areIn(answer)) {
      answers.results(request, sessions.results(session, number));
    } else {
      answers.empty(request, answer);
    }
    return true;
  }

  /** A LONG_TXN reserves no memory, because its stored parts already have. */
  private void longTransaction(Request request, ByteBuffer frame, int offset, int length) {
    int payload = offset + PAYLOAD;
    if (answers.refuses(request, LongTxn.problem(frame, payload, length - PAYLOAD))
        || parseOrRefuse(request, ClientCommand.GET, frame, payload, LongTxn.PARTS)
            == Scope.REFUSED) {
      return;
    }
    long number = groupOf(request, ClientCommand.GET, frame);
    boolean isPrefetch = request.command == ClientCommand.PREFETCH_TXN;
    GroupService group = routes.get(number);
    if (routes.dispatch(request, group, isPrefetch, frame, offset, length) != Route.HERE) {
      return;
    }
    if (isPrefetch) {
      boolean isDone = services.prefetch(group, frame, payload);
      answers.empty(request, isDone ? ClientAnswer.OK : ClientAnswer.NOT_FOUND);
    } else {
      ByteBuffer entry = LongTransaction.payloadOf(frame, payload, maxValueBytes);
      proposal.set(EntryCodec.COMMAND, entry, 0, entry.capacity());
      proposal.flags(maps.allows(FeatureGate.REUSED_ITEMS) ? EntryCodec.REUSES_ITEMS : 0);
      group.writes().add(request, proposal, growth.none());
    }
  }

  private void scan(Request request, ByteBuffer frame, int offset, int length) {
    int bytes = length - PAYLOAD;
    if (answers.refuses(request, range.parse(frame, offset + PAYLOAD, bytes))
        || answers.refuses(request, sizeProblem("SCAN", bytes))) {
      return;
    }
    request.keyHash = Request.ALL_KEYS;
    if (!range.isAtomic()) {
      readGroup(request, frame, offset, length);
    } else if (request.forwarded()
        || !answers.refuses(request, maps.refusal(FeatureGate.ATOMIC_SCANS))) {
      scanAtomically(request, frame, offset, length);
    }
  }

  private void scanAtomically(Request request, ByteBuffer frame, int offset, int length) {
    ScanProgress progress = ScanProgress.of(range, placement);
    int options = range.options();
    if (progress == null) {
      answers.error(
          request,
          "MALFORMED: an atomic SCAN begins at its lowest group, and then has the last page's"
              + " continuation and its group");
    } else if (progress.step() != ScanProgress.Step.CUT) {
      readGroup(request, frame, offset, length);
    } else {
      ByteBuffer lower = KeySpan.copyOf(range.lower(), 0, range.lowerLength());
      ByteBuffer upper = KeySpan.copyOf(range.upper(), 0, range.upperLength());
      cut(
          request,
          new ReadSpan(new KeySpan(lower, upper, false), /* countsKeys= */ false),
          frame,
          offset,
          length,
          (to, pairs) -> AtomicScans.answerCut(answers, to, options, progress, pairs));
    }
  }

  /**
   * Buffers are sized for the longest CAS. Only tests have a value limit low enough to hit this.
   */
  private @Nullable String sizeProblem(String command, int bytes) {
    int maxBytes = 2 * maxValueBytes + Limits.MAX_KEY_BYTES;
    return bytes <= maxBytes
        ? null
        : "TOO_LARGE: a " + command + " has at most " + maxBytes + " bytes, this one has " + bytes;
  }

  private void readIndex(Request request, ByteBuffer frame, int offset, int length) {
    if (length == PAYLOAD + 8) {
      readGroup(request, frame, offset, length);
    } else {
      answers.error(request, "MALFORMED: READ_INDEX has a payload of 8 bytes: group");
    }
  }

  /** A read like any other, with the whole payload in the place of a key. */
  private void readGroup(Request request, ByteBuffer frame, int offset, int length) {
    GroupService group = routes.findOrRefuse(request, frame, offset);
    if (group != null
        && routes.dispatch(request, group, true, frame, offset, length) == Route.HERE) {
      group.reads().add(request, frame, offset + PAYLOAD, length - PAYLOAD);
    }
  }

  /** The error for a COMMAND, up to the code of its operation; null if there is none. */
  static @Nullable String problemOfCommand(ByteBuffer frame, int payload, int length) {
    if (length <= COMMAND_HEAD) {
      return "MALFORMED: a COMMAND has group, session, number, lowestUnanswered, operation";
    }
    long number = frame.getLong(payload + 16);
    long lowest = frame.getLong(payload + 24);
    if (frame.getLong(payload + 8) < 1 || number < 1 || lowest < 1 || lowest > number) {
      return "MALFORMED: session, number and lowestUnanswered are 1 or more, and number is at "
          + "least lowestUnanswered";
    }
    int code = frame.get(payload + COMMAND_HEAD) & 0xFF;
    return Operation.isWrite(code)
            || code == ClientCommand.TXN
            || code == ClientCommand.HISTORY_WRITE
        ? null
        : "MALFORMED: a COMMAND's operation is PUT (2), DEL (3), CAS (0x24) or TXN (0x40), not "
            + code;
  }

  /** Parses an operation into {@link #operation}, or a TXN into {@link #transaction}. */
  private Scope parseOrRefuse(Request request, int code, ByteBuffer frame, int offset, int length) {
    boolean isTransaction = code == ClientCommand.TXN;
    String problem =
        isTransaction
            ? transaction.parse(frame, offset, length)
            : operation.parse(code, frame, offset, length, maxValueBytes);
    if (answers.refuses(request, problem)
        || (isTransaction && answers.refuses(request, countProblem(transaction.clauses())))) {
      return Scope.REFUSED;
    }
    return isTransaction ? scopeOrRefuse(request, transaction.clauses()) : Scope.ONE_PARTITION;
  }

  /** Within one partition a TXN is one entry, so that its readers need no cut. */
  private @Nullable String countProblem(Clauses clauses) {
    if (clauses.count() <= Clauses.MOST) {
      return null;
    }
    return clauses.secondGroup(placement) == 0 || clauses.hasLeaseGuard()
        ? Clauses.TOO_MANY
        : maps.refusal(FeatureGate.SLICES);
  }

  private Scope scopeOrRefuse(Request request, Clauses clauses) {
    if (clauses.secondGroup(placement) == 0) {
      boolean isGated = clauses.hasDates() && !request.forwarded();
      return isGated
              && (answers.refuses(request, maps.refusal(FeatureGate.DATES))
                  || answers.refuses(request, clauses.dateProblem(clock.wallMillis())))
          ? Scope.REFUSED
          : Scope.ONE_PARTITION;
    }
    return answers.refuses(request, crossPartitionProblem(clauses))
        ? Scope.REFUSED
        : Scope.CROSS_PARTITION;
  }

  /** The error for a transaction with keys of several partitions; null if it may run. */
  private @Nullable String crossPartitionProblem(Clauses clauses) {
    if (clauses.hasDates()) {
      return "UNSUPPORTED: a cross-partition transaction takes no dates; send a time to live";
    }
    if (clauses.isReadOnly()) {
      return null; // the cluster's setting is about writes
    }
    if (clauses.indexOf(ClauseKind.REVOKE) >= 0) { // no intent could lock all keys that it deletes
      return "REFUSED: REVOKE takes no condition in another partition; give its key the hash tag of"
          + " the lease's name";
    }
    if (!maps.map().policy().crossPartitionTransactions()) {
      return maps.mayBeOutdated()
          ? "BUSY: this node still reads the cluster's settings; try again"
          : clauses.groupsProblem(placement) + POLICY_HINT;
    }
    String refusal = clauses.usesLeaseOrLock() ? maps.refusal(FeatureGate.LEASES_ACROSS) : null;
    return ErrorCause.LEVEL_TOO_LOW.matches(refusal)
        ? ErrorCause.LEASE_ACROSS_PARTITIONS.message()
        : refusal;
  }

  /** The group of the parsed request. A transaction belongs to its first key's group. */
  private long groupOf(Request request, int code, ByteBuffer frame) {
    boolean isTransaction = code == ClientCommand.TXN;
    int key = isTransaction ? transaction.clauses().keyOffset(0) : operation.keyOffset();
    int keyLength = isTransaction ? transaction.clauses().keyLength(0) : operation.keyLength();
    // With one partition, the hash only identifies related forwarded requests.
    boolean matters = placement.partitions() > 1 || request.ordered();
    long hash = matters ? Placement.hash(frame, key, keyLength) : 0;
    boolean hasOtherKeys =
        request.command == ClientCommand.LONG_TXN
            || (isTransaction && matters && hasOtherKeys(transaction.clauses()));
    request.onlyKeyHash = hasOtherKeys ? Request.ALL_KEYS : hash;
    request.keyHash = isTransaction && !request.ordered() ? hash : request.onlyKeyHash;
    return placement.groupOf(hash);
  }

  /** Whether a transaction may change another key than its first, also through a lease. */
  private static boolean hasOtherKeys(Clauses clauses) {
    ByteBuffer frame = clauses.buffer();
    for (int i = 1; i < clauses.count(); i++) {
      if (clauses.keyLength(i) != clauses.keyLength(0)
          || !Bytes.equal(
              frame, clauses.keyOffset(i), frame, clauses.keyOffset(0), clauses.keyLength(0))) {
        return true;
      }
    }
    return clauses.usesLeaseOrLock();
  }

  private MemoryDemand growthOfOperation() {
    return operation.stores()
        ? growth.item(MemoryDemand.Kind.VALUE, operation.keyLength(), operation.valueLength())
        : growth.none();
  }
}
