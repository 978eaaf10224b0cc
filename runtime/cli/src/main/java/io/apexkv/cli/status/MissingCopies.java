package io.apexkv.cli.status;

import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.util.Optional;

/** Warns of a cluster that is at rest with fewer copies than it shall have. */
public final class MissingCopies {

  private MissingCopies() {}

  /** The warning, without a full stop; empty if there are enough servers. */
  public static Optional<String> of(ClusterMap map) {
    long servers =
        map.servers().stream().filter(row -> row.state() != ServerRow.State.LOST).count();
    int copies = map.policy().copies();
    return servers >= copies
        ? Optional.empty()
        : Optional.of(
            "Copies are missing: each partition shall have "
                + copies
                + ", but the cluster has only "
                + Amounts.count(servers, "server"));
  }
}
