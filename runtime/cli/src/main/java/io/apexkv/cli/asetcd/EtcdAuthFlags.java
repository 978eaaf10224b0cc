package io.apexkv.cli.asetcd;

import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.AuthSettings;
import io.apexkv.server.access.Secrets;
import java.time.Duration;

/** etcd's flags for passwords and tokens. */
final class EtcdAuthFlags {

  private static final int MIN_COST = 4;
  private static final int MAX_COST = 31;

  private EtcdAuthFlags() {}

  /** As in etcd, a value below the minimum means the default. */
  static AuthSettings of(EtcdFlags flags) {
    if (!flags.get("auth-token", "simple").equals("simple")) {
      throw new UserMistake(
          "--auth-token supports only 'simple'; ApexKV issues and accepts no JWTs.",
          "Leave it out: tokens work at all members, also after a restart. For their lifetime, give"
              + " --auth-token-ttl SECONDS.");
    }
    long cost = number(flags, "bcrypt-cost", MAX_COST);
    long seconds = number(flags, "auth-token-ttl", Integer.MAX_VALUE);
    return new AuthSettings(
        /* isStrict= */ false,
        cost < MIN_COST ? Secrets.BCRYPT_COST : (int) cost,
        seconds == 0 ? AuthSettings.TOKEN_TTL : Duration.ofSeconds(seconds),
        flags.isSet("client-cert-auth"));
  }

  private static long number(EtcdFlags flags, String name, int max) {
    String text = flags.get(name, "0");
    if (!text.matches("\\d{1,18}") || Long.parseLong(text) > max) {
      throw new UserMistake(
          "--" + name + " is '" + text + "', expected a number up to " + max + ".",
          "Correct it, or leave it out.");
    }
    return Long.parseLong(text);
  }
}
