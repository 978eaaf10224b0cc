package io.apexkv.kernel.commands;

import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.clients.Admission;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.route.Route;
import io.apexkv.kernel.route.Routes;
import io.apexkv.kernel.state.LogEntry;
import io.apexkv.kernel.store.MemoryDemand;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Opens and closes sessions. */
public final class SessionRequests implements CommandHandler {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** The offset of the optional session id in the payload of OPEN_SESSION. */
  static final int CHOSEN_ID = 16;

  private static final int PURPOSE_ID = 0x0A7E;

  private final Limits limits;
  private final Lifecycle life;
  private final UserService users;
  private final Admission admission;
  private final Answers answers;
  private final Routes routes;
  private final ByteBuffer head = ByteBuffer.allocate(LogEntry.OPEN_BYTES);
  private final Proposal proposal = new Proposal();
  private final ByteBuffer owned = ByteBuffer.allocate(PAYLOAD + CHOSEN_ID + Long.BYTES);
  private final long seed;

  public SessionRequests(
      Limits limits,
      long seed,
      Lifecycle life,
      Admission admission,
      Answers answers,
      Routes routes,
      UserService users) {
    this.seed = seed;
    this.life = life;
    this.users = users;
    this.limits = limits;
    this.admission = admission;
    this.answers = answers;
    this.routes = routes;
  }

  @Override
  public boolean handle(Request request, ByteBuffer frame, int offset, int length) {
    switch (request.command) {
      case ClientCommand.OPEN_SESSION -> openForOwner(request, frame, offset, length);
      case ClientCommand.CLOSE_SESSION -> closeSession(request, frame, offset, length);
      default -> {
        return false;
      }
    }
    return true;
  }

  /** The node that knows the client chooses the session id, so that it ends with the quota key. */
  private void openForOwner(Request request, ByteBuffer frame, int offset, int length) {
    Principal who = Objects.requireNonNull(admission.connection(request.origin)).who;
    if (request.forwarded() || length != PAYLOAD + CHOSEN_ID || !users.namesOwners(who)) {
      openSession(request, frame, offset, length);
      return;
    }
    long bits =
        Streams.draw(seed, PURPOSE_ID, life.bootId(), request.arrival, request.startedNanos);
    int flags = ClientFrame.flags(frame, offset);
    ClientFrame.header(
        owned, 0, request.command, flags, 0, owned.capacity() - PAYLOAD, request.sequence);
    Bytes.copy(frame, offset + PAYLOAD, owned, PAYLOAD, CHOSEN_ID);
    owned.putLong(
        PAYLOAD + CHOSEN_ID, ((bits >>> 1) & -(1L << Principal.QUOTA_KEY_BITS)) | who.quotaKey());
    openSession(request, owned, 0, owned.capacity());
  }

  private void openSession(Request request, ByteBuffer frame, int offset, int length) {
    long id = length == PAYLOAD + 24 ? frame.getLong(offset + PAYLOAD + CHOSEN_ID) : 0;
    if (length != PAYLOAD + 16 && id < 1) {
      answers.error(
          request, "MALFORMED: OPEN_SESSION has a payload of 16 bytes: group, window, zero");
      return;
    }
    if (frame.getInt(offset + PAYLOAD + 12) != 0) {
      answers.error(request, "MALFORMED: the last four bytes of OPEN_SESSION are zero");
      return;
    }
    int window = frame.getInt(offset + PAYLOAD + 8);
    GroupService group = routes.findOrRefuse(request, frame, offset);
    if (group == null
        || isRateLimited(request, group)
        || routes.dispatch(request, group, false, frame, offset, length) != Route.HERE) {
      return;
    }
    int atMost = group.newSessions().atMost(id);
    if (!answers.refuses(request, group.newSessions().rejectionReason(atMost, id))) {
      int granted = window <= 0 ? limits.sessionWindow() : Math.min(window, limits.sessionWindow());
      long salt = id == 0 ? group.newSessions().salt() : group.newSessions().saltOf(id);
      LogEntry.putOpen(head, 0, granted, atMost, limits.sessionMillis(), salt);
      proposal.set(EntryCodec.OPEN_SESSION, head, 0, LogEntry.OPEN_BYTES);
      group.writes().add(request, proposal, group.newSessions().growth());
    }
  }

  /**
   * Rejects a new session if the group has few left and this connection exceeds its rate limit, so
   * that it cannot starve others. A request counts once, on the node that received it, unless it is
   * redirected.
   */
  private boolean isRateLimited(Request request, GroupService group) {
    boolean isCounted =
        !request.hasWaited
            && (request.ordered() || (!request.forwarded() && group.raft().isLeader()));
    boolean isUnknown = group.raft().view().replica() == 0; // so sessions may be scarce
    if (!isCounted || !(isUnknown || group.newSessions().areScarce())) {
      return false;
    }
    Connection connection = Objects.requireNonNull(admission.connection(request.origin));
    return answers.refuses(request, group.newSessions().checkRateLimit(connection));
  }

  private void closeSession(Request request, ByteBuffer frame, int offset, int length) {
    if (length != PAYLOAD + 16) {
      answers.error(
          request, "MALFORMED: CLOSE_SESSION has a payload of 16 bytes: group and session");
      return;
    }
    GroupService group = routes.findOrRefuse(request, frame, offset);
    if (group != null
        && routes.dispatch(request, group, false, frame, offset, length) == Route.HERE) {
      proposal.set(EntryCodec.CLOSE_SESSION, frame, offset + PAYLOAD + 8, LogEntry.CLOSE_BYTES);
      group.writes().add(request, proposal, new MemoryDemand());
    }
  }
}
