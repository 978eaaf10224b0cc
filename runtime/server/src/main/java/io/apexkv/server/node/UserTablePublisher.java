package io.apexkv.server.node;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.node.Kernel;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.log.NodeLogger;
import org.slf4j.Logger;

/** Publishes the kernel's user table to the connections after each batch, and logs changes. */
final class UserTablePublisher implements Runnable {

  private static final Logger LOG = NodeLogger.of("io.apexkv.server.node.UserNews");

  private final NodeSettings settings;
  private final Kernel kernel;
  private final AuthState logins;

  /** Whether the default user was disabled at the last check; null before the first check. */
  private @Nullable Boolean wasDefaultOff;

  UserTablePublisher(NodeSettings settings, Kernel kernel, AuthState logins) {
    this.settings = settings;
    this.kernel = kernel;
    this.logins = logins;
  }

  @Override
  public void run() {
    UserService users = kernel.users();
    if (!logins.update(users.table(), users.isSure(), kernel.map().keyspaces())
        || !users.isSure()) {
      return;
    }
    if (users.version() > 0) {
      LOG.atInfo().addKeyValue("version", users.version()).log("new users and roles");
    }
    boolean isDefaultOff = logins.known().isDefaultOff();
    if (wasDefaultOff == null || wasDefaultOff != isDefaultOff) {
      wasDefaultOff = isDefaultOff;
      ExposureCheck.of(settings, isDefaultOff).ifPresent(LOG::warn);
      if (isDefaultOff && !settings.tls().authenticatesPeers()) {
        LOG.warn(
            "the user 'default' is off, but anybody can pose as a server, and HTTP can't reach the"
                + " keys. Start all nodes with --peer-tls require");
      }
    }
  }
}
