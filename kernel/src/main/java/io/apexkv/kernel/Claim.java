package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a server says of itself in a handshake. Both sides {@linkplain #objection judge} the same
 * two claims, so they agree on whether they belong together. The rules are in {@code
 * docs/reference/peer-protocol.md}.
 *
 * @param sinceBoot all its boots from this counter on have had the same bits for the directory
 * @param identity of its cluster, as far as it knows it
 * @param refusedBootId the boot in which its directory was refused before an operator readmitted
 *     it; 0 if that never happened
 * @param others the other servers that it knows
 * @param isAcceptedByAll whether its map has other servers, and each has accepted this boot
 */
public record Claim(
    int node,
    long bootId,
    long sinceBoot,
    Identity identity,
    long refusedBootId,
    List<Heard> others,
    boolean isAcceptedByAll,
    RecentBoots boots) {

  /**
   * Another server.
   *
   * @param bootId the last of its boots that was heard; 0 if none was
   * @param position how far its log was heard to be durable
   * @param hasAccepted whether it has met this boot in a handshake, and neither of the two knew
   *     more of the other than that one had
   */
  public record Heard(int node, long bootId, long position, boolean hasAccepted) {

    /** A server of which no more than a boot is known. */
    public Heard(int node, long bootId) {
      this(node, bootId, 0, false);
    }
  }

  /** Most other servers that a claim names. */
  public static final int MOST_OTHERS = 80;

  private static final int HEAD_BYTES = 29;
  private static final int ROW_BYTES = 19;

  public Claim {
    others = List.copyOf(others);
  }

  /** The lineage of its cluster; 0 if it knows none. */
  public long lineage() {
    return identity.lineage();
  }

  /** Why the two servers must not be connected; empty if they may be. */
  public String objection(Claim other) {
    String mine = objectionTo(other);
    return mine.isEmpty() ? other.objectionTo(this) : mine;
  }

  private boolean bothKnowLineage(Claim other) {
    return lineage() != 0 && other.lineage() != 0;
  }

  private boolean differsOnLineage(Claim other) {
    return bothKnowLineage(other) && lineage() != other.lineage();
  }

  private String objectionTo(Claim other) {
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
  public boolean knowsMoreOf(Claim other) {
    Heard heard = row(other.node);
    return heard.bootId != 0
        && heard.bootId != other.bootId
        && (BootId.counter(heard.bootId) >= BootId.counter(other.bootId)
            || !other.boots.contradiction(heard.bootId, heard.position).isEmpty());
  }

  /**
   * Whether this server can tell that one which calls it an older copy is a copy itself. The real
   * one would have said so when it first met this boot.
   */
  public boolean isSureOfItself(Claim accuser) {
    return isAcceptedByAll || row(accuser.node).hasAccepted || knowsMoreOf(accuser);
  }

  /** Whether this server has heard a boot of the other that a readmitted directory never had. */
  public boolean knowsLostBoot(Claim other) {
    return other.refusedBootId != 0 && BootId.isSkipped(heard(other.node), other.refusedBootId);
  }

  /**
   * Whether the other server's directory can't be the one that this server has heard. Other bits in
   * an earlier boot id do not show that, because a release draws all of them at each boot.
   */
  public boolean knowsAnotherDirectory(Claim other) {
    long heard = heard(other.node);
    return heard != 0
        && !BootId.isOfSameDirectory(heard, other.bootId)
        && BootId.counter(heard) >= other.sinceBoot;
  }

  /**
   * Whether all that this server remembers under the other's id is about the other. A lineage does
   * not show that, because this server may have heard a stranger that it could not tell apart.
   */
  public boolean isWitnessOf(Claim other) {
    if (differsOnLineage(other)) {
      return false;
    }
    long heard = heard(other.node);
    return heard == 0
        ? bothKnowLineage(other) || !differsOnDirectory(other)
        : BootId.isOfSameDirectory(heard, other.bootId);
  }

  /** Whether both know the identity of their cluster, and it is the same. */
  public boolean sharesIdentity(Claim other) {
    return lineage() != 0 && identity.equals(other.identity);
  }

  /** Whether this server and those that have accepted its boot are a majority of some servers. */
  public boolean isAcceptedByMost(List<Member> servers) {
    int accepting = 0;
    for (Member server : servers) {
      accepting += server.node() == node || row(server.node()).hasAccepted ? 1 : 0;
    }
    return 2 * accepting > servers.size();
  }

  /** Whether the two know different directories under some id. */
  private boolean differsOnDirectory(Claim other) {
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
  private boolean sharesDirectory(Claim other) {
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

  /** Its bytes, as HELLO and recordings have them. */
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
  public static @Nullable Claim decode(ByteBuffer buffer, int offset, int length) {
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
      return new Claim(
          node,
          bootId,
          sinceBoot,
          Identity.decode(in),
          refusedBootId,
          others,
          isAcceptedByAll,
          RecentBoots.decode(in));
    } catch (BufferUnderflowException cut) {
      return null;
    }
  }
}
