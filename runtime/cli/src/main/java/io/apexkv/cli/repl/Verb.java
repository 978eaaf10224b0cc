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
          + " --stale: even with an old value",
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
  CAS(
      "CAS key expected new",
      "replaces the expected value; --absent: makes a new key; --version 7: replaces this version",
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
      "GETSET key value",
      "sets a key, and prints the value that it had",
      "GETSET owner you",
      2,
      ""),
  INCR(
      "INCR key [number]",
      "adds a number to that in a key, and prints the sum. Default: 1",
      "INCR visits",
      1,
      "INCRBY DECR DECRBY"),
  APPEND(
      "APPEND key value",
      "adds to the end of a value, and prints its length",
      "APPEND greeting !",
      2,
      ""),
  PUTEX(
      "PUTEX key time value",
      "sets a key that expires after a time: 30 (seconds), 500ms, 5m, 2h or 7d",
      "PUTEX token 30s secret",
      3,
      "SETEX PSETEX"),
  EXPIRE(
      "EXPIRE key time",
      "lets a key expire after a time from now",
      "EXPIRE token 5m",
      2,
      "PEXPIRE"),
  PERSIST("PERSIST key", "lets a key never expire", "PERSIST token", 1, ""),
  TTL("TTL key", "prints how long a key still lives, or (no expiry)", "TTL token", 1, "PTTL"),
  LEASE(
      "LEASE name time",
      "begins a lease, and prints its id. Its keys end together when the time is over",
      "LEASE {w7} 30s",
      2,
      "GRANT"),
  PUTIN(
      "PUTIN lease key value",
      "sets a key that ends with a lease",
      "PUTIN {w7} {w7}:address 10.0.0.7",
      3,
      "ATTACH"),
  RENEW(
      "RENEW lease time",
      "lets a lease live for a time from now",
      "RENEW {w7} 30s",
      2,
      "KEEPALIVE"),
  REVOKE("REVOKE lease", "deletes all keys of a lease", "REVOKE {w7}", 1, ""),
  LOCK(
      "LOCK name time",
      "waits for a lock, and prints its token. The lock ends when the time is over",
      "LOCK {report} 30s",
      2,
      "ACQUIRE"),
  RELOCK(
      "RELOCK name token", "lets a lock live for its whole time again", "RELOCK {report} 7", 2, ""),
  UNLOCK(
      "UNLOCK name token", "gives a lock to the next in line", "UNLOCK {report} 7", 2, "RELEASE"),
  FENCED(
      "FENCED name token ...",
      "makes any write, but only while the token holds the lock",
      "FENCED {report} 7 PUT {report}:text done",
      3,
      "FENCE"),
  TXN(
      "TXN IF..THEN..ELSE..",
      "does all in one step. Compare with key = value, key VERSION 7, key ABSENT or key PRESENT;"
          + " then GET, PUT, DEL, INCR, APPEND, PUTEX, EXPIRE, PERSIST or TTL. Join several with"
          + " AND",
      "TXN IF {a}owner ABSENT THEN PUT {a}owner me AND INCR {a}owners ELSE GET {a}owner",
      1,
      "MULTI EXEC BEGIN TRANSACTION"),
  SCAN(
      "SCAN [prefix]",
      "prints keys and their values in key order; --from key: begins with it; --to key: ends before"
          + " it; --limit 10; --backwards",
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
      "prints each change of a key. --prefix: of all keys that begin so; --previous: with the old"
          + " value; --after 7: begins after this version; --count 3: ends after so many",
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
  EXIT("EXIT", "leaves, as QUIT and Ctrl-D do", "EXIT", 0, "BYE Q END LOGOUT");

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
