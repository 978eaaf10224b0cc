package io.apexkv.kernel.service;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.raft.Proposal;
import io.apexkv.kernel.session.KeptResults;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;

/**
 * Understands client frames: validates each, finds its group, and hands it to that group's leader,
 * which is here or elsewhere.
 */
final class Requests {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** Bytes before the operation in a COMMAND: group, session, number, lowest unanswered. */
  private static final int COMMAND_HEAD = 32;

  private final ServiceContext context;
  private final Routes routes;
  private final ReplicaReads replicaReads;
  private final Descriptions descriptions;
  private final BackupRequests backups;
  private final MapService maps;
  private final RescueRequests rescue;
  private final WatchService watches;
  private final KeyspaceService keyspaces;
  private final Operation operation = new Operation();
  private final Request request = new Request();

  /** Whether the request is one that waited for a leader, and was looked at when it came. */
  private boolean hasWaited;

  /** What an entry's payload has that is not in the client's frame. */
  private final ByteBuffer head = ByteBuffer.allocate(LogEntry.OPERATION_PARTS);

  private final Proposal proposal = new Proposal();

  Requests(
      ServiceContext context,
      Routes routes,
      ReplicaReads replicaReads,
      Descriptions descriptions,
      BackupRequests backups,
      MapService maps,
      RescueRequests rescue,
      WatchService watches,
      KeyspaceService keyspaces) {
    this.context = context;
    this.routes = routes;
    this.replicaReads = replicaReads;
    this.descriptions = descriptions;
    this.backups = backups;
    this.maps = maps;
    this.rescue = rescue;
    this.watches = watches;
    this.keyspaces = keyspaces;
  }

  /** A frame from a client's own connection. */
  void fromClient(long origin, ByteBuffer frame, int offset, int length) {
    Connection connection = context.admission.connection(origin);
    if (connection == null) {
      return; // closed in this same batch: nobody is left to answer
    }
    boolean anyOrder = (ClientFrame.flags(frame, offset) & ClientFrame.FLAG_REDIRECT) != 0;
    connection.isOfLibrary = anyOrder;
    begin(origin, anyOrder ? 0 : ++connection.orderedRequests, 0, frame, offset, length);
    handle(connection, frame, offset, length);
  }

  /** A frame that a peer forwarded to this node as the leader of a term. */
  void fromPeer(int peer, long forward, long term, ByteBuffer frame, int offset, int length) {
    Connection connection = context.admission.connection(-peer);
    if (connection != null) {
      begin(-peer, forward, term, frame, offset, length);
      handle(connection, frame, offset, length);
    }
  }

  /** A request that has waited: to be led here, for the end of a hand-over, or at a replica. */
  void again(Request waited, ByteBuffer frame, int length) {
    Connection connection = context.admission.connection(waited.origin);
    if (connection != null) {
      waited.copyTo(request);
      request.arrival = ++context.arrivals;
      hasWaited = true;
      handle(connection, frame, 0, length);
      hasWaited = false;
    }
  }

  private void begin(
      long origin, long answerNumber, long term, ByteBuffer frame, int offset, int length) {
    request.origin = origin;
    request.answerNumber = answerNumber;
    request.term = term;
    request.sequence = ClientFrame.sequence(frame, offset);
    request.bytes = length;
    request.startedNanos = context.nowNanos;
    request.arrival = ++context.arrivals;
    request.keyHash = 0;
    request.command = ClientFrame.command(frame, offset);
  }

  private void handle(Connection connection, ByteBuffer frame, int offset, int length) {
    if (isRefused(ClientFrame.flagsProblem(frame, offset))) {
      return;
    }
    int command = ClientFrame.command(frame, offset);
    switch (command) {
      case ClientCommand.GET,
          ClientCommand.GET_ITEM,
          ClientCommand.PUT,
          ClientCommand.DEL,
          ClientCommand.CAS ->
          plain(command, frame, offset, length);
      case ClientCommand.TXN -> transaction(frame, offset, length);
      case ClientCommand.LONG_TXN -> longTransaction(frame, offset, length);
      case ClientCommand.SCAN -> scan(frame, offset, length);
      case ClientCommand.COMMAND -> command(frame, offset, length);
      case ClientCommand.OPEN_SESSION -> openSession(connection, frame, offset, length);
      case ClientCommand.CLOSE_SESSION -> closeSession(frame, offset, length);
      case ClientCommand.READ_INDEX -> readIndex(frame, offset, length);
      case ClientCommand.SAVE_SNAPSHOT -> saveSnapshot(frame, offset, length);
      case ClientCommand.FETCH_SNAPSHOT -> fetchSnapshot(frame, offset, length);
      case ClientCommand.TRANSFER_LEADER -> transferLeader(frame, offset, length);
      case ClientCommand.CHANGE_MAP -> changeMap(frame, offset, length);
      case ClientCommand.GET_GROUP, ClientCommand.REFOUND ->
          rescue.handle(request, frame, offset + PAYLOAD, length - PAYLOAD);
      case ClientCommand.WATCH, ClientCommand.WATCH_MORE, ClientCommand.UNWATCH ->
          watches.handle(request, frame, offset + PAYLOAD, length - PAYLOAD);
      case ClientCommand.IN_KEYSPACE, ClientCommand.GET_KEYSPACES ->
          keyspaces.handle(request, frame, offset + PAYLOAD, length - PAYLOAD);
      case ClientCommand.GET_MAP,
          ClientCommand.PING,
          ClientCommand.METRICS,
          ClientCommand.DESCRIBE ->
          aboutNode(command, length);
      default -> refuse("UNSUPPORTED: no command has code 0x" + Integer.toHexString(command));
    }
  }

  /** The commands that have no payload. */
  private void aboutNode(int command, int length) {
    if (length != PAYLOAD) {
      refuse("MALFORMED: this command has no payload, but " + (length - PAYLOAD) + " bytes came");
      return;
    }
    switch (command) {
      case ClientCommand.GET_MAP -> maps.answer(request);
      case ClientCommand.PING -> context.answers.empty(request, ClientAnswer.PONG);
      case ClientCommand.METRICS -> context.answers.metrics(request, context.metrics);
      default -> descriptions.answer(request);
    }
  }

  /** Reads, and writes that have no session. */
  private void plain(int command, ByteBuffer frame, int offset, int length) {
    int parts = offset + PAYLOAD;
    int partsBytes = length - PAYLOAD;
    if (isRefused(parse(command, frame, parts, partsBytes))) {
      return;
    }
    boolean isRead = command == ClientCommand.GET || command == ClientCommand.GET_ITEM;
    long number = groupOf(frame);
    if (replicaReads.take(request, ClientFrame.flags(frame, offset), number, frame, operation)) {
      return;
    }
    GroupService group = lead(number, isRead, frame, offset, length);
    if (group == null) {
      return;
    }
    if (isRead) {
      group.read(request, frame, operation.keyOffset(), operation.keyLength());
    } else {
      LogEntry.putSessionless(head, 0, command);
      proposal.set(EntryCodec.COMMAND, head, frame, parts, partsBytes);
      group.write(request, proposal, room(0));
    }
  }

  /** A transaction that has no session. */
  private void transaction(ByteBuffer frame, int offset, int length) {
    if (isRefused(parseTransaction(frame, offset + PAYLOAD, length - PAYLOAD))) {
      return;
    }
    GroupService group = lead(groupOf(frame), false, frame, offset, length);
    TransactionEntry entry = context.transactionEntry;
    if (group != null && !isRefused(entry.bound(group.engine(), false))) {
      LogEntry.putSessionless(head, 0, ClientCommand.TXN);
      entry.propose(head, 0, proposal);
      group.write(request, proposal, entry.room(0));
    }
  }

  /** It needs no room, because its parts have it. */
  private void longTransaction(ByteBuffer frame, int offset, int length) {
    int payload = offset + PAYLOAD;
    if (isRefused(LongTxn.problem(frame, payload, length - PAYLOAD, maps.map().level()))
        || isRefused(parse(ClientCommand.GET, frame, payload, LongTxn.PARTS))) {
      return;
    }
    GroupService group = lead(groupOf(frame), false, frame, offset, length);
    if (group != null) {
      int maxValueBytes = context.config.limits().maxValueBytes();
      ByteBuffer entry = LongTransaction.payloadOf(frame, payload, maxValueBytes);
      group.write(request, proposal.set(EntryCodec.COMMAND, entry, 0, entry.capacity()), Room.NONE);
    }
  }

  /** Its first key is that of {@link #operation}, and so finds the group. */
  private @Nullable String parseTransaction(ByteBuffer frame, int offset, int length) {
    String refusal = context.transactionEntry.parse(frame, offset, length, context.placement);
    return refusal != null
        ? refusal
        : parse(ClientCommand.GET, frame, offset, Integer.BYTES + frame.getInt(offset));
  }

  /** A PUT, DEL, CAS or TXN under a session. */
  private void command(ByteBuffer frame, int offset, int length) {
    int payload = offset + PAYLOAD;
    int parts = payload + COMMAND_HEAD + 1;
    if (length <= PAYLOAD + COMMAND_HEAD) {
      refuse("MALFORMED: a COMMAND has group, session, number, lowestUnanswered, operation");
      return;
    }
    long session = frame.getLong(payload + 8);
    long number = frame.getLong(payload + 16);
    long lowest = frame.getLong(payload + 24);
    if (session < 1 || number < 1 || lowest < 1 || lowest > number) {
      refuse(
          "MALFORMED: session, number and lowestUnanswered are 1 or more, and number is at "
              + "least lowestUnanswered");
      return;
    }
    int code = frame.get(payload + COMMAND_HEAD) & 0xFF;
    if (isRefused(parseWrite(code, frame, parts, offset + length - parts))) {
      return;
    }
    long groupNumber = groupOf(frame);
    if (frame.getLong(payload) != groupNumber) {
      refuse("WRONG_GROUP: the key is in group " + groupNumber);
      return;
    }
    GroupService group = lead(groupNumber, false, frame, offset, length);
    if (group == null) {
      return;
    }
    int answered = group.sessions().answered(session, number);
    if (answered != SessionTable.NEW) {
      context.traces.add(Trace.DUPLICATE_ANSWERED, groupNumber, session, number);
      if (KeptResults.areIn(answered)) {
        context.answers.results(request, group.sessions().results(session, number));
      } else {
        context.answers.empty(request, answered);
      }
      return;
    }
    int sessionBytes = group.sessions().growthBytes(session, number, lowest);
    if (code != ClientCommand.TXN) {
      proposal.set(EntryCodec.COMMAND, frame, payload + 8, length - PAYLOAD - 8);
      group.write(request, proposal, room(sessionBytes));
    } else if (!isRefused(context.transactionEntry.bound(group.engine(), true))) {
      context.transactionEntry.propose(frame, payload + 8, proposal);
      group.write(request, proposal, context.transactionEntry.room(sessionBytes));
    }
  }

  private @Nullable String parseWrite(int code, ByteBuffer frame, int offset, int length) {
    return switch (code) {
      case ClientCommand.PUT, ClientCommand.DEL, ClientCommand.CAS ->
          parse(code, frame, offset, length);
      case ClientCommand.TXN -> parseTransaction(frame, offset, length);
      default ->
          "MALFORMED: a COMMAND's operation is PUT (2), DEL (3), CAS (0x24) or TXN (0x40), not "
              + code;
    };
  }

  private void openSession(Connection connection, ByteBuffer frame, int offset, int length) {
    long id = length == PAYLOAD + 24 ? frame.getLong(offset + PAYLOAD + 16) : 0;
    if (length != PAYLOAD + 16 && id < 1) {
      refuse("MALFORMED: OPEN_SESSION has a payload of 16 bytes: group, window, zero");
      return;
    }
    if (frame.getInt(offset + PAYLOAD + 12) != 0) {
      refuse("MALFORMED: the last four bytes of OPEN_SESSION are zero");
      return;
    }
    int window = frame.getInt(offset + PAYLOAD + 8);
    GroupService named = groupNamed(frame, offset);
    if (named == null || hadItsShare(connection, named)) {
      return;
    }
    GroupService group = lead(named.number(), false, frame, offset, length);
    int atMost = group == null ? 0 : group.newSessions().atMost();
    if (group != null && group.newSessions().hasPlace(request, atMost)) {
      Limits limits = context.config.limits();
      int granted = window <= 0 ? limits.sessionWindow() : Math.min(window, limits.sessionWindow());
      long salt = id == 0 ? group.newSessions().salt() : group.newSessions().saltOf(id);
      LogEntry.putOpen(head, 0, granted, atMost, limits.sessionMillis(), salt);
      proposal.set(EntryCodec.OPEN_SESSION, head, 0, LogEntry.OPEN_BYTES);
      group.write(request, proposal, group.newSessions().room(atMost));
    }
  }

  /**
   * Refuses a session if the group has few left and this connection asked for its share of late. So
   * others find one, however fast it asks. A request counts once, where its client sent it, and not
   * if it is only redirected.
   */
  private boolean hadItsShare(Connection connection, GroupService group) {
    boolean isCounted =
        !hasWaited && (request.ordered() || (!request.forwarded() && group.raft().isLeader()));
    boolean isUnknown = group.raft().view().replica() == 0; // so they may be scarce
    if (!isCounted || !(isUnknown || group.newSessions().areScarce())) {
      return false;
    }
    return isRefused(group.newSessions().countShare(connection));
  }

  private void closeSession(ByteBuffer frame, int offset, int length) {
    if (length != PAYLOAD + 16) {
      refuse("MALFORMED: CLOSE_SESSION has a payload of 16 bytes: group and session");
      return;
    }
    GroupService named = groupNamed(frame, offset);
    GroupService group = named == null ? null : lead(named.number(), false, frame, offset, length);
    if (group != null) {
      proposal.set(EntryCodec.CLOSE_SESSION, frame, offset + PAYLOAD + 8, LogEntry.CLOSE_BYTES);
      group.write(request, proposal, Room.NONE);
    }
  }

  /** A read like any other, with the group's number in the place of a key. */
  private void readIndex(ByteBuffer frame, int offset, int length) {
    if (length != PAYLOAD + 8) {
      refuse("MALFORMED: READ_INDEX has a payload of 8 bytes: group");
      return;
    }
    readGroup(frame, offset, length);
  }

  private void scan(ByteBuffer frame, int offset, int length) {
    if (!isRefused(context.scans.problem(frame, offset + PAYLOAD, length - PAYLOAD))) {
      request.keyHash = Request.ALL_KEYS;
      readGroup(frame, offset, length);
    }
  }

  private void readGroup(ByteBuffer frame, int offset, int length) {
    GroupService named = groupNamed(frame, offset);
    GroupService group = named == null ? null : lead(named.number(), true, frame, offset, length);
    if (group != null) {
      group.read(request, frame, offset + PAYLOAD, length - PAYLOAD);
    }
  }

  private void transferLeader(ByteBuffer frame, int offset, int length) {
    long node = length == PAYLOAD + 16 ? frame.getLong(offset + PAYLOAD + 8) : -1;
    if (node < 0 || node > Integer.MAX_VALUE) {
      refuse("MALFORMED: TRANSFER_LEADER has a payload of 16 bytes: group, and a node or 0");
      return;
    }
    GroupService named = groupNamed(frame, offset);
    GroupService group = named == null ? null : lead(named.number(), false, frame, offset, length);
    if (group != null
        && !isRefused(group.raft().leadershipTransfer().ask(context.nowNanos, (int) node))) {
      group.raft().visitAgain();
      context.answers.empty(request, ClientAnswer.OK);
    }
  }

  private void changeMap(ByteBuffer frame, int offset, int length) {
    MapChange change = MapCodec.decodeChange(frame, offset + PAYLOAD, length - PAYLOAD);
    if (change == null) {
      refuse("MALFORMED: the payload of CHANGE_MAP is no change that this node knows");
    } else if (context.state != NodeState.SERVING) {
      refuse(context.state == NodeState.STOPPING ? Routes.STOPPING : context.recovering());
    } else {
      maps.beginGroup(ClusterMap.GROUP);
      GroupService leader = lead(ClusterMap.GROUP, false, frame, offset, length);
      if (leader != null) {
        maps.change(request, leader, change);
      }
    }
  }

  private void saveSnapshot(ByteBuffer frame, int offset, int length) {
    if (length != PAYLOAD + 16 || frame.getLong(offset + PAYLOAD + 8) < 1) {
      refuse("MALFORMED: SAVE_SNAPSHOT has a payload of 16 bytes: group, and index from 1");
      return;
    }
    GroupService group = groupNamed(frame, offset);
    if (group != null) {
      backups.save(request, group, frame.getLong(offset + PAYLOAD + 8));
    }
  }

  private void fetchSnapshot(ByteBuffer frame, int offset, int length) {
    if (!Transfers.isValidFetch(frame, offset + PAYLOAD, length - PAYLOAD)) {
      refuse(
          "MALFORMED: FETCH_SNAPSHOT has a payload of 32 bytes: group, snapshot, offset (a multiple"
              + " of 3968), and bytes (from 1)");
    } else if (groupNamed(frame, offset) != null) {
      backups.fetch(request, frame, offset + PAYLOAD);
    }
  }

  /** The group that the payload begins with; null if there is none, and the request is refused. */
  private @Nullable GroupService groupNamed(ByteBuffer frame, int offset) {
    long number = frame.getLong(offset + PAYLOAD);
    GroupService named = routes.group(number);
    if (named == null) {
      refuse("WRONG_GROUP: this node has no group " + number);
    }
    return named;
  }

  /** The group's service if it leads here; else the request was taken care of. */
  private @Nullable GroupService lead(
      long group, boolean read, ByteBuffer frame, int offset, int length) {
    if (!context.admission.hasRoom(request)) {
      long pendingBytes = context.admission.pendingBytes();
      context.traces.add(Trace.BUSY, group, request.origin, pendingBytes);
      refuse("BUSY: requests of " + pendingBytes + " bytes wait for answers");
      return null;
    }
    return routes.lead(request, group, read, frame, offset, length);
  }

  private @Nullable String parse(int code, ByteBuffer frame, int offset, int length) {
    return operation.parse(code, frame, offset, length, context.config.limits().maxValueBytes());
  }

  private long groupOf(ByteBuffer frame) {
    // With one partition the hash only tells which forwarded requests belong together.
    boolean matters = context.placement.partitions() > 1 || request.ordered();
    request.keyHash =
        matters ? Placement.hash(frame, operation.keyOffset(), operation.keyLength()) : 0;
    return context.placement.groupOf(request.keyHash);
  }

  /** The {@link Room} that the parsed operation may need, in a session that has to grow. */
  private long room(int sessionBytes) {
    return operation.code() == ClientCommand.DEL
        ? Room.of(0, 0, sessionBytes)
        : Room.of(operation.keyLength(), operation.valueLength(), sessionBytes);
  }

  private boolean isRefused(@Nullable String refusal) {
    if (refusal != null) {
      refuse(refusal);
    }
    return refusal != null;
  }

  private void refuse(String message) {
    context.answers.error(request, message);
  }
}
