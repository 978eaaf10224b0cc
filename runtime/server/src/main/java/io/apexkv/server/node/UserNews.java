package io.apexkv.server.node;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.server.access.Logins;
import io.apexkv.server.tls.TlsMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** After each flush: gives the kernel's users to the node's connections, and logs what matters. */
final class UserNews implements Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(UserNews.class);

  private final NodeSettings settings;
  private final Kernel kernel;
  private final Logins logins;

  /** Whether the default user was off at the last look; null before the first one. */
  private @Nullable Boolean wasDefaultOff;

  UserNews(NodeSettings settings, Kernel kernel, Logins logins) {
    this.settings = settings;
    this.kernel = kernel;
    this.logins = logins;
  }

  @Override
  public void run() {
    UserService users = kernel.users();
    if (!logins.follow(users.table(), users.isSure(), kernel.map().keyspaces())
        || !users.isSure()) {
      return;
    }
    if (users.version() > 0) {
      LOG.atInfo().addKeyValue("version", users.version()).log("new users and roles");
    }
    boolean isDefaultOff = logins.known().isDefaultOff();
    if (wasDefaultOff == null || wasDefaultOff != isDefaultOff) {
      wasDefaultOff = isDefaultOff;
      Exposure.of(settings, isDefaultOff).ifPresent(LOG::warn);
      if (isDefaultOff && settings.tls().peers() != TlsMode.REQUIRE) {
        LOG.warn(
            "the user 'default' is off, but anybody can pose as a server, and HTTP can't reach the"
                + " keys. Start all nodes with --peer-tls require");
      }
    }
  }
}
