package io.apexkv.kernel.commands;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Connection;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.replica.GroupWrites;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.Permissions;
import io.apexkv.kernel.users.RevisionAuthorizer;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.Operation;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.kernel.wire.WatchFrames;
import java.nio.ByteBuffer;

/**
 * Authorizes the requests of clients with limited permissions. It runs on the receiving node,
 * before a request is served or forwarded, and uses the handlers' parsers. Unlisted commands need
 * the admin permission.
 */
public final class Authorizer {

  private static final int PAYLOAD = ClientFrame.HEADER_BYTES;

  /** No keyspace has this id. */
  private static final int NO_KEYSPACE = Integer.MAX_VALUE;

  private final MapService maps;
  private final UserService users;
  private final int maxValueBytes;

  // The current request.
  private final Operation operation = new Operation();
  private final Clauses shortClauses = new Clauses();
  private final ScanRange range = new ScanRange();
  private final RevisionRequest history = new RevisionRequest();
  private final RevisionAuthorizer historyAuthorizer = new RevisionAuthorizer();
  private Principal who = Principal.UNKNOWN;
  private Permissions permissions = Permissions.NONE;
  private ByteBuffer frame = ByteBuffer.allocate(0);
  private int end;
  private boolean reachesLease;

  /** The offset of a lease owner field that must be set to {@link #owner}; else 0. */
  private int ownerAt;

  private int owner;

  public Authorizer(Limits limits, MapService maps, UserService users) {
    this.maps = maps;
    this.users = users;
    maxValueBytes = limits.maxValueBytes();
  }

  /** The error for a complete frame; null if the request is allowed. */
  @Nullable
  String refusal(Connection from, ByteBuffer source, int offset, int length) {
    who = from.who;
    permissions = from.permissions;
    frame = source;
    end = offset + length;
    reachesLease = false;
    ownerAt = 0;
    int command = ClientFrame.command(frame, offset);
    if (command == ClientCommand.PING) {
      return null;
    }
    return permissions.isEmpty() ? withoutPermissions(command) : refusal(command, offset + PAYLOAD);
  }

  /** If its first DESCRIBE is rejected, a client library assumes another cluster and retries. */
  private @Nullable String withoutPermissions(int command) {
    UserTable table = users.table();
    if (table == null || !users.isSure()) {
      return ErrorCause.USERS_LOADING.message();
    }
    boolean isKnown = who.user() != Principal.DEFAULT_USER && table.knows(who);
    return isKnown && command == ClientCommand.DESCRIBE
        ? null
        : ErrorCause.NOT_ALLOWED.message("this user has no rights");
  }

  /** A copy of the current request with its user as the lease owner; null if none is needed. */
  @Nullable
  ByteBuffer withOwner(int offset) {
    return ownerAt == 0
        ? null
        : KeySpan.copyOf(frame, offset, end - offset).putInt(ownerAt - offset, owner);
  }

  /** Whether the current request needs {@link ClientFrame#FLAG_NAMES_LEASES}. */
  boolean reachesLease() {
    return reachesLease;
  }

  private @Nullable String refusal(int command, int payload) {
    return switch (command) {
      case ClientCommand.GET,
          ClientCommand.GET_ITEM,
          ClientCommand.PUT,
          ClientCommand.DEL,
          ClientCommand.CAS ->
          ofOperation(Grant.DEFAULT_KEYSPACE, command, payload);
      case ClientCommand.TXN -> ofTransaction(shortClauses, payload);
      case ClientCommand.READ_TXN -> ofTransaction(Clauses.forBytes(end - payload), payload);
      case ClientCommand.LONG_READ ->
          payload == end ? needs(Permission.READ) : refusal(ClientCommand.READ_TXN, payload);
      case ClientCommand.COUNT_KEYS, ClientCommand.COUNT_ALL ->
          permissions.hasPrefix(Permission.READ, Grant.DEFAULT_KEYSPACE, frame, payload, 0)
              ? null
              : Permissions.denial(Permission.READ, "all keys");
      case ClientCommand.COMMAND -> ofCommand(payload);
      case ClientCommand.SCAN -> ofScan(Grant.DEFAULT_KEYSPACE, payload);
      case ClientCommand.WATCH -> ofWatch(payload);
      case ClientCommand.IN_KEYSPACE -> inKeyspace(payload);
      case ClientCommand.HISTORY_READ, ClientCommand.HISTORY_WRITE -> ofHistory(command, payload);
      case ClientCommand.OPEN_SESSION -> ofOpening(payload);
      case ClientCommand.CLOSE_SESSION -> ofSession(payload + Long.BYTES);
      case ClientCommand.DESCRIBE, ClientCommand.WATCH_MORE, ClientCommand.UNWATCH -> null;
      case ClientCommand.READ_INDEX -> needs(Permission.READ);
      case ClientCommand.LONG_TXN, ClientCommand.PREFETCH_TXN ->
          needs(who.isTranslated() ? Permission.READ : Permission.ADMIN);
      case ClientCommand.GET_MAP -> who.isTranslated() ? null : needs(Permission.MONITOR);
      case ClientCommand.METRICS,
          ClientCommand.GET_GROUP,
          ClientCommand.GET_KEYSPACES,
          ClientCommand.GET_CLAIM,
          ClientCommand.GET_REPAIRS ->
          needs(Permission.MONITOR);
      case ClientCommand.SAVE_SNAPSHOT,
          ClientCommand.FETCH_SNAPSHOT,
          ClientCommand.CAPTURE_CHANGES,
          ClientCommand.FETCH_CHANGES,
          ClientCommand.PAUSE_WRITES,
          ClientCommand.WATCH_USERS,
          ClientCommand.GET_USERS ->
          needs(Permission.BACKUP);
      default -> needs(Permission.ADMIN);
    };
  }

  private @Nullable String needs(Permission right) {
    return permissions.has(right) ? null : Permissions.denial(right);
  }

  private @Nullable String ofOperation(int keyspace, int code, int parts) {
    String problem = operation.parse(code, frame, parts, end - parts, maxValueBytes);
    Permission right = Operation.isWrite(code) ? Permission.WRITE : Permission.READ;
    return problem != null
        ? problem
        : ofKey(right, keyspace, operation.keyOffset(), operation.keyLength());
  }

  private @Nullable String ofKey(Permission right, int keyspace, int key, int length) {
    boolean isHosts =
        who.isTranslated()
            && keyspace == Grant.DEFAULT_KEYSPACE
            && HiddenKeys.isHidden(frame, key, length);
    return isHosts || permissions.hasKey(right, keyspace, frame, key, length)
        ? null
        : Permissions.denial(right, "this key");
  }

  /** All clauses count, whichever branch will run. */
  private @Nullable String ofTransaction(Clauses clauses, int parts) {
    String refusal = clauses.parse(frame, parts, end - parts, maxValueBytes);
    for (int i = 0; refusal == null && i < clauses.count(); i++) {
      ClauseKind kind = clauses.kind(i);
      // A LEASE condition lets keys attach to that lease.
      Permission right =
          kind.writes() || kind == ClauseKind.LEASE ? Permission.WRITE : Permission.READ;
      refusal = ofKey(right, Grant.DEFAULT_KEYSPACE, clauses.keyOffset(i), clauses.keyLength(i));
      reachesLease |=
          kind == ClauseKind.LEASE || kind == ClauseKind.RENEW || kind == ClauseKind.REVOKE;
    }
    return refusal;
  }

  private @Nullable String ofCommand(int payload) {
    int parts = payload + KeyRequests.COMMAND_HEAD + 1;
    String refusal = KeyRequests.problemOfCommand(frame, payload, end - payload);
    if (refusal == null) {
      int code = frame.get(parts - 1) & 0xFF;
      refusal = refusal(code, parts);
    }
    return refusal == null ? ofSession(payload + Long.BYTES) : refusal;
  }

  /**
   * A retry gets cached results whatever keys it names, so other users' sessions count as unknown.
   */
  private @Nullable String ofSession(int id) {
    return id + Long.BYTES > end || who.owns(frame.getLong(id)) ? null : GroupWrites.NO_SESSION;
  }

  private @Nullable String ofOpening(int payload) {
    return ofSession(payload + SessionRequests.CHOSEN_ID) == null
        ? needs(Permission.READ)
        : ErrorCause.NOT_ALLOWED.message("this user may not choose the id of a session");
  }

  private @Nullable String ofScan(int keyspace, int parts) {
    String problem = range.parse(frame, parts, end - parts);
    return problem != null || permissions.hasRange(Permission.READ, keyspace, range)
        ? problem
        : Permissions.denial(Permission.READ, "all keys of this scan; give it one of its prefixes");
  }

  private @Nullable String ofWatch(int payload) {
    String problem = WatchFrames.problem(frame, payload, end - payload);
    if (problem != null) {
      return problem;
    }
    int key = payload + WatchFrames.KEY;
    int keyLength = WatchFrames.keyLength(frame, payload);
    return permissions.hasPrefix(Permission.READ, Grant.DEFAULT_KEYSPACE, frame, key, keyLength)
        ? null
        : Permissions.denial(Permission.READ, "all keys of this watch");
  }

  private @Nullable String ofHistory(int command, int parts) {
    String problem = history.parse(command, frame, parts, end - parts, maxValueBytes);
    if (problem != null) {
      return problem;
    }
    owner = RevisionAuthorizer.owner(permissions, who.user(), history);
    ownerAt = owner == history.owner() ? 0 : parts + RevisionRequest.OWNER_AT;
    return historyAuthorizer.refusal(permissions, history);
  }

  private @Nullable String inKeyspace(int payload) {
    String problem = KeyspaceRequests.problemOfName(frame, payload, end - payload);
    if (problem != null) {
      return problem;
    }
    int name = payload + Integer.BYTES;
    Keyspace named = maps.map().keyspaces().named(frame, name, frame.getInt(payload));
    int keyspace = named == null ? NO_KEYSPACE : named.id();
    int parts = name + frame.getInt(payload) + 1;
    int code = frame.get(parts - 1) & 0xFF;
    return switch (code) {
      case ClientCommand.GET, ClientCommand.PUT, ClientCommand.DEL ->
          ofOperation(keyspace, code, parts);
      case ClientCommand.SCAN -> ofScan(keyspace, parts);
      default -> KeyspaceRequests.OTHER_OPERATION;
    };
  }
}
