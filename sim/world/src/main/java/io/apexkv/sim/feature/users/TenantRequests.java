package io.apexkv.sim.feature.users;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ScanRange;
import io.apexkv.kernel.wire.WatchFrames;
import io.apexkv.sim.client.RawFrames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Generates the random requests of a {@link TenantClient}, both permitted and forbidden. */
final class TenantRequests {

  private static final List<String> KEYS =
      List.of(
          AclModel.TAG + "a1",
          AclModel.TAG + "ab1",
          AclModel.TAG + "ab2",
          AclModel.TAG + "b1",
          AclModel.TAG + "c1");

  /** Without a payload, these change nothing. */
  private static final List<Integer> ADMIN_COMMANDS =
      List.of(
          ClientCommand.CHANGE_MAP,
          ClientCommand.TRANSFER_LEADER,
          ClientCommand.REFOUND,
          ClientCommand.SET_USERS,
          ClientCommand.PREFETCH_TXN,
          ClientCommand.LONG_TXN);

  private static final List<Integer> BACKUP_COMMANDS =
      List.of(ClientCommand.SAVE_SNAPSHOT, ClientCommand.FETCH_SNAPSHOT, ClientCommand.GET_USERS);

  private static final List<Integer> MONITOR_COMMANDS =
      List.of(
          ClientCommand.METRICS,
          ClientCommand.GET_MAP,
          ClientCommand.GET_GROUP,
          ClientCommand.GET_KEYSPACES,
          ClientCommand.GET_CLAIM,
          ClientCommand.GET_REPAIRS);

  /** Which special rule applies when a request's response is checked. */
  enum Category {
    NOTHING,
    /** A node answers it before it has read its disk. */
    ABOUT_NODE,
    /** Only an admin may reach the lease, or the session. */
    FOREIGN_LEASE,
    FOREIGN_HISTORY_LEASE,
    FOREIGN_SESSION,
    /** SESSION_EXPIRED shows that the operation was authorized. */
    UNKNOWN_SESSION,
    OWN_SESSION
  }

  /** A request, and the permissions that it needs. */
  record TenantRequest(
      String description,
      int command,
      int flags,
      byte[] payload,
      Predicate<AclModel.UserPermissions> isAllowed,
      Category category) {

    TenantRequest(
        String description,
        int command,
        int flags,
        byte[] payload,
        Predicate<AclModel.UserPermissions> isAllowed) {
      this(description, command, flags, payload, isAllowed, Category.NOTHING);
    }
  }

  private final Prng prng;
  private final AuthorizationChecker checker;
  private final long group;

  TenantRequests(Prng prng, AuthorizationChecker checker, long group) {
    this.prng = prng;
    this.checker = checker;
    this.group = group;
  }

  static String anyKey(Prng prng) {
    return KEYS.get((int) prng.below(KEYS.size()));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get((int) prng.below(choices.size()));
  }

  TenantRequest next() {
    if (checker.keyspace != 0 && prng.chance(1, 4)) {
      return new TenantMvccRequests(prng, checker).next();
    }
    return switch ((int) prng.below(12)) {
      case 0, 1 -> prng.chance(1, 4) ? readTransaction() : read();
      case 2, 3 -> write();
      case 4, 5 -> transaction();
      case 6, 7 -> prng.chance(1, 6) ? count() : scan();
      case 8 -> watch();
      case 9 -> inKeyspace();
      case 10 -> changeLease();
      default -> aboutNode();
    };
  }

  private TenantRequest read() {
    String key = anyKey(prng);
    int command = prng.chance(1, 2) ? ClientCommand.GET : ClientCommand.GET_ITEM;
    int flags = oneOf(List.of(0, ClientFrame.FLAG_REPLICA, ClientFrame.FLAG_STALE));
    return new TenantRequest(
        "a read of " + key,
        command,
        flags,
        bytes(strings(payload(), key)),
        user -> user.mayRead(key));
  }

  private TenantRequest readTransaction() {
    String first = anyKey(prng);
    String second = anyKey(prng);
    return new TenantRequest(
        "GET " + first + " GET " + second,
        ClientCommand.READ_TXN,
        0,
        RawFrames.clauses(new Transaction().get(first).get(second).clauses()).array(),
        user -> user.mayRead(first) && user.mayRead(second));
  }

  private TenantRequest count() {
    return new TenantRequest(
        "a count of all keys",
        ClientCommand.COUNT_KEYS,
        0,
        bytes(payload().putLong(group)),
        user -> user.mayRead(""));
  }

  TenantRequest write() {
    String key = anyKey(prng);
    int command =
        oneOf(List.of(ClientCommand.PUT, ClientCommand.PUT, ClientCommand.DEL, ClientCommand.CAS));
    ByteBuffer payload = strings(payload(), key);
    if (command != ClientCommand.DEL) {
      strings(
          command == ClientCommand.CAS ? payload.put((byte) 0) : payload, checker.newValue(key));
    }
    return new TenantRequest(
        "a write of " + key, command, 0, bytes(payload), user -> user.mayWrite(key));
  }

  private TenantRequest transaction() {
    String compared = anyKey(prng);
    String written = anyKey(prng);
    String read = anyKey(prng);
    Transaction transaction =
        new Transaction()
            .ifAbsent(compared)
            .put(written, checker.newValue(written))
            .otherwise()
            .get(read);
    return new TenantRequest(
        "IF " + compared + " PUT " + written + " ELSE GET " + read,
        ClientCommand.TXN,
        0,
        RawFrames.clauses(transaction.clauses()).array(),
        user -> user.mayRead(compared) && user.mayWrite(written) && user.mayRead(read));
  }

  private TenantRequest scan() {
    String from = oneOf(AclModel.PREFIXES);
    String to =
        prng.chance(1, 4)
            ? ""
            : AclModel.prefixEnd(
                oneOf(AclModel.PREFIXES.stream().filter(from::startsWith).toList()));
    ByteBuffer payload = payload().putLong(group).put((byte) ScanRange.VALUES).putInt(KEYS.size());
    return new TenantRequest(
        "a scan from " + from + " to " + to,
        ClientCommand.SCAN,
        0,
        bytes(strings(payload, "", from, to)),
        user -> user.mayScan(from, to));
  }

  private TenantRequest watch() {
    String prefix = oneOf(AclModel.PREFIXES);
    ByteBuffer payload =
        payload()
            .putLong(group)
            .putLong(0)
            .putInt(1 << 16)
            .put((byte) (WatchFrames.PREFIX | WatchFrames.FROM_NOW));
    return new TenantRequest(
        "a watch of " + prefix,
        ClientCommand.WATCH,
        ClientFrame.FLAG_REDIRECT,
        bytes(strings(payload, prefix)),
        user -> user.mayRead(prefix));
  }

  /** Reads a nonexistent keyspace. Only users who could read it may learn that it is missing. */
  private TenantRequest inKeyspace() {
    String key = anyKey(prng);
    ByteBuffer payload = strings(strings(payload(), "none").put((byte) ClientCommand.GET), key);
    return new TenantRequest(
        "a read of " + key + " in a keyspace",
        ClientCommand.IN_KEYSPACE,
        0,
        bytes(payload),
        user -> user.mayBackUp() || (user.everywhere() && user.mayRead(key)));
  }

  private TenantRequest changeLease() {
    String key = UserAdmin.LEASED_KEY;
    Transaction change =
        prng.chance(1, 2)
            ? new Transaction().revoke(key)
            : new Transaction().renew(key, Duration.ofSeconds(1));
    return new TenantRequest(
        "a change of the lease of " + key,
        ClientCommand.TXN,
        0,
        RawFrames.clauses(change.clauses()).array(),
        user -> user.mayWrite(key),
        Category.FOREIGN_LEASE);
  }

  private TenantRequest aboutNode() {
    int kind = (int) prng.below(3);
    int command = oneOf(List.of(ADMIN_COMMANDS, BACKUP_COMMANDS, MONITOR_COMMANDS).get(kind));
    List<Predicate<AclModel.UserPermissions>> isAllowed =
        List.of(
            AclModel.UserPermissions::isAdmin,
            AclModel.UserPermissions::mayBackUp,
            AclModel.UserPermissions::mayMonitor);
    return new TenantRequest(
        "command " + command, command, 0, new byte[0], isAllowed.get(kind), Category.ABOUT_NODE);
  }

  TenantRequest openSession() {
    return new TenantRequest(
        "a new session",
        ClientCommand.OPEN_SESSION,
        0,
        bytes(payload().putLong(group).putLong(0)),
        AclModel.UserPermissions::mayReadAny);
  }

  /** Command 1 of a session reads a key. */
  TenantRequest inSession(long session, Category category) {
    String key = anyKey(prng);
    ByteBuffer payload = payload().putLong(group).putLong(session).putLong(1).putLong(1);
    payload
        .put((byte) ClientCommand.TXN)
        .put(RawFrames.clauses(new Transaction().get(key).clauses()));
    return new TenantRequest(
        "a read of " + key + " in a session",
        ClientCommand.COMMAND,
        0,
        bytes(payload),
        user -> user.mayRead(key),
        category);
  }

  static ByteBuffer payload() {
    return ByteBuffer.allocate(512);
  }

  static ByteBuffer strings(ByteBuffer payload, String... strings) {
    for (String string : strings) {
      RawFrames.string(payload, string.getBytes(StandardCharsets.US_ASCII));
    }
    return payload;
  }

  static byte[] bytes(ByteBuffer payload) {
    byte[] bytes = new byte[payload.position()];
    payload.get(0, bytes);
    return bytes;
  }
}
