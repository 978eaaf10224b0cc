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

/** Draws the requests of a {@link Tenant}, whether it has the right or not. */
final class Wishes {

  private static final List<String> KEYS =
      List.of(
          Regime.TAG + "a1",
          Regime.TAG + "ab1",
          Regime.TAG + "ab2",
          Regime.TAG + "b1",
          Regime.TAG + "c1");

  /** Without a payload, these change nothing. */
  private static final List<Integer> OF_ADMINS =
      List.of(
          ClientCommand.CHANGE_MAP,
          ClientCommand.TRANSFER_LEADER,
          ClientCommand.REFOUND,
          ClientCommand.SET_USERS,
          ClientCommand.LONG_TXN);

  private static final List<Integer> OF_BACKUPS =
      List.of(ClientCommand.SAVE_SNAPSHOT, ClientCommand.FETCH_SNAPSHOT, ClientCommand.GET_USERS);

  private static final List<Integer> OF_MONITORS =
      List.of(
          ClientCommand.METRICS,
          ClientCommand.GET_MAP,
          ClientCommand.GET_GROUP,
          ClientCommand.GET_KEYSPACES,
          ClientCommand.GET_CLAIM,
          ClientCommand.GET_REPAIRS);

  /** What a success means besides. */
  enum Purport {
    NOTHING,
    /** A node answers it before it has read its disk. */
    ABOUT_NODE,
    /** Only an admin may reach the lease, or the session. */
    FOREIGN_LEASE,
    FOREIGN_HISTORY_LEASE,
    FOREIGN_SESSION,
    OWN_SESSION
  }

  /** A request, and who may make it. */
  record Wish(
      String words,
      int command,
      int flags,
      byte[] payload,
      Predicate<Regime.Allowance> needs,
      Purport purport) {

    Wish(String words, int command, int flags, byte[] payload, Predicate<Regime.Allowance> needs) {
      this(words, command, flags, payload, needs, Purport.NOTHING);
    }
  }

  private final Prng prng;
  private final Regimes regimes;
  private final long group;

  Wishes(Prng prng, Regimes regimes, long group) {
    this.prng = prng;
    this.regimes = regimes;
    this.group = group;
  }

  static String anyKey(Prng prng) {
    return KEYS.get((int) prng.below(KEYS.size()));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get((int) prng.below(choices.size()));
  }

  Wish next() {
    if (regimes.keyspace != 0 && prng.chance(1, 4)) {
      return new HistoryWishes(prng, regimes).next();
    }
    return switch ((int) prng.below(12)) {
      case 0, 1 -> read();
      case 2, 3 -> write();
      case 4, 5 -> transaction();
      case 6, 7 -> scan();
      case 8 -> watch();
      case 9 -> inKeyspace();
      case 10 -> changeLease();
      default -> aboutNode();
    };
  }

  private Wish read() {
    String key = anyKey(prng);
    int command = prng.chance(1, 2) ? ClientCommand.GET : ClientCommand.GET_ITEM;
    int flags = oneOf(List.of(0, ClientFrame.FLAG_REPLICA, ClientFrame.FLAG_STALE));
    return new Wish(
        "a read of " + key,
        command,
        flags,
        bytes(strings(payload(), key)),
        user -> user.mayRead(key));
  }

  private Wish write() {
    String key = anyKey(prng);
    int command =
        oneOf(List.of(ClientCommand.PUT, ClientCommand.PUT, ClientCommand.DEL, ClientCommand.CAS));
    ByteBuffer payload = strings(payload(), key);
    if (command != ClientCommand.DEL) {
      strings(
          command == ClientCommand.CAS ? payload.put((byte) 0) : payload, regimes.newValue(key));
    }
    return new Wish("a write of " + key, command, 0, bytes(payload), user -> user.mayWrite(key));
  }

  private Wish transaction() {
    String compared = anyKey(prng);
    String written = anyKey(prng);
    String read = anyKey(prng);
    Transaction transaction =
        new Transaction()
            .ifAbsent(compared)
            .put(written, regimes.newValue(written))
            .otherwise()
            .get(read);
    return new Wish(
        "IF " + compared + " PUT " + written + " ELSE GET " + read,
        ClientCommand.TXN,
        0,
        RawFrames.clauses(transaction.clauses()).array(),
        user -> user.mayRead(compared) && user.mayWrite(written) && user.mayRead(read));
  }

  private Wish scan() {
    String from = oneOf(Regime.PREFIXES);
    String to =
        prng.chance(1, 4)
            ? ""
            : Regime.behind(oneOf(Regime.PREFIXES.stream().filter(from::startsWith).toList()));
    ByteBuffer payload = payload().putLong(group).put((byte) ScanRange.VALUES).putInt(KEYS.size());
    return new Wish(
        "a scan from " + from + " to " + to,
        ClientCommand.SCAN,
        0,
        bytes(strings(payload, "", from, to)),
        user -> user.mayScan(from, to));
  }

  private Wish watch() {
    String prefix = oneOf(Regime.PREFIXES);
    ByteBuffer payload =
        payload()
            .putLong(group)
            .putLong(0)
            .putInt(1 << 16)
            .put((byte) (WatchFrames.PREFIX | WatchFrames.FROM_NOW));
    return new Wish(
        "a watch of " + prefix,
        ClientCommand.WATCH,
        ClientFrame.FLAG_REDIRECT,
        bytes(strings(payload, prefix)),
        user -> user.mayRead(prefix));
  }

  /** No such keyspace exists, but only those who could read it hear that. */
  private Wish inKeyspace() {
    String key = anyKey(prng);
    ByteBuffer payload = strings(strings(payload(), "none").put((byte) ClientCommand.GET), key);
    return new Wish(
        "a read of " + key + " in a keyspace",
        ClientCommand.IN_KEYSPACE,
        0,
        bytes(payload),
        user -> user.mayBackUp() || (user.everywhere() && user.mayRead(key)));
  }

  private Wish changeLease() {
    String key = UserAdmin.LEASED_KEY;
    Transaction change =
        prng.chance(1, 2)
            ? new Transaction().revoke(key)
            : new Transaction().renew(key, Duration.ofSeconds(1));
    return new Wish(
        "a change of the lease of " + key,
        ClientCommand.TXN,
        0,
        RawFrames.clauses(change.clauses()).array(),
        user -> user.mayWrite(key),
        Purport.FOREIGN_LEASE);
  }

  private Wish aboutNode() {
    int kind = (int) prng.below(3);
    int command = oneOf(List.of(OF_ADMINS, OF_BACKUPS, OF_MONITORS).get(kind));
    List<Predicate<Regime.Allowance>> needs =
        List.of(
            Regime.Allowance::isAdmin, Regime.Allowance::mayBackUp, Regime.Allowance::mayMonitor);
    return new Wish(
        "command " + command, command, 0, new byte[0], needs.get(kind), Purport.ABOUT_NODE);
  }

  Wish openSession() {
    return new Wish(
        "a new session",
        ClientCommand.OPEN_SESSION,
        0,
        bytes(payload().putLong(group).putLong(0)),
        Regime.Allowance::mayReadAny);
  }

  /** Command 1 of a session reads a key. */
  Wish inSession(long session, Purport purport) {
    String key = anyKey(prng);
    ByteBuffer payload = payload().putLong(group).putLong(session).putLong(1).putLong(1);
    payload
        .put((byte) ClientCommand.TXN)
        .put(RawFrames.clauses(new Transaction().get(key).clauses()));
    return new Wish(
        "a read of " + key + " in a session",
        ClientCommand.COMMAND,
        0,
        bytes(payload),
        user -> user.mayRead(key),
        purport);
  }

  private static ByteBuffer payload() {
    return ByteBuffer.allocate(128);
  }

  private static ByteBuffer strings(ByteBuffer payload, String... strings) {
    for (String string : strings) {
      RawFrames.string(payload, string.getBytes(StandardCharsets.US_ASCII));
    }
    return payload;
  }

  private static byte[] bytes(ByteBuffer payload) {
    byte[] bytes = new byte[payload.position()];
    payload.get(0, bytes);
    return bytes;
  }
}
