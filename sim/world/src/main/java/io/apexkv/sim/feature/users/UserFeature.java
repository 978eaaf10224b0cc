package io.apexkv.sim.feature.users;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Workload;

/** Tests users, permissions and quotas. */
public final class UserFeature implements Feature {

  public static final FeatureKind KIND =
      new FeatureKind(
          Plan::hasUsers,
          UserFeature::new,
          AuthorizationChecker.AUTHORIZED,
          AuthorizationChecker.REVOKED,
          AuthorizationChecker.NO_LEAK,
          AuthorizationChecker.FENCED,
          SessionQuotaClient.NAME);

  static final Mark ALLOWED =
      KIND.mark("request within rights", "a user with few rights was served");
  static final Mark REFUSED =
      KIND.mark("request beyond rights", "a node refused what a user may not do");
  static final Mark CONFIRMED =
      KIND.mark("rights confirmed", "a node said that it keeps a new table of users");
  static final Mark AWAITED =
      KIND.mark(
          "users awaited", "a restarted node served nobody before it had its users", Needs.DEATH);
  static final Mark FOREIGN_SESSION =
      KIND.mark(
          "foreign session refused",
          "a user named the session of another one",
          SessionQuotaClient.HAS_FEW_SESSIONS.negate());
  static final Mark QUOTA_REACHED =
      KIND.mark(
          "share of sessions reached",
          "a user got no more sessions, and others had some left",
          SessionQuotaClient.HAS_FEW_SESSIONS,
          400);

  private UserFeature(RunContext context) {
    AuthorizationChecker checker = new AuthorizationChecker(context);
    // An admin that waits for a dead node changes nothing, so dense plans have several.
    Workload workload = context.plan().workload();
    int admins = workload.isDense() && workload.has(ExtraWorkload.UNCOMMON_REQUESTS) ? 3 : 1;
    for (int instance = 0; instance < admins; instance++) {
      context.add(new UserAdmin(context.world(), checker, instance));
    }
    for (int user = 0; user < AclModel.USERS; user++) {
      // A node shares state between the connections of one user.
      for (int instance = 0; instance < (context.plan().workload().isDense() ? 3 : 1); instance++) {
        context.add(new TenantClient(context, checker, user, instance));
      }
    }
    if (SessionQuotaClient.HAS_FEW_SESSIONS.test(context.plan())) {
      context.add(new SessionQuotaClient(context));
    }
  }
}
