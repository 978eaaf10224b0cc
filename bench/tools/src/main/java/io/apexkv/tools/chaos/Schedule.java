package io.apexkv.tools.chaos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Which fault happens when, drawn from a seed. Every schedule has at least one and a half times the
 * faults that {@link ChaosMinimum} require.
 *
 * <p>A fault every 1.8 seconds, in blocks of five: three kills of the leader, one pause of it, and
 * one fault of the other kinds, in an order that the seed decides. In runs of a minute or more, one
 * node is away for long from time to time.
 */
final class Schedule {

  /** From the beginning of one fault to that of the next. */
  static final long SLOT_MILLIS = 1_800;

  /** Before the first fault, and left after the last one. */
  static final long MARGIN_MILLIS = 500;

  /** In this time a log of {@link ChaosPlan#NODE_OPTIONS} forgets what it held. */
  static final long ABSENCE_MILLIS = 11_000;

  private static final int LEAST_SECONDS_WITH_ABSENCE = 60;

  private static final List<ChaosFault> OTHERS =
      List.of(
          ChaosFault.KILL_ALL,
          ChaosFault.KILL_TWO_LEADERS,
          ChaosFault.KILL_FOLLOWER,
          ChaosFault.PAUSE_FOLLOWER);

  private Schedule() {}

  /** The faults of a run of so many seconds, in the order of time. */
  static List<PlannedFault> of(long seed, int seconds) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<ChaosFault> others = new ArrayList<>();
    List<ChaosFault> block = new ArrayList<>();
    List<PlannedFault> faults = new ArrayList<>();
    long endMillis = 1_000L * seconds - MARGIN_MILLIS;
    for (long at = MARGIN_MILLIS; at + SLOT_MILLIS <= endMillis; at += SLOT_MILLIS) {
      if (block.isEmpty()) {
        if (others.isEmpty()) {
          others.addAll(shuffled(OTHERS, random));
          if (seconds >= LEAST_SECONDS_WITH_ABSENCE) {
            others.add(ChaosFault.ABSENCE);
          }
        }
        block.addAll(shuffled(blockWith(others.removeLast()), random));
      }
      ChaosFault kind = block.removeLast();
      faults.add(new PlannedFault(kind, at, holdMillis(kind, random)));
      at += kind == ChaosFault.ABSENCE ? ABSENCE_MILLIS : 0;
    }
    return faults;
  }

  private static List<ChaosFault> blockWith(ChaosFault other) {
    return List.of(
        ChaosFault.KILL_LEADER,
        ChaosFault.KILL_LEADER,
        ChaosFault.KILL_LEADER,
        ChaosFault.PAUSE_LEADER,
        other);
  }

  private static List<ChaosFault> shuffled(List<ChaosFault> kinds, RandomGenerator random) {
    List<ChaosFault> copy = new ArrayList<>(kinds);
    Collections.shuffle(copy, java.util.Random.from(random));
    return copy;
  }

  /** A pause has to outlast the time in which the others elect; the dead may come back at once. */
  private static long holdMillis(ChaosFault kind, RandomGenerator random) {
    if (kind == ChaosFault.ABSENCE) {
      return ABSENCE_MILLIS;
    }
    return kind.isPause()
        ? random.nextLong(ChaosMinimum.LEAST_PAUSE_MILLIS, 3 * ChaosMinimum.LEAST_PAUSE_MILLIS)
        : random.nextLong(0, 500);
  }
}
