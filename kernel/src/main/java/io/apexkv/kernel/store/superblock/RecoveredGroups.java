package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.base.Nullable;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;

/**
 * The groups that have recovered the entries that the log may have lost, while other groups of the
 * node are still in doubt. A restart does not put them in doubt again. Each list is sorted, and is
 * cleared by a new loss of its kind.
 *
 * @param ofDamage these are exempt from {@link Superblock#DAMAGED}
 * @param ofCrash these are exempt from {@link Superblock#IN_DOUBT}
 */
public record RecoveredGroups(List<Long> ofDamage, List<Long> ofCrash) {

  public static final RecoveredGroups NONE = new RecoveredGroups(List.of(), List.of());

  public RecoveredGroups {
    ofDamage = List.copyOf(ofDamage);
    ofCrash = List.copyOf(ofCrash);
  }

  RecoveredGroups plus(List<Long> moreOfDamage, List<Long> moreOfCrash) {
    return new RecoveredGroups(union(ofDamage, moreOfDamage), union(ofCrash, moreOfCrash));
  }

  private static List<Long> union(List<Long> some, List<Long> others) {
    TreeSet<Long> all = new TreeSet<>(some);
    all.addAll(others);
    return List.copyOf(all);
  }

  public RecoveredGroups withoutDamage() {
    return new RecoveredGroups(List.of(), ofCrash);
  }

  RecoveredGroups withoutCrash() {
    return new RecoveredGroups(ofDamage, List.of());
  }

  /** Its form in a superblock; no bytes for {@link #NONE}. */
  byte[] encode() {
    if (equals(NONE)) {
      return new byte[0];
    }
    byte[] first = bits(ofDamage);
    byte[] second = bits(ofCrash);
    ByteBuffer out = ByteBuffer.allocate(2 + first.length + second.length);
    return out.put((byte) first.length).put(first).put((byte) second.length).put(second).array();
  }

  private static byte[] bits(List<Long> groups) {
    BitSet bits = new BitSet();
    groups.forEach(group -> bits.set(group.intValue()));
    return bits.toByteArray();
  }

  /** Reads from the buffer's position on; null if the buffer ends too early. */
  static @Nullable RecoveredGroups decode(ByteBuffer in) {
    try {
      return new RecoveredGroups(groups(in), groups(in));
    } catch (BufferUnderflowException cut) {
      return null;
    }
  }

  private static List<Long> groups(ByteBuffer in) {
    byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
    in.get(bytes);
    BitSet bits = BitSet.valueOf(bytes);
    List<Long> groups = new ArrayList<>();
    for (int group = bits.nextSetBit(0); group >= 0; group = bits.nextSetBit(group + 1)) {
      groups.add((long) group);
    }
    return groups;
  }
}
