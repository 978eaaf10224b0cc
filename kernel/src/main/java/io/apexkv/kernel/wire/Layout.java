package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Streams;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What all nodes of a cluster have to be formatted and started with alike, as a HELLO tells it.
 *
 * <p>With other groups a node would look for a key where the others don't keep it; with another
 * list of servers it would count other quorums, and two of those need not have a node in common
 * (Raft, 5.2 rests on that). The cluster's id says nothing about any of it.
 *
 * <p>A server that joined later does not know the founders, and does not need to: it learns each
 * quorum from a group's log.
 */
public final class Layout {

  /** Bytes in a HELLO. */
  static final int BYTES = 16;

  private static final int VOTERS = 1;
  private static final int HIGHEST_ID = 0xFFFF;

  /** {@code voters} of a server that joined. */
  private static final long JOINED = 0;

  private final int groups;
  private final int[] members;
  private final long voters;

  /**
   * The layout of a founder. Copies the ids.
   *
   * @param groups Raft groups, and partitions of the keys
   * @param members ids of all founders, this one's included; each once, in any order
   */
  public Layout(int groups, int[] members) {
    this(groups, members, false);
  }

  private Layout(int groups, int[] members, boolean joined) {
    this.groups = groups;
    this.members = members.clone();
    Arrays.sort(this.members);
    this.voters = joined ? JOINED : digest(this.members);
  }

  /**
   * The layout of a server that joined.
   *
   * @param members ids of all servers at its join; its own is the highest
   */
  public static Layout joined(int groups, int[] members) {
    return new Layout(groups, members, true);
  }

  /**
   * Whether the node with this layout opens the connection to another server. Of two founders the
   * lower id does, and otherwise the one that joined later. So no connection depends on the map.
   */
  public boolean dials(int node, int other) {
    return isMember(other) && (voters == JOINED ? other < node : other > node);
  }

  /**
   * {@code voters} of {@code docs/reference/peer-protocol.md}: equal for equal lists of servers.
   */
  private static long digest(int[] ascending) {
    long digest = 0;
    for (int node : ascending) {
      digest = Streams.draw(digest, VOTERS, node, 0, 0);
    }
    return digest;
  }

  /** Whether a sender is a member, or says in what it {@link #put} that it joined after them. */
  boolean admits(long sender, ByteBuffer buffer, int offset) {
    boolean isNewer = sender > members[members.length - 1] && sender <= HIGHEST_ID;
    return isMember(sender) || (isNewer && buffer.getLong(offset + 8) == JOINED);
  }

  private boolean isMember(long node) {
    for (int member : members) {
      if (member == node) {
        return true;
      }
    }
    return false;
  }

  void put(ByteBuffer buffer, int offset) {
    buffer.putInt(offset, groups);
    buffer.putInt(offset + 4, groups);
    buffer.putLong(offset + 8, voters);
  }

  /** Compares with what another node {@link #put}; null if it is the same. */
  @Nullable
  Refusal check(long sender, ByteBuffer buffer, int offset) {
    int itsPartitions = buffer.getInt(offset);
    int itsGroups = buffer.getInt(offset + 4);
    if (itsPartitions != groups || itsGroups != groups) {
      return new Refusal(
          Refusal.LAYOUT,
          "this node has "
              + groups
              + (groups == 1 ? " group" : " groups")
              + ", but was greeted with "
              + Integer.toUnsignedString(itsGroups)
              + "; format all nodes alike");
    }
    boolean areFounders = voters != JOINED && isMember(sender);
    if (areFounders && buffer.getLong(offset + 8) != voters) {
      return new Refusal(
          Refusal.LAYOUT,
          "this node has servers "
              + list(members)
              + ", but was greeted by one with another list; give all nodes the same --peers");
    }
    return null;
  }

  private static String list(int[] nodes) {
    StringBuilder text = new StringBuilder();
    for (int node : nodes) {
      text.append(text.isEmpty() ? "" : ", ").append(node);
    }
    return text.toString();
  }
}
