package io.apexkv.sim.mutants;

import java.util.List;
import java.util.Set;

/** Bugs of the session table: what one client can do to the sessions of others. */
final class SessionMutants {

  private static final String TABLE = "io.apexkv.kernel.session.SessionTable";

  private static final Mutant NEWEST_SESSION_WINS =
      new Mutant(
          51,
          "newest-session-wins",
          "A full table replaces its least recently used session by every new one, even if that"
              + " session was used a millisecond ago.",
          "A new session must not replace one in use: retries in the old session would have an"
              + " unknown outcome.",
          List.of(
              new Edit(
                  TABLE, "    fresh.add(row);", "    row.setHasWorked();\n    worked.add(row);"),
              new Edit(TABLE, "- row.usedMillis() > safeMillis;", "- row.usedMillis() >= 0;")),
          // Clients that open a session twice fill a small table, whatever has delayed them.
          Set.of(),
          Checker.SESSIONS_IN_USE);

  static final List<Mutant> ALL = List.of(NEWEST_SESSION_WINS);

  private SessionMutants() {}
}
