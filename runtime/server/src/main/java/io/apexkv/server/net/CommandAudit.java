package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.UserFormatter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Records one connection's administrative commands and their outcomes in the audit log. */
final class CommandAudit {
  /** In a COMMAND, four u64 come before the code of the operation. */
  private static final int OPERATION_AT = ClientFrame.HEADER_BYTES + 4 * Long.BYTES;

  private static final int MAX_NAME_BYTES = 32;

  private final Audit audit;
  private final AuthContext authContext;

  /** By sequence: commands that have no answer yet. */
  private final Map<Integer, String> pending = new HashMap<>();

  CommandAudit(Audit audit, AuthContext authContext) {
    this.audit = audit;
    this.authContext = authContext;
  }

  /** Whether a command must be passed to {@link #request}. */
  static boolean isAudited(ByteBuffer frame, int offset, int length) {
    return switch (ClientFrame.command(frame, offset)) {
      case ClientCommand.CHANGE_MAP,
          ClientCommand.TRANSFER_LEADER,
          ClientCommand.REFOUND,
          ClientCommand.SALVAGE,
          ClientCommand.SCRUB,
          ClientCommand.SET_USERS,
          ClientCommand.GET_USERS,
          ClientCommand.CAPTURE_CHANGES,
          ClientCommand.PAUSE_WRITES,
          ClientCommand.SAVE_SNAPSHOT,
          ClientCommand.FETCH_SNAPSHOT ->
          true;
      case ClientCommand.HISTORY_WRITE -> createsOrDrops(frame, offset, length);
      case ClientCommand.COMMAND ->
          length > OPERATION_AT
              && frame.get(offset + OPERATION_AT) == ClientCommand.HISTORY_WRITE
              && createsOrDrops(frame, offset, length);
      default -> false;
    };
  }

  /** Where a HISTORY_WRITE has its payload, with or without a session. */
  private static int historyAt(ByteBuffer frame, int offset) {
    return ClientFrame.command(frame, offset) == ClientCommand.COMMAND
        ? OPERATION_AT + 1
        : ClientFrame.HEADER_BYTES;
  }

  private static boolean createsOrDrops(ByteBuffer frame, int offset, int length) {
    int kindAt = historyAt(frame, offset) + RevisionRequest.CLAUSE_AT;
    int kind = kindAt < length ? frame.get(offset + kindAt) : 0;
    return kind == RevisionClause.CREATE || kind == RevisionClause.DROP;
  }

  private static String describeHistoryWrite(ByteBuffer frame, int offset, int length) {
    RevisionRequest request = new RevisionRequest();
    int at = historyAt(frame, offset);
    if (!request.set(frame, offset + at, length - at)) {
      return "malformed";
    }
    byte[] name = request.clause().key().toArray();
    return request.clause().kind() == RevisionClause.DROP
        ? "DROP keyspace=" + request.keyspace()
        : "CREATE name="
            + new String(name, 0, Math.min(name.length, MAX_NAME_BYTES), StandardCharsets.US_ASCII);
  }

  /** Records an audited command on its way to the kernel. The frame may be malformed. */
  void request(ByteBuffer frame, int offset, int length) {
    int payload = offset + ClientFrame.HEADER_BYTES;
    int bytes = length - ClientFrame.HEADER_BYTES;
    int command = ClientFrame.command(frame, offset);
    String summary =
        switch (command) {
          case ClientCommand.CHANGE_MAP ->
              "CHANGE_MAP " + summary(MapCodec.decodeChange(frame, payload, bytes));
          case ClientCommand.TRANSFER_LEADER ->
              "TRANSFER_LEADER" + numbers(frame, payload, bytes, "group", "node");
          case ClientCommand.REFOUND -> "REFOUND" + numbers(frame, payload, bytes, "group", "term");
          case ClientCommand.SALVAGE ->
              "SALVAGE" + numbers(frame, payload, bytes, "group", "replica");
          case ClientCommand.SCRUB -> "SCRUB";
          case ClientCommand.SET_USERS -> "SET_USERS" + summary(frame, payload, bytes);
          case ClientCommand.HISTORY_WRITE, ClientCommand.COMMAND ->
              "HISTORY_WRITE " + describeHistoryWrite(frame, offset, length);
          default -> null;
        };
    if (summary == null) {
      add(AuditEvent.Kind.BACKUP, command == ClientCommand.GET_USERS ? "GET_USERS" : "", "");
    } else {
      pending.put(ClientFrame.sequence(frame, offset), summary);
      asked(summary);
    }
  }

  /** Describes the changes in a new user table. A non-admin's table is not worth decoding. */
  private String summary(ByteBuffer frame, int payload, int bytes) {
    Permissions permissions = authContext.permissions();
    UserTable last = authContext.known().table();
    if (last == null || permissions == null || !permissions.isUnlimited()) {
      return "";
    }
    UserTable next =
        UserCodec.decode(frame, payload + UserCodec.VERSION_BYTES, bytes - UserCodec.VERSION_BYTES);
    return next == null ? " malformed" : " " + UserFormatter.changes(last, next);
  }

  /** Records an ERROR response in the audit log if it denies permission. */
  static void auditIfDenied(AuthContext authContext, ByteBuffer frame, int offset, int length) {
    Permissions permissions = authContext.permissions();
    String message =
        permissions == null || permissions.isUnlimited() ? "" : outcome(frame, offset, length);
    if (ErrorCause.NOT_ALLOWED.matches(message)) {
      authContext.auditDenial(ErrorCause.NOT_ALLOWED.detail(message));
    }
  }

  /** Records that the client has requested a command. */
  void asked(String command) {
    add(AuditEvent.Kind.ADMIN, command, AuditEvent.ASKED);
  }

  /** Called for every response. Records the outcome of an audited command. */
  void answer(ByteBuffer frame, int offset, int length) {
    boolean isOutcome =
        !pending.isEmpty() && ClientFrame.command(frame, offset) != ClientAnswer.PROGRESS;
    String command = isOutcome ? pending.remove(ClientFrame.sequence(frame, offset)) : null;
    if (command != null) {
      boolean hasStatus = ClientFrame.command(frame, offset) == ClientAnswer.RESULTS;
      int status = hasStatus ? frame.get(offset + ClientFrame.HEADER_BYTES) : RevisionAnswer.OK;
      add(
          AuditEvent.Kind.ADMIN,
          command,
          status == RevisionAnswer.OK
              ? outcome(frame, offset, length)
              : "REFUSED: status " + status);
    }
  }

  private void add(AuditEvent.Kind kind, String what, String outcome) {
    audit.add(
        new AuditEvent(kind, authContext.caller(), AuditEvent.EntryPoint.CLIENT, what, outcome));
  }

  private static String summary(@Nullable MapChange change) {
    return switch (change) {
      case null -> "malformed";
      case MapChange.Join join -> "Join[address=" + join.address() + ", zone=" + join.zone() + "]";
      default -> change.toString();
    };
  }

  private static String numbers(
      ByteBuffer frame, int payload, int bytes, String first, String second) {
    if (bytes < 2 * Long.BYTES) {
      return " malformed";
    }
    return " "
        + first
        + "="
        + frame.getLong(payload)
        + " "
        + second
        + "="
        + frame.getLong(payload + Long.BYTES);
  }

  private static String outcome(ByteBuffer frame, int offset, int length) {
    int code = ClientFrame.command(frame, offset);
    if (code != ClientAnswer.ERROR) {
      return code == ClientAnswer.REDIRECT
          ? "redirected"
          : code == ClientAnswer.CAS_FAILED ? "outdated" : "ok";
    }
    int before = ClientFrame.HEADER_BYTES + Integer.BYTES;
    return StandardCharsets.UTF_8.decode(frame.slice(offset + before, length - before)).toString();
  }
}
