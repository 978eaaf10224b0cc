package io.apexkv.sim.feature.users;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.Workload;
import java.util.List;

/** Tests users, permissions and quotas. */
public final class UserFeature implements Feature {

  private static final long CUT_NANOS = 3_000_000_000L;

  public static final FeatureKind KIND =
      new FeatureKind(
              Plan::hasUsers,
              UserFeature::new,
              AuthorizationChecker.AUTHORIZED,
              AuthorizationChecker.REVOKED,
              AuthorizationChecker.NO_LEAK,
              SessionQuotaClient.NAME)
          .drawing(UserFeature::withLaggingNode);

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

  /** Cuts one node off from group 0 for long enough to be fenced, while it gets new values. */
  private static Plan withLaggingNode(Plan plan) {
    Prng prng = Planner.section(plan, 1776);
    long atNanos = 1_000_000_000L + prng.below(1_000_000_000L);
    long untilNanos = atNanos + CUT_NANOS;
    if (!plan.hasUsers()
        || !FenceModel.APPLIES.test(plan)
        || plan.cluster().nodes() < 3
        || !plan.enabled().contains(FaultKind.PARTITION)
        || untilNanos > plan.safetyNanos()) {
      return plan;
    }
    int node = 1 << prng.below(plan.cluster().nodes());
    return plan.plus(List.of(new Fault(FaultKind.GROUP_CUT, atNanos, untilNanos, node, 0, 0, 0)));
  }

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
