package io.apexkv.kernel.commands;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.mvcc.MvccStore;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.LostKeys;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.route.ReplicaReads;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;

/** Handles the commands of MVCC keyspaces (keyspaces with history). */
public final class RevisionRequests implements CommandHandler {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /**
   * The overhead of a version and its tombstone, excluding the value and four copies of the key.
   */
  private static final int VERSION_BYTES = 2 * MvccStore.VERSION_BYTES;

  private final Answers answers;
  private final MapService maps;
  private final Routes routes;
  private final KeyRequests keys;
  private final ReplicaReads replicaReads;
  private final int maxValueBytes;
  private final RevisionRequest parsed = new RevisionRequest();
  private final RevisionClause step = new RevisionClause();
  private final ByteBuffer head = ByteBuffer.allocate(LogEntry.OPERATION_PARTS);
  private final Proposal proposal = new Proposal();
  private final MemoryDemand growth = new MemoryDemand();

  public RevisionRequests(
      Limits limits,
      Answers answers,
      MapService maps,
      Routes routes,
      KeyRequests keys,
      ReplicaReads replicaReads) {
    this.answers = answers;
    this.maps = maps;
    this.routes = routes;
    this.keys = keys;
    this.replicaReads = replicaReads;
    maxValueBytes = limits.maxValueBytes();
  }

  /** Whether the operation of a COMMAND is a HISTORY_WRITE. */
  static boolean isInSession(ByteBuffer frame, int offset, int length) {
    int code = PAYLOAD + KeyRequests.COMMAND_HEAD;
    return length > code && frame.get(offset + code) == ClientCommand.HISTORY_WRITE;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    switch (request.command) {
      case ClientCommand.HISTORY_READ -> read(request, frame, offset, length);
      case ClientCommand.HISTORY_WRITE -> {
        LogEntry.putSessionless(head, 0, ClientCommand.HISTORY_WRITE);
        write(request, frame, offset, length, PAYLOAD);
      }
      case ClientCommand.COMMAND -> writeInSession(request, frame, offset, length);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void read(Request request, ByteBuffer frame, int offset, int length) {
    int bytes = length - PAYLOAD;
    String problem = parsed.parse(request.command, frame, offset + PAYLOAD, bytes, maxValueBytes);
    // Callers read the values instead. They list keys only after sizes, so at a sufficient level.
    if (problem == null
        && parsed.clause().has(RevisionClause.SIZES)
        && !maps.allows(FeatureGate.RANGE_SIZES)) {
      problem = FeatureGate.RANGE_SIZES.refusal();
    }
    if (!answers.refuses(request, problem)) {
      addRead(request, frame, offset, length);
    }
  }

  private void addRead(Request request, ByteBuffer frame, int offset, int length) {
    if (replicaReads.takeMvcc(request, frame, offset, length)) {
      return;
    }
    GroupService group = routes.get(RevisionKeys.GROUP);
    if (routes.dispatch(request, group, true, frame, offset, length) == Route.HERE) {
      group.reads().add(request, frame, offset + PAYLOAD, length - PAYLOAD);
    }
  }

  private void writeInSession(Request request, ByteBuffer frame, int offset, int length) {
    int payload = offset + PAYLOAD;
    String problem = KeyRequests.problemOfCommand(frame, payload, length - PAYLOAD);
    if (problem == null && frame.getLong(payload) != RevisionKeys.GROUP) {
      problem = "WRONG_GROUP: keyspaces with history are in group " + RevisionKeys.GROUP;
    }
    if (!answers.refuses(request, problem)) {
      Bytes.copy(frame, payload + Long.BYTES, head, 0, head.capacity());
      write(request, frame, offset, length, PAYLOAD + KeyRequests.COMMAND_HEAD + 1);
    }
  }

  private void write(Request request, ByteBuffer frame, int offset, int length, int partsAt) {
    int bytes = length - partsAt;
    if (answers.refuses(
        request,
        parsed.parse(ClientCommand.HISTORY_WRITE, frame, offset + partsAt, bytes, maxValueBytes))) {
      return;
    }
    if (request.command == ClientCommand.HISTORY_WRITE && parsed.isReadOnlyTransaction()) {
      addRead(request, frame, offset, length);
      return;
    }
    GroupService group = routes.get(RevisionKeys.GROUP);
    if (routes.dispatch(request, group, false, frame, offset, length) != Route.HERE
        || keys.isAnswered(request, group, head, 0)
        || answers.refuses(request, LostKeys.errorOf(group.state().engine(), parsed))
        || answers.refuses(request, rejectionReason(group))) {
      return;
    }
    proposal.set(EntryCodec.COMMAND, head, frame, offset + partsAt, bytes);
    if (parsed.clause().kind() == RevisionClause.CREATE) {
      // Replicas must split values identically, so the entry carries the split size.
      ByteBuffer copy = KeySpan.copyOf(frame, offset + partsAt, bytes);
      copy.putInt(
          RevisionRequest.CLAUSE_AT + RevisionClause.POSITION_AT, Math.max(1, maxValueBytes));
      proposal.set(EntryCodec.COMMAND, head, copy, 0, bytes);
    }
    int sessionBytes =
        group
            .state()
            .sessions()
            .growthBytes(
                LogEntry.session(head, 0),
                LogEntry.number(head, 0),
                LogEntry.lowestUnanswered(head, 0));
    group.writes().add(request, proposal, growth(group).andSession(sessionBytes));
  }

  private @Nullable String rejectionReason(GroupService group) {
    ByteRange name = parsed.clause().key();
    if (parsed.clause().kind() == RevisionClause.CREATE
        && maps.map().keyspaces().named(name.buffer(), name.offset(), name.length()) != null) {
      return ErrorCause.QUORUM_KEYSPACE_EXISTS.message();
    }
    long session = LogEntry.session(head, 0);
    int maxMarks = parsed.clause().body().length() / RevisionClause.FIXED_BYTES;
    int resultsBytes = Math.min(maxMarks, RevisionRequest.MAX_TALLIED_STEPS) * Integer.BYTES;
    return session == 0
        ? null
        : group
            .resultQuota()
            .admit(
                session,
                LogEntry.number(head, 0),
                LogEntry.lowestUnanswered(head, 0),
                resultsBytes);
  }

  /**
   * Deletions use space but count as zero, because only they can free a full store. Growth is
   * capped at the regular value limit, because leaders may never accept more at once.
   */
  private MemoryDemand growth(GroupService group) {
    RevisionClause clause = parsed.clause();
    long bytes =
        switch (clause.kind()) {
          case RevisionClause.TRANSACT -> bytesOfPuts(clause.body());
          case RevisionClause.CREATE, RevisionClause.GRANT, RevisionClause.LOAD ->
              VERSION_BYTES + 2L * clause.body().length();
          default -> 0;
        };
    return bytes == 0 || (bytes <= 2 * VERSION_BYTES && unblocksCompaction(group))
        ? growth.none()
        : growth.item(MemoryDemand.Kind.VALUE, 0, (int) Math.min(bytes, maxValueBytes));
  }

  /**
   * A memory that is full of an emptied keyspace's tombstones takes one small value. Nothing else
   * could create the revision that the next compaction needs.
   */
  private boolean unblocksCompaction(GroupService group) {
    GroupView view = group.raft().view();
    MvccStore store = group.state().revisions();
    return parsed.clause().kind() == RevisionClause.TRANSACT
        && view.appliedIndex() == view.lastIndex()
        && !view.isLoading()
        && group.gate().isRefusing()
        && store != null
        && store.needsRevisionToShrink(parsed.keyspace());
  }

  private long bytesOfPuts(ByteRange steps) {
    long bytes = 0;
    for (int done = 0; step.setIn(steps, done); done += step.bytes()) {
      if (step.kind() == RevisionClause.PUT) {
        int valueBytes =
            step.has(RevisionClause.KEEPS_VALUE) ? maxValueBytes : step.body().length();
        bytes += VERSION_BYTES + 4L * step.key().length() + valueBytes;
      }
    }
    return bytes;
  }
}
