package io.apexkv.sim.feature.users;

import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.world.Violation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * All tables of users that the admin has sent, and the checks. A node may judge by any table from
 * the last one that it has confirmed, its <i>floor</i>, up to the newest.
 *
 * <ul>
 *   <li>{@code authorized}: some table allowed each success, and some forbade each refusal.
 *   <li>{@code revoked}: for a success, that is no table below the floor, also after a restart.
 *   <li>{@code no-leak}: each value names its key, and no answer has one that its user may not
 *       read.
 * </ul>
 */
final class Regimes {

  static final String AUTHORIZED = "authorized";
  static final String REVOKED = "revoked";
  static final String NO_LEAK = "no-leak";

  private static final Pattern VALUE = Pattern.compile("<(\\{u}[a-z0-9]+)#([0-9]+)>");

  /** A client on one connection. */
  record Visit(int user, int secret, int node) {}

  private final Scene scene;
  private final List<Regime> all = new ArrayList<>(List.of(Regime.open()));

  /** By node. It is replaced when it changes. */
  private int[] floors;

  /** By the number of a value: the floors before it was written. */
  private final List<int[]> floorsOfValues = new ArrayList<>();

  /** By user: a session in which command 1 has kept results; 0 if there is none. */
  final long[] sessions = new long[Regime.USERS];

  /** The id of the tenants' keyspace with history; 0 while they have none. */
  int keyspace;

  Regimes(Scene scene) {
    this.scene = scene;
    floors = new int[scene.world().size() + 1];
  }

  Regime newest() {
    return all.getLast();
  }

  void add(Regime next) {
    all.add(next);
  }

  int floor(int node) {
    return floors[node];
  }

  /** An older copy of a disk has an older table. */
  void confirmed(int node, int number) {
    if (number > floors[node] && !Needs.any(FaultKind.OLD_DISK).test(scene.plan())) {
      floors = floors.clone();
      floors[node] = number;
      scene.world().mark(UserFeature.CONFIRMED);
    }
  }

  /** A value for a key that is written now. */
  String newValue(String key) {
    floorsOfValues.add(floors);
    return "<" + key + "#" + (floorsOfValues.size() - 1) + ">";
  }

  /** A node has served a request that came when it had this floor. */
  void served(Visit visit, int floor, String what, Predicate<Regime.Allowance> allows) {
    require(
        AUTHORIZED,
        holdsFrom(0, visit, allows),
        visit,
        "serves " + what + ", which no table allows");
    require(
        REVOKED,
        holdsFrom(floor, visit, allows),
        visit,
        "serves " + what + ", though it has confirmed table " + floor);
    if (!holdsFrom(floor, visit, Regime.Allowance::isAdmin)) {
      scene.world().mark(UserFeature.ALLOWED);
    }
  }

  /** The same for a refusal. */
  void refused(Visit visit, int floor, String what, Predicate<Regime.Allowance> allows) {
    require(
        AUTHORIZED,
        holdsFrom(floor, visit, allows.negate()),
        visit,
        "refuses " + what + ", which all its tables allow");
    scene.world().mark(UserFeature.REFUSED);
  }

  /** Looks at each value in any answer. */
  void heard(Visit visit, byte[] frame) {
    Matcher value = VALUE.matcher(new String(frame, StandardCharsets.ISO_8859_1));
    while (value.find()) {
      String key = value.group(1);
      Predicate<Regime.Allowance> reads = user -> user.mayRead(key);
      int floor = floorsOfValues.get(Integer.parseInt(value.group(2)))[visit.node];
      require(NO_LEAK, holdsFrom(0, visit, reads), visit, "tells the value of " + key);
      require(
          REVOKED,
          holdsFrom(floor, visit, reads),
          visit,
          "tells a value of " + key + " that was written after it had confirmed table " + floor);
    }
  }

  private boolean holdsFrom(int floor, Visit visit, Predicate<Regime.Allowance> condition) {
    return all.subList(floor, all.size()).stream()
        .anyMatch(regime -> condition.test(regime.of(visit.user, visit.secret)));
  }

  private void require(String check, boolean holds, Visit visit, String words) {
    if (!holds && scene.isOn(check)) {
      throw new Violation(check, "for user " + visit.user + ", node " + visit.node + " " + words);
    }
  }
}
