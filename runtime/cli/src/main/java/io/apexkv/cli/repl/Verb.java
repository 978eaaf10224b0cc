package io.apexkv.cli.repl;

import io.apexkv.kernel.base.Nullable;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/** The commands that there are. */
enum Verb {
  GET(
      "GET key",
      "prints the value of a key, or (not found); after the key --replica: a follower may answer;"
          + " --stale: the value may be stale",
      "GET greeting",
      1,
      "READ EXISTS MGET"),
  ITEM(
      "ITEM key",
      "prints the value of a key and its version",
      "ITEM greeting",
      1,
      "GETS VERSION REVISION"),
  PUT(
      "PUT key value",
      "sets a key; the value is the rest of the line",
      "PUT greeting hello, world",
      2,
      "SET WRITE INSERT ADD STORE UPDATE UPSERT MSET"),
  DEL(
      "DEL key",
      "deletes a key, or prints (not found)",
      "DEL greeting",
      1,
      "DELETE REMOVE RM UNLINK"),
  DELPREFIX(
      "DELPREFIX prefix",
      "deletes the keys with a prefix, but not atomically, and prints how many it deleted",
      "DELPREFIX session:",
      1,
      "FLUSHDB FLUSHALL"),
  DELRANGE(
      "DELRANGE from to",
      "the same for the keys from the first bound, up to but without the second",
      "DELRANGE log:2025 log:2026",
      2,
      ""),
  CAS(
      "CAS key expected new",
      "replaces the expected value; --absent: creates a key; --version 7: replaces this version",
      "CAS owner --absent me",
      3,
      "SETNX SWAP"),
  CAD(
      "CAD key expected",
      "deletes a key if it has the expected value; --version 7: if it has this version",
      "CAD owner me",
      2,
      "DELIFEQ"),
  GETSET(
      "GETSET key value", "sets a key, and prints its previous value", "GETSET owner you", 2, ""),
  INCR(
      "INCR key [number]",
      "increments a key, and prints the new value. Default: 1",
      "INCR visits",
      1,
      "INCRBY DECR DECRBY"),
  APPEND(
      "APPEND key value", "appends to a value, and prints its length", "APPEND greeting !", 2, ""),
  PUTEX(
      "PUTEX key time value",
      "sets a key that expires after a time: 30 (seconds), 500ms, 5m, 2h or 7d",
      "PUTEX token 30s secret",
      3,
      "SETEX PSETEX"),
  EXPIRE("EXPIRE key time", "sets the time to live of a key", "EXPIRE token 5m", 2, "PEXPIRE"),
  PERSIST("PERSIST key", "removes the expiry of a key", "PERSIST token", 1, ""),
  TTL("TTL key", "prints the time to live of a key, or (no expiry)", "TTL token", 1, "PTTL"),
  LEASE(
      "LEASE name time",
      "grants a lease, and prints its id. Its keys are deleted when it expires",
      "LEASE {w7} 30s",
      2,
      "GRANT"),
  PUTIN(
      "PUTIN lease key value",
      "sets a key, attached to a lease",
      "PUTIN {w7} {w7}:address 10.0.0.7",
      3,
      "ATTACH"),
  RENEW(
      "RENEW lease time",
      "renews a lease, with this time to live",
      "RENEW {w7} 30s",
      2,
      "KEEPALIVE"),
  REVOKE("REVOKE lease", "deletes all keys of a lease", "REVOKE {w7}", 1, ""),
  LOCK(
      "LOCK name time",
      "acquires a lock that expires after this time, and prints its fencing token",
      "LOCK {report} 30s",
      2,
      "ACQUIRE"),
  RELOCK(
      "RELOCK name token", "renews a lock for its full time to live", "RELOCK {report} 7", 2, ""),
  UNLOCK(
      "UNLOCK name token", "releases a lock to the next waiter", "UNLOCK {report} 7", 2, "RELEASE"),
  FENCED(
      "FENCED name token ...",
      "runs any write, but only while the token holds the lock",
      "FENCED {report} 7 PUT {report}:text done",
      3,
      "FENCE"),
  TXN(
      "TXN IF..THEN..ELSE..",
      "runs an atomic transaction. Compare with key = value, key VERSION 7, key ABSENT or key"
          + " PRESENT; then GET, PUT, DEL, INCR, APPEND, PUTEX, EXPIRE, PERSIST or TTL. Join"
          + " several with AND",
      "TXN IF {a}owner ABSENT THEN PUT {a}owner me AND INCR {a}owners ELSE GET {a}owner",
      1,
      "MULTI EXEC BEGIN TRANSACTION"),
  SCAN(
      "SCAN [prefix]",
      "prints keys and their values in key order; --from key: begins with it; --to key: ends before"
          + " it; --limit 10; --backwards; --atomic: as they were at one moment",
      "SCAN user: --limit 10",
      0,
      "RANGE GETRANGE"),
  KEYS(
      "KEYS [prefix]",
      "prints keys without values, with the options of SCAN",
      "KEYS user: --backwards",
      0,
      "LS LIST"),
  WATCH(
      "WATCH key [options]",
      "prints each change of a key. --prefix: of all keys with this prefix; --previous: with the"
          + " old value; --after 7: begins after this version; --count 3: stops after 3 changes",
      "WATCH user: --prefix --previous",
      1,
      "SUBSCRIBE PSUBSCRIBE MONITOR"),
  USE(
      "USE keyspace",
      "chooses a keyspace for the next commands; USE default: goes back",
      "USE carts",
      1,
      "SELECT KEYSPACE"),
  PING("PING", "checks that a node answers", "PING", 0, "ECHO"),
  METRICS("METRICS", "shows requests and latencies of each node", "METRICS", 0, "STATS"),
  STATUS(
      "STATUS",
      "shows all nodes and the cluster's health",
      "STATUS",
      0,
      "INFO NODES MEMBERS CLUSTER ROLE"),
  DESCRIBE("DESCRIBE", "the same as STATUS", "DESCRIBE", 0, ""),
  HELP("HELP [command]", "shows this, or more about one command", "HELP CAS", 0, "? MAN COMMANDS"),
  EXIT("EXIT", "exits, as QUIT and Ctrl-D do", "EXIT", 0, "BYE Q END LOGOUT");

  final String synopsis;
  final String summary;
  final String example;

  /** How many words it needs after it. */
  final int words;

  /** What other stores call it. */
  private final List<String> elsewhere;

  Verb(String synopsis, String summary, String example, int words, String elsewhere) {
    this.synopsis = synopsis;
    this.summary = summary;
    this.example = example;
    this.words = words;
    this.elsewhere = List.of(elsewhere.split(" "));
  }

  /** Whether it means the same in every kind of keyspace. */
  boolean isGeneral() {
    return switch (this) {
      case USE, PING, METRICS, STATUS, DESCRIBE, HELP, EXIT -> true;
      default -> false;
    };
  }

  /** The command of a name in any case; null if there is none. */
  static @Nullable Verb of(String name) {
    String upper = name.toUpperCase(Locale.ROOT);
    if (upper.equals("QUIT")) {
      return EXIT;
    }
    for (Verb verb : values()) {
      if (verb.name().equals(upper)) {
        return verb;
      }
    }
    return null;
  }

  /** The command that other stores call so; null if there is none. */
  static @Nullable Verb meant(String name) {
    String upper = name.toUpperCase(Locale.ROOT);
    for (Verb verb : values()) {
      if (verb.elsewhere.contains(upper)) {
        return verb;
      }
    }
    return null;
  }

  /** For shell completion. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(values()).map(Verb::name).iterator();
    }
  }
}
