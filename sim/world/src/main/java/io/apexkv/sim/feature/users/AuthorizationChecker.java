package io.apexkv.sim.feature.users;

import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Exemption;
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
 * Checks authorization against all versions of the user table that the admin has sent. A node may
 * use any version from the last that it confirmed, its <i>minimum version</i>, to the newest.
 *
 * <ul>
 *   <li>{@code authorized}: some version allowed each success, and some forbade each denial.
 *   <li>{@code revoked}: no success relies on a version below the minimum, even after a restart.
 *       Nor does a node reveal a value under a table that its peers had fenced: see {@link
 *       FenceModel}.
 *   <li>{@code no-leak}: each value names its key, and no response has a value that its user may
 *       not read.
 * </ul>
 */
final class AuthorizationChecker {

  static final String AUTHORIZED = "authorized";
  static final String REVOKED = "revoked";
  static final String NO_LEAK = "no-leak";

  private static final Pattern VALUE = Pattern.compile("<(\\{u}[a-z0-9]+)#([0-9]+)>");

  /** The credentials and the node of one client connection. */
  record Login(int user, int secret, int node) {}

  private final RunContext context;
  private final List<AclModel> all = new ArrayList<>();
  private final FenceModel fences;

  /** The minimum version of each node. The array is copy-on-write. */
  private int[] minVersions;

  /** By value number: the nodes' minimum versions before the value was written. */
  private final List<int[]> minVersionsAtWrite = new ArrayList<>();

  /** By user: a session in which command 1 has kept results; 0 if there is none. */
  final long[] sessions = new long[AclModel.USERS];

  /** The id of the tenants' keyspace with history; 0 while they have none. */
  int keyspace;

  AuthorizationChecker(RunContext context) {
    this.context = context;
    all.add(AclModel.open(context.plan().workload().isDense() ? 2 : 1));
    minVersions = new int[context.world().size() + 1];
    fences = new FenceModel(context.world());
  }

  AclModel newest() {
    return all.getLast();
  }

  void add(AclModel next) {
    all.add(next);
  }

  int minVersion(int node) {
    return minVersions[node];
  }

  /** Raises a node's minimum version, unless the plan may roll its disk back to an older table. */
  void confirmed(int node, int number) {
    if (number > minVersions[node]
        && !context
            .world()
            .exempts(
                Exemption.ROLLED_BACK_USERS, Needs.any(FaultKind.OLD_DISK).test(context.plan()))) {
      minVersions = minVersions.clone();
      minVersions[node] = number;
      fences.confirmed(node, number);
      context.world().mark(UserFeature.CONFIRMED);
    }
  }

  void requireCopyExpired(int node, boolean holds) {
    if (!holds && context.isOn(REVOKED)) {
      throw new Violation(
          REVOKED, "node " + node + " confirms a table, but a reader may use an older one");
    }
  }

  /** A value for a key that is written now. */
  String newValue(String key) {
    minVersionsAtWrite.add(minVersions);
    fences.valueWritten();
    return "<" + key + "#" + (minVersionsAtWrite.size() - 1) + ">";
  }

  /** Checks a served request, given the node's minimum version when the request was sent. */
  void served(
      Login login, int minVersion, String what, Predicate<AclModel.UserPermissions> allows) {
    require(
        AUTHORIZED,
        holdsFrom(0, login, allows),
        login,
        "serves " + what + ", which no table allows");
    require(
        REVOKED,
        holdsFrom(minVersion, login, allows),
        login,
        "serves " + what + ", though it has confirmed table " + minVersion);
    if (!holdsFrom(minVersion, login, AclModel.UserPermissions::isAdmin)) {
      context.world().mark(UserFeature.ALLOWED);
    }
  }

  /** Like {@link #served}, for a denied request. */
  void refused(
      Login login, int minVersion, String what, Predicate<AclModel.UserPermissions> allows) {
    require(
        AUTHORIZED,
        holdsFrom(minVersion, login, allows.negate()),
        login,
        "refuses " + what + ", which all its tables allow");
    context.world().mark(UserFeature.REFUSED);
  }

  /** Checks that the user may read each value in a response. */
  void checkNoLeak(Login login, byte[] frame) {
    Matcher value = VALUE.matcher(new String(frame, StandardCharsets.ISO_8859_1));
    while (value.find()) {
      String key = value.group(1);
      Predicate<AclModel.UserPermissions> reads = user -> user.mayRead(key);
      int number = Integer.parseInt(value.group(2));
      int minVersion = minVersionsAtWrite.get(number)[login.node];
      require(NO_LEAK, holdsFrom(0, login, reads), login, "reveals the value of " + key);
      require(
          REVOKED,
          holdsFrom(minVersion, login, reads),
          login,
          "reveals a value of "
              + key
              + " that was written after it had confirmed table "
              + minVersion);
      int fence = fences.minVersion(login.node, number);
      require(
          REVOKED,
          holdsFrom(fence, login, reads),
          login,
          "reveals a value of "
              + key
              + " that was written long after its peers had table "
              + fence);
    }
  }

  private boolean holdsFrom(
      int minVersion, Login login, Predicate<AclModel.UserPermissions> condition) {
    return all.subList(minVersion, all.size()).stream()
        .anyMatch(acl -> condition.test(acl.of(login.user, login.secret)));
  }

  private void require(String check, boolean holds, Login login, String words) {
    if (!holds && context.isOn(check)) {
      throw new Violation(check, "for user " + login.user + ", node " + login.node + " " + words);
    }
  }
}
