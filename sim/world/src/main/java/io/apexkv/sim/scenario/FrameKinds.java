package io.apexkv.sim.scenario;

import io.apexkv.kernel.wire.Append;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.sim.network.FrameKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Kinds of frames between servers: {@code append,heartbeat}, or {@code frames} for all. Forwarded
 * requests are not among them, since the order of a client's connection rests on theirs.
 *
 * @param kinds as in the frames
 * @param after only appends whose entries come behind this index; 0 for all frames
 * @param group only frames of this group, as their header names it; {@link #ANY_GROUP} for all
 */
record FrameKinds(List<Integer> kinds, long after, long group) {

  private static final long ANY_GROUP = -1;

  private static final List<FrameKind> ALL =
      Arrays.stream(FrameKind.values())
          .filter(kind -> kind != FrameKind.FORWARD && kind != FrameKind.FORWARD_ANSWER)
          .filter(kind -> kind.code() < PeerFrame.HOLDINGS) // a script has no keyspace or guest
          .toList();

  private static final ValueFormat<Long> INDEX = ValueFormats.wide(0, Integer.MAX_VALUE);

  /** What others could win or keep an election with. */
  static final FrameKinds CAMPAIGN =
      new FrameKinds(
          List.of(PeerFrame.PRE_VOTE, PeerFrame.VOTE, PeerFrame.APPEND, PeerFrame.HEARTBEAT),
          0,
          ANY_GROUP);

  FrameKinds {
    kinds = List.copyOf(kinds);
  }

  static FrameKinds read(WordReader words) {
    List<String> names = new ArrayList<>();
    ALL.forEach(kind -> names.add(kind.label()));
    String expected = "kinds of frames: frames, " + String.join(", ", names);
    String word = words.next(expected);
    List<Integer> kinds = new ArrayList<>();
    for (String name : word.split(",", -1)) {
      int before = kinds.size();
      ALL.stream()
          .filter(kind -> name.equals("frames") || kind.label().equals(name))
          .forEach(kind -> kinds.add(kind.code()));
      if (kinds.size() == before) {
        throw words.wrong(word, expected);
      }
    }
    long group = words.take("group") ? ValueFormats.wide(0, 1).read(words) : ANY_GROUP;
    return new FrameKinds(kinds, words.take("after") ? INDEX.read(words) : 0, group);
  }

  boolean matches(byte[] frame) {
    ByteBuffer buffer = ByteBuffer.wrap(frame);
    int kind = PeerFrame.kind(buffer, 0);
    boolean behind =
        after == 0
            || (kind == PeerFrame.APPEND
                && Append.previousIndex(buffer, PeerFrame.HEADER_BYTES) >= after);
    return kinds.contains(kind)
        && behind
        && (group == ANY_GROUP || group == PeerFrame.group(buffer, 0));
  }
}
