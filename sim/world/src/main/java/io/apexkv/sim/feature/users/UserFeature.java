package io.apexkv.sim.feature.users;

import io.apexkv.sim.feature.Feature;
import io.apexkv.sim.feature.FeatureKind;
import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Mark;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.Plan;

/** Users, their rights, and their shares. */
public final class UserFeature implements Feature {

  public static final FeatureKind KIND =
      new FeatureKind(
          Plan::hasUsers,
          UserFeature::new,
          Regimes.AUTHORIZED,
          Regimes.REVOKED,
          Regimes.NO_LEAK,
          GreedyUser.NAME);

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
          GreedyUser.HAS_FEW_SESSIONS.negate());
  static final Mark SHARE_REACHED =
      KIND.mark(
          "share of sessions reached",
          "a user got no more sessions, and others had some left",
          GreedyUser.HAS_FEW_SESSIONS,
          400);

  private UserFeature(Scene scene) {
    Regimes regimes = new Regimes(scene);
    scene.add(new UserAdmin(scene.world(), regimes));
    for (int user = 0; user < Regime.USERS; user++) {
      scene.add(new Tenant(scene, regimes, user));
    }
    if (GreedyUser.HAS_FEW_SESSIONS.test(scene.plan())) {
      scene.add(new GreedyUser(scene));
    }
  }
}
