package io.apexkv.server.net;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.users.Rights;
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
import io.apexkv.server.access.Badge;
import io.apexkv.server.access.UserWords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Reports the commands of one connection that administer the cluster, and their answers. */
final class CommandAudit {
  /** In a COMMAND, four u64 come before the code of the operation. */
  private static final int OPERATION_AT = ClientFrame.HEADER_BYTES + 4 * Long.BYTES;

  private static final int MOST_NAME_BYTES = 32;

  private final Audit audit;
  private final Badge badge;

  /** By sequence: commands that have no answer yet. */
  private final Map<Integer, String> open = new HashMap<>();

  CommandAudit(Audit audit, Badge badge) {
    this.audit = audit;
    this.badge = badge;
  }

  /** Whether {@link #request} has anything to say of a command. */
  static boolean concerns(ByteBuffer frame, int offset, int length) {
    return switch (ClientFrame.command(frame, offset)) {
      case ClientCommand.CHANGE_MAP,
          ClientCommand.TRANSFER_LEADER,
          ClientCommand.REFOUND,
          ClientCommand.SCRUB,
          ClientCommand.SET_USERS,
          ClientCommand.GET_USERS,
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

  private static String historyWords(ByteBuffer frame, int offset, int length) {
    RevisionRequest request = new RevisionRequest();
    int at = historyAt(frame, offset);
    if (!request.set(frame, offset + at, length - at)) {
      return "malformed";
    }
    byte[] name = request.clause().key().toArray();
    return request.clause().kind() == RevisionClause.DROP
        ? "DROP keyspace=" + request.keyspace()
        : "CREATE name="
            + new String(
                name, 0, Math.min(name.length, MOST_NAME_BYTES), StandardCharsets.US_ASCII);
  }

  /** A frame of such a command goes to the kernel. It may be malformed. */
  void request(ByteBuffer frame, int offset, int length) {
    int payload = offset + ClientFrame.HEADER_BYTES;
    int bytes = length - ClientFrame.HEADER_BYTES;
    int command = ClientFrame.command(frame, offset);
    String words =
        switch (command) {
          case ClientCommand.CHANGE_MAP ->
              "CHANGE_MAP " + words(MapCodec.decodeChange(frame, payload, bytes));
          case ClientCommand.TRANSFER_LEADER ->
              "TRANSFER_LEADER" + numbers(frame, payload, bytes, "group", "node");
          case ClientCommand.REFOUND -> "REFOUND" + numbers(frame, payload, bytes, "group", "term");
          case ClientCommand.SCRUB -> "SCRUB";
          case ClientCommand.SET_USERS -> "SET_USERS" + words(frame, payload, bytes);
          case ClientCommand.HISTORY_WRITE, ClientCommand.COMMAND ->
              "HISTORY_WRITE " + historyWords(frame, offset, length);
          default -> null;
        };
    if (words == null) {
      add(AuditEvent.Kind.BACKUP, command == ClientCommand.GET_USERS ? "GET_USERS" : "", "");
    } else {
      open.put(ClientFrame.sequence(frame, offset), words);
      asked(words);
    }
  }

  /** What a table changes. That of a caller who is no admin is not worth reading. */
  private String words(ByteBuffer frame, int payload, int bytes) {
    Rights rights = badge.rights();
    UserTable last = badge.known().table();
    if (last == null || rights == null || !rights.isUnlimited()) {
      return "";
    }
    UserTable next =
        UserCodec.decode(frame, payload + UserCodec.VERSION_BYTES, bytes - UserCodec.VERSION_BYTES);
    return next == null ? " malformed" : " " + UserWords.changes(last, next);
  }

  /** Tells the audit log if an ERROR says that a right is missing. */
  static void noteLackOfRights(Badge badge, ByteBuffer frame, int offset, int length) {
    Rights rights = badge.rights();
    String message = rights == null || rights.isUnlimited() ? "" : outcome(frame, offset, length);
    if (ErrorCause.NOT_ALLOWED.matches(message)) {
      badge.refused(ErrorCause.NOT_ALLOWED.detail(message));
    }
  }

  /** The client has asked for this. */
  void asked(String command) {
    add(AuditEvent.Kind.ADMIN, command, AuditEvent.ASKED);
  }

  /** Any answer for the connection. */
  void answer(ByteBuffer frame, int offset, int length) {
    String command = open.isEmpty() ? null : open.remove(ClientFrame.sequence(frame, offset));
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
    audit.add(new AuditEvent(kind, badge.caller(), AuditEvent.Door.CLIENT, what, outcome));
  }

  private static String words(@Nullable MapChange change) {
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
