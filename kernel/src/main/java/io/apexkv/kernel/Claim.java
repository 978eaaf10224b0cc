package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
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
 */
public record Claim(
    int node,
    long bootId,
    long sinceBoot,
    Identity identity,
    long refusedBootId,
    List<Heard> others,
    RecentBoots boots) {

  /**
   * Another server.
   *
   * @param bootId the last of its boots that was heard; 0 if none was
   */
  public record Heard(int node, long bootId) {}

  /** Most other servers that a claim names. */
  public static final int MOST_OTHERS = 80;

  private static final int HEAD_BYTES = 28;
  private static final int ROW_BYTES = 10;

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

  private String objectionTo(Claim other) {
    boolean bothKnow = lineage() != 0 && other.lineage() != 0;
    if (bothKnow && lineage() != other.lineage()) {
      return "nodes "
          + node
          + " and "
          + other.node
          + " belong to different clusters that have the same id";
    }
    if (bothKnow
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
      return "node "
          + other.node
          + " runs on an older copy of its data directory: node "
          + node
          + " has heard its boot "
          + BootId.counter(heard(other.node))
          + ", which this copy never had";
    }
    if (!bothKnow && knowsAnotherDirectory(other)) {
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
    return "";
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

  /** Whether all that this server remembers under the other's id is about the other. */
  public boolean isWitnessOf(Claim other) {
    if (lineage() != 0 && other.lineage() != 0) {
      return lineage() == other.lineage();
    }
    long heard = heard(other.node);
    return heard == 0 || BootId.isOfSameDirectory(heard, other.bootId);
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
    for (Heard each : others) {
      if (each.node == server) {
        return each.bootId;
      }
    }
    return server == node ? bootId : 0;
  }

  /** Its bytes, as HELLO and recordings have them. */
  public byte[] encode() {
    ByteBuffer out =
        ByteBuffer.allocate(
            HEAD_BYTES + ROW_BYTES * others.size() + identity.bytes() + boots.bytes());
    out.putChar((char) node).putChar((char) others.size());
    out.putLong(bootId).putLong(sinceBoot).putLong(refusedBootId);
    for (Heard each : others) {
      out.putChar((char) each.node).putLong(each.bootId);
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
      List<Heard> others = new ArrayList<>();
      for (int row = 0; row < rows; row++) {
        others.add(new Heard(in.getChar(), in.getLong()));
      }
      return new Claim(
          node,
          bootId,
          sinceBoot,
          Identity.decode(in),
          refusedBootId,
          others,
          RecentBoots.decode(in));
    } catch (BufferUnderflowException cut) {
      return null;
    }
  }
}
