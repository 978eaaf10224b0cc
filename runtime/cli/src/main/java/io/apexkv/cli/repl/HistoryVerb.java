package io.apexkv.cli.repl;

import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.util.Arrays;
import java.util.List;

/** The {@code apex cli} commands for a keyspace with history. */
enum HistoryVerb {
  GET("key", "prints the value of a key", "--revision"),
  ITEM("key", "prints a value with its revision and lease", "--revision"),
  PUT("key value", "sets a key, and prints the new revision"),
  DEL("key", "deletes a key, or all with a prefix", "--prefix"),
  SCAN(
      "[prefix]",
      "prints keys and values of one revision",
      "--revision",
      "--from",
      "--to",
      "--limit"),
  KEYS("[prefix]", "prints only the keys", "--revision", "--from", "--to", "--limit"),
  WATCH(
      "key",
      "prints each change, from now or from a revision on",
      "--revision",
      "--prefix",
      "--previous",
      "--count"),
  REVISION("", "prints the newest revision"),
  COMPACT("revision", "discards the history before a revision"),
  GRANT("time", "grants a lease, and prints its id"),
  PUTIN("lease key value", "sets a key, attached to a lease"),
  KEEPALIVE("lease", "renews a lease once"),
  REVOKE("lease", "revokes a lease, and deletes its keys"),
  LEASES("", "prints all leases");

  final String synopsis;
  final List<String> options;
  private final String summary;

  HistoryVerb(String words, String summary, String... options) {
    this.synopsis = (name() + " " + words).strip();
    this.summary = summary;
    this.options = List.of(options);
  }

  /** Looks up a command by name, ignoring case; null if there is none. */
  static @Nullable HistoryVerb of(String name) {
    return Arrays.stream(values())
        .filter(verb -> verb.name().equalsIgnoreCase(name))
        .findAny()
        .orElse(null);
  }

  boolean writes() {
    return switch (this) {
      case PUT, DEL, COMPACT, GRANT, PUTIN, KEEPALIVE, REVOKE -> true;
      case GET, ITEM, SCAN, KEYS, WATCH, REVISION, LEASES -> false;
    };
  }

  /** Prints the help for all commands. */
  static Result help(Screen screen) {
    screen.say("In a keyspace with history:");
    for (HistoryVerb verb : values()) {
      screen.say("  %-22s  %s".formatted(verb.synopsis, verb.summary));
      if (!verb.options.isEmpty()) {
        screen.say(" ".repeat(26) + "options: " + String.join(", ", verb.options));
      }
    }
    screen.say("for example: SCAN app/ --revision 7 --limit 10");
    return Result.FINE;
  }
}
