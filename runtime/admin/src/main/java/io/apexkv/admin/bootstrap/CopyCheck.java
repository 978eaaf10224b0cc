package io.apexkv.admin.bootstrap;

import io.apexkv.admin.ClusterAffiliation;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.kernel.BootId;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.DirectoryLock;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses a copy of a data directory while its original answers. Peers and clients can't tell the
 * two apart. The check runs before the node listens, so whatever answers is another process.
 */
record CopyCheck(NodeSettings settings, Superblock directory) {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * @param addresses where this server has been or will be
   * @param peers other servers, which may know a newer address of this server
   */
  void run(List<String> addresses, List<String> peers) throws StartRefused {
    Set<String> candidates = new LinkedHashSet<>(addresses);
    for (String peer : peers) {
      describe(peer).map(other -> other.addressOf(settings.node())).ifPresent(candidates::add);
    }
    for (String address : candidates) {
      if (describe(address).filter(other -> other.node() == directory.node()).isPresent()
          && !DirectoryLock.isHeld(settings.dataDirectory())) {
        throw refusal(settings, address);
      }
    }
  }

  /**
   * Refuses a copy from before the cluster grew. It is its own quorum and dials nobody, so no
   * handshake would stop it from serving beside the cluster.
   */
  void requireNoLaterBoot(List<String> peers) throws StartRefused {
    for (String peer : peers) {
      if (describe(peer).isPresent() && heardBoot(peer) > directory.bootCounter()) {
        throw new StartRefused(
            "'%s' is an older copy of the data directory of server %d: %s has heard a later start."
                .formatted(settings.dataDirectory(), settings.node(), peer),
            "Start the newer directory. If it is lost, run 'apex server replace %d --servers %s',"
                    .formatted(settings.node(), peer)
                + " and start this node with an empty directory.");
      }
    }
  }

  /** The last boot counter of this server that a peer knows; 0 if it knows none, or is silent. */
  private long heardBoot(String peer) {
    try (NodeConnection node = NodeDialer.of(settings.tls()).connection(peer, TIMEOUT)) {
      return node.claim().others().stream()
          .filter(heard -> heard.node() == directory.node())
          .mapToLong(heard -> BootId.counter(heard.bootId()))
          .max()
          .orElse(0);
    } catch (IOException silent) {
      return 0;
    }
  }

  static StartRefused refusal(NodeSettings settings, String original) {
    return new StartRefused(
        "'%s' is a copy of the data directory of server %d, which is running at %s."
            .formatted(settings.dataDirectory(), settings.node(), original),
        "To move that server, stop it first. For a separate cluster with the same data, restore a"
            + " backup.");
  }

  /** Empty unless a server of this directory's cluster answers. */
  private Optional<ClusterDescription> describe(String address) {
    if (address.isEmpty()) {
      return Optional.empty();
    }
    try (NodeConnection node = NodeDialer.of(settings.tls()).connection(address, TIMEOUT)) {
      ClusterDescription other = node.describe();
      boolean isOurs =
          ClusterAffiliation.idOf(other).equals(directory.cluster().toString())
              && (directory.lineage() == 0
                  || other.incarnation() == ClusterDescription.NOT_KNOWN_YET
                  || node.map().map().identity().lineage() == directory.lineage());
      return isOurs ? Optional.of(other) : Optional.empty();
    } catch (IOException silent) {
      return Optional.empty();
    }
  }
}
