package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The identity and boot history that a server presents in the peer handshake. Both sides
 * {@linkplain #rejectionReason check} the same two claims, so they agree on whether to connect. The
 * rules are in {@code docs/reference/peer-protocol.md}.
 *
 * @param sinceBoot the boot counter from which all its boot ids have the same directory bits
 * @param identity the identity of its cluster, as far as it is known
 * @param refusedBootId the boot in which its directory was refused before an operator readmitted
 *     it; 0 if that never happened
 * @param others the other servers that it knows
 * @param isAcceptedByAll whether its map has other servers, and each has accepted this boot
 */
public record HandshakeClaim(
    int node,
    long bootId,
    long sinceBoot,
    ClusterIdentity identity,
    long refusedBootId,
    List<Heard> others,
    boolean isAcceptedByAll,
    RecentBoots boots) {

  /**
   * What the claiming server knows about a peer.
   *
   * @param bootId the peer's last known boot; 0 if none is known
   * @param position the peer's last known durable log position
   * @param hasAccepted whether the peer has had a handshake with this boot in which neither side
   *     found the other rolled back
   */
  public record Heard(int node, long bootId, long position, boolean hasAccepted) {

    /** A peer of which only a boot id is known. */
    public Heard(int node, long bootId) {
      this(node, bootId, 0, false);
    }
  }

  /** The maximum number of peers in a claim. */
  public static final int MAX_OTHERS = 80;

  private static final int HEAD_BYTES = 29;
  private static final int ROW_BYTES = 19;

  public HandshakeClaim {
    others = List.copyOf(others);
  }

  /** The lineage of its cluster; 0 if it knows none. */
  public long lineage() {
    return identity.lineage();
  }

  /** Why the two servers must not be connected; empty if they may be. */
  public String rejectionReason(HandshakeClaim other) {
    String mine = rejectionReasonFor(other);
    return mine.isEmpty() ? other.rejectionReasonFor(this) : mine;
  }

  private boolean bothKnowLineage(HandshakeClaim other) {
    return lineage() != 0 && other.lineage() != 0;
  }

  private boolean differsOnLineage(HandshakeClaim other) {
    return bothKnowLineage(other) && lineage() != other.lineage();
  }

  private String rejectionReasonFor(HandshakeClaim other) {
    if (differsOnLineage(other)) {
      return "nodes "
          + node
          + " and "
          + other.node
          + " belong to different clusters that have the same id";
    }
    if (bothKnowLineage(other)
        && identity.incarnation() != other.identity.incarnation()
        && !identity.succeeds(other.identity, other.node)
        && !other.identity.succeeds(identity, node)) {
      return "nodes "
          + node
          + " and "
          + other.node
          + " are on different sides of a refounding. Stop the servers that were given up, and all"
          + " that have joined them";
    }
    if (knowsLostBoot(other)) {
      return ErrorCause.STALE_DIRECTORY.message(
          other.node,
          "node "
              + node
              + " has heard its boot "
              + BootId.counter(heard(other.node))
              + ", which this copy never had");
    }
    if (knowsAnotherDirectory(other)) {
      return "node "
          + node
          + " has heard a node "
          + other.node
          + " with another data directory. This one is of another cluster with the same id, or"
          + " newly formatted, or an older copy";
    }
    if (lineage() != 0 && other.lineage() == 0 && !other.isNew() && !sharesDirectory(other)) {
      return "node "
          + other.node
          + " has run with other servers than those of node "
          + node
          + ", so it belongs to another cluster that has the same id";
    }
    if (knowsMoreOf(other) && other.isSureOfItself(this)) {
      return "node "
          + node
          + " has heard a node "
          + other.node
          + " that went another way than this one. One of the two belongs to a copy of the cluster;"
          + " stop that copy, or give it another cluster key";
    }
    return "";
  }

  /**
   * Whether this server has heard a boot or a log of the other that its directory never had. Then
   * the other is an older copy, or this server belongs to a copy of the whole cluster.
   */
  public boolean knowsMoreOf(HandshakeClaim other) {
    Heard heard = row(other.node);
    return heard.bootId != 0
        && heard.bootId != other.bootId
        && (BootId.counter(heard.bootId) >= BootId.counter(other.bootId)
            || !other.boots.contradiction(heard.bootId, heard.position).isEmpty());
  }

  /**
   * Whether this server knows that a peer which reports it as rolled back is itself a clone. The
   * real peer would have reported that in its first handshake with this boot.
   */
  public boolean isSureOfItself(HandshakeClaim accuser) {
    return isAcceptedByAll || row(accuser.node).hasAccepted || knowsMoreOf(accuser);
  }

  /** Whether this server has heard a boot of the other that a readmitted directory never had. */
  public boolean knowsLostBoot(HandshakeClaim other) {
    return other.refusedBootId != 0 && BootId.isSkipped(heard(other.node), other.refusedBootId);
  }

  /**
   * Whether the other server's directory can't be the one that this server has heard. Other bits in
   * an earlier boot id do not show that, because a release draws all of them at each boot.
   */
  public boolean knowsAnotherDirectory(HandshakeClaim other) {
    long heard = heard(other.node);
    return heard != 0
        && !BootId.isOfSameDirectory(heard, other.bootId)
        && BootId.counter(heard) >= other.sinceBoot;
  }

  /**
   * Whether everything this server has recorded under the other's id is really about that server.
   * Equal lineages do not prove it: this server may have mistaken a node of another cluster for it.
   */
  public boolean isWitnessOf(HandshakeClaim other) {
    if (differsOnLineage(other)) {
      return false;
    }
    long heard = heard(other.node);
    return heard == 0
        ? bothKnowLineage(other) || !differsOnDirectory(other)
        : BootId.isOfSameDirectory(heard, other.bootId);
  }

  /** Whether both know the identity of their cluster, and it is the same. */
  public boolean sharesIdentity(HandshakeClaim other) {
    return lineage() != 0 && identity.equals(other.identity);
  }

  /** Whether this server and the peers that accepted its boot are a majority of {@code servers}. */
  public boolean isAcceptedByMajority(List<Member> servers) {
    int accepting = 0;
    for (Member server : servers) {
      accepting += server.node() == node || row(server.node()).hasAccepted ? 1 : 0;
    }
    return 2 * accepting > servers.size();
  }

  /** Whether the two know different directories under some id. */
  private boolean differsOnDirectory(HandshakeClaim other) {
    for (Heard each : others) {
      long theirs = other.heard(each.node);
      if (each.bootId != 0 && theirs != 0 && !BootId.isOfSameDirectory(each.bootId, theirs)) {
        return true;
      }
    }
    return false;
  }

  /** Whether it has heard too few of its peers to have been part of a majority. */
  private boolean isNew() {
    int together = 1;
    for (Heard each : others) {
      together += each.bootId == 0 ? 0 : 1;
    }
    return 2 * together <= others.size() + 1;
  }

  /** Whether both know the directory of some server, which may be one of the two. */
  private boolean sharesDirectory(HandshakeClaim other) {
    boolean shares = BootId.isOfSameDirectory(bootId, other.heard(node));
    for (Heard each : others) {
      shares |= BootId.isOfSameDirectory(each.bootId, other.heard(each.node));
    }
    return shares;
  }

  /** The last boot of a server that this one knows; 0 if it knows none. */
  private long heard(int server) {
    return row(server).bootId;
  }

  private Heard row(int server) {
    for (Heard each : others) {
      if (each.node == server) {
        return each;
      }
    }
    return new Heard(server, server == node ? bootId : 0);
  }

  /** Encodes the claim for HELLO frames and recordings. */
  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(
            HEAD_BYTES + ROW_BYTES * others.size() + identity.bytes() + boots.bytes());
    out.putChar((char) node).putChar((char) others.size());
    out.putLong(bootId).putLong(sinceBoot).putLong(refusedBootId);
    out.put((byte) (isAcceptedByAll ? 1 : 0));
    for (Heard each : others) {
      out.putChar((char) each.node).putLong(each.bootId).putLong(each.position);
      out.put((byte) (each.hasAccepted ? 1 : 0));
    }
    identity.encode(out);
    boots.encode(out);
    return out.array();
  }

  /** Reads a claim, and skips what follows it; null if the bytes are too few. */
  public static @Nullable HandshakeClaim decode(ByteBuffer buffer, int offset, int length) {
    if (length < HEAD_BYTES) {
      return null;
    }
    ByteBuffer in = buffer.slice(offset, length);
    try {
      int node = in.getChar();
      int rows = in.getChar();
      long bootId = in.getLong();
      long sinceBoot = in.getLong();
      long refusedBootId = in.getLong();
      boolean isAcceptedByAll = in.get() != 0;
      List<Heard> others = new ArrayList<>();
      for (int row = 0; row < rows; row++) {
        others.add(new Heard(in.getChar(), in.getLong(), in.getLong(), in.get() != 0));
      }
      return new HandshakeClaim(
          node,
          bootId,
          sinceBoot,
          ClusterIdentity.decode(in),
          refusedBootId,
          others,
          isAcceptedByAll,
          RecentBoots.decode(in));
    } catch (BufferUnderflowException cut) {
      return null;
    }
  }
}
