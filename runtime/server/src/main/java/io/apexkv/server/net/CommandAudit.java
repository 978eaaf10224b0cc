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
  private final Audit audit;
  private final Badge badge;

  /** By sequence: commands that have no answer yet. */
  private final Map<Integer, String> open = new HashMap<>();

  CommandAudit(Audit audit, Badge badge) {
    this.audit = audit;
    this.badge = badge;
  }

  /** Whether {@link #request} has anything to say of a command. */
  static boolean concerns(int command) {
    return switch (command) {
      case ClientCommand.CHANGE_MAP,
          ClientCommand.TRANSFER_LEADER,
          ClientCommand.REFOUND,
          ClientCommand.SCRUB,
          ClientCommand.SET_USERS,
          ClientCommand.GET_USERS,
          ClientCommand.SAVE_SNAPSHOT,
          ClientCommand.FETCH_SNAPSHOT ->
          true;
      default -> false;
    };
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
    if (message.startsWith(Rights.NOT_ALLOWED)) {
      badge.refused(message.substring(Rights.NOT_ALLOWED.length()));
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
      add(AuditEvent.Kind.ADMIN, command, outcome(frame, offset, length));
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
