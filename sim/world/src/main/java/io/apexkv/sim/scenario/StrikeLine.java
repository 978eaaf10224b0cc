package io.apexkv.sim.scenario;

import io.apexkv.sim.network.FrameKind;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Strike;

/**
 * A strike as a line.
 *
 * <pre>
 *   strike KIND FRAME from NODE to NODE group N term N first N [occurrence N] [by TIME | bit N]
 *   strike KIND message from NODE to NODE number N [by TIME]
 * </pre>
 *
 * <p>The frame is the first of its kind, group, term and number unless an occurrence is told. What
 * delays says by how much, what flips a bit which one. The second form is for the messages of a
 * guest, which are counted from 1 for each sender and receiver.
 */
final class StrikeLine {

  private static final ValueFormat<FaultKind> KIND =
      new ValueFormats.Names<>(
          new FaultKind[] {
            FaultKind.DROP,
            FaultKind.DUPLICATE,
            FaultKind.DELAY,
            FaultKind.REORDER,
            FaultKind.BIT_FLIP
          });
  private static final ValueFormat<FrameKind> FRAME = new ValueFormats.Names<>(FrameKind.values());
  private static final ValueFormat<Long> COUNT = ValueFormats.wide(1, Long.MAX_VALUE);
  private static final ValueFormat<Long> ANY = ValueFormats.wide(Long.MIN_VALUE, Long.MAX_VALUE);
  private static final ValueFormat<Long> BIT = ValueFormats.wide(0, 1L << 32);

  private StrikeLine() {}

  /** Reads what follows the word {@code strike}; the settings are those of the whole scenario. */
  static Strike read(WordReader words, Settings settings) {
    FaultKind kind = KIND.read(words);
    FrameKind frame = FRAME.read(words);
    ValueFormat<Integer> node = ValueFormats.number(1, settings.nodes());
    words.must("from");
    int from = node.read(words);
    words.must("to");
    String word = String.valueOf(words.peek());
    int to = node.read(words);
    if (from == to) {
      throw words.wrong(word, "another node than " + from);
    }
    if (frame == FrameKind.MESSAGE) {
      words.must("number");
      long number = COUNT.read(words);
      return new Strike(kind, from, to, frame.code(), 0, 0, number, 1, amount(words, kind));
    }
    words.must("group");
    long group = group(frame, settings.groups()).read(words);
    words.must("term");
    long term = ANY.read(words);
    words.must("first");
    long first = ANY.read(words);
    long occurrence = words.take("occurrence") ? COUNT.read(words) : 1;
    long amount = amount(words, kind);
    return new Strike(kind, from, to, frame.code(), group, term, first, occurrence, amount);
  }

  private static long amount(WordReader words, FaultKind kind) {
    if (kind == FaultKind.DROP) {
      return 0;
    }
    words.must(kind == FaultKind.BIT_FLIP ? "bit" : "by");
    return (kind == FaultKind.BIT_FLIP ? BIT : ValueFormats.DURATION).read(words);
  }

  /** Groups count from 1; 0 belongs to none, and a heartbeat's first group is negative. */
  private static ValueFormat<Long> group(FrameKind frame, int groups) {
    boolean ofClients = frame == FrameKind.FORWARD || frame == FrameKind.FORWARD_ANSWER;
    return ofClients ? ANY : ValueFormats.wide(-groups, groups);
  }

  /** The line of a strike. */
  static String write(Strike strike) {
    StringBuilder line = new StringBuilder("strike ").append(KIND.write(strike.kind()));
    line.append(' ').append(FrameKind.labelOf(strike.frame()));
    line.append(" from ").append(strike.from()).append(" to ").append(strike.to());
    if (strike.frame() == FrameKind.MESSAGE.code()) {
      line.append(" number ").append(strike.first());
    } else {
      line.append(" group ").append(strike.group()).append(" term ").append(strike.term());
      line.append(" first ").append(strike.first());
    }
    if (strike.occurrence() != 1) {
      line.append(" occurrence ").append(strike.occurrence());
    }
    if (strike.kind() == FaultKind.BIT_FLIP) {
      line.append(" bit ").append(strike.amount());
    } else if (strike.kind() != FaultKind.DROP) {
      line.append(" by ").append(ValueFormats.DURATION.write(strike.amount()));
    }
    return line.append('\n').toString();
  }
}
