package io.apexkv.sim.scenario;

import io.apexkv.sim.event.DelayShape;
import io.apexkv.sim.event.Latency;
import io.apexkv.sim.event.Luck;
import io.apexkv.sim.plan.ExtraWorkload;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Outsiders;
import io.apexkv.sim.plan.Plan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The types of values that scenarios write. */
final class ValueFormats {

  /** Times and durations, in nanoseconds: {@code 20us}, {@code 150ms}, {@code 1.5s}. */
  static final ValueFormat<Long> DURATION = new Durations();

  /** Ordinary delays: {@code 100us spread 50us}, and a tail, if there is one. */
  static final ValueFormat<Latency> LATENCY = new Latencies();

  /** Nodes as bits: {@code 1,3}; {@code none}. */
  static final ValueFormat<Integer> NODES = new Nodes();

  /** Kinds of faults: {@code crash,drop}; {@code none}. */
  static final ValueFormat<List<FaultKind>> KINDS = new Several<>(new Names<>(FaultKind.values()));

  /** Activities of clients, or {@code none}. */
  static final ValueFormat<List<ExtraWorkload>> ACTIVITIES =
      new Several<>(new Names<>(ExtraWorkload.values()));

  /** What is wrong with the nodes outside the core. */
  static final ValueFormat<Outsiders> OUTSIDERS = new Names<>(Outsiders.values());

  private ValueFormats() {}

  /** Whole numbers, both ends included. */
  static ValueFormat<Integer> number(int least, int most) {
    return narrowed(wide(least, most));
  }

  /** Whole numbers of 64 bits, both ends included. */
  static ValueFormat<Long> wide(long least, long most) {
    return wide(least, most, "a whole number from " + least + " to " + most);
  }

  static ValueFormat<Long> wide(long least, long most, String expected) {
    return new ValueFormat<>() {
      @Override
      public Long read(WordReader words) {
        String word = words.next(expected);
        try {
          long value = Long.parseLong(word);
          if (value >= least && value <= most) {
            return value;
          }
        } catch (NumberFormatException notANumber) {
          // said below, like a number out of bounds
        }
        throw words.wrong(word, expected);
      }

      @Override
      public String write(Long value) {
        return Long.toString(value);
      }
    };
  }

  /** Parts in a million. */
  static ValueFormat<Integer> perMillion() {
    return number(0, Luck.MILLION);
  }

  /** Sizes that fit an int. */
  static ValueFormat<Integer> bytes() {
    return bytes(Integer.MAX_VALUE);
  }

  /** Sizes of up to so many bytes. */
  static ValueFormat<Integer> bytes(int most) {
    return narrowed(new Sizes(most));
  }

  private static ValueFormat<Integer> narrowed(ValueFormat<Long> wide) {
    return new ValueFormat<>() {
      @Override
      public Integer read(WordReader words) {
        return wide.read(words).intValue();
      }

      @Override
      public String write(Integer value) {
        return wide.write((long) value);
      }
    };
  }

  /** Sizes of up to 4 EiB. */
  static ValueFormat<Long> wideBytes() {
    return new Sizes(1L << 62);
  }

  /** The label of a constant in scenarios: lower case, with dashes. */
  static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static final class Latencies implements ValueFormat<Latency> {
    private static final long SECOND = 1_000_000_000L;

    /** Least and spread; larger ones with all their doublings don't fit 64 bits. */
    private static final long MOST_NANOS = 10 * SECOND;

    /** With all doublings: what a slow disk or a far link multiplies. */
    private static final long MOST_IN_TAIL_NANOS = 86_400 * SECOND;

    private static final ValueFormat<Integer> DOUBLINGS = number(1, 20);
    private static final ValueFormat<DelayShape> SHAPE = new Names<>(DelayShape.values());

    @Override
    public Latency read(WordReader words) {
      long least = bounded(words, 0);
      words.must("spread");
      long spread = bounded(words, 1);
      int tail = words.take("tail") ? perMillion().read(words) : 0;
      int doublings = words.take("doublings") ? DOUBLINGS.read(words) : 1;
      DelayShape shape = words.take("shape") ? SHAPE.read(words) : DelayShape.UNIFORM;
      Latency latency = new Latency(least, spread, tail, doublings, shape);
      if (latency.mostNanos() > MOST_IN_TAIL_NANOS) {
        String most = DURATION.write(MOST_IN_TAIL_NANOS);
        throw words.wrong(write(latency), "a delay of at most " + most + ", doublings included");
      }
      return latency;
    }

    private static long bounded(WordReader words, long least) {
      String word = String.valueOf(words.peek());
      long nanos = DURATION.read(words);
      if (nanos < least || nanos > MOST_NANOS) {
        throw words.wrong(word, least + "ns to " + DURATION.write(MOST_NANOS));
      }
      return nanos;
    }

    @Override
    public String write(Latency latency) {
      String usual =
          DURATION.write(latency.leastNanos()) + " spread " + DURATION.write(latency.spreadNanos());
      String tail = latency.tailPerMillion() == 0 ? "" : " tail " + latency.tailPerMillion();
      String doublings =
          latency.tailDoublings() == 1 ? "" : " doublings " + latency.tailDoublings();
      String shape =
          latency.shape() == DelayShape.UNIFORM ? "" : " shape " + SHAPE.write(latency.shape());
      return usual + tail + doublings + shape;
    }
  }

  private static final class Nodes implements ValueFormat<Integer> {
    private static final String EXPECTED = "numbers from 1 to 16 as 1,3, or none";

    @Override
    public Integer read(WordReader words) {
      String word = words.next(EXPECTED);
      if (word.equals("none")) {
        return 0;
      }
      int bits = 0;
      for (String number : word.split(",", -1)) {
        boolean isNumber = number.matches("[0-9]{1,2}");
        int bit = isNumber ? Integer.parseInt(number) : 0;
        if (bit < 1 || bit > 16) {
          throw words.wrong(word, EXPECTED);
        }
        bits |= 1 << (bit - 1);
      }
      return bits;
    }

    @Override
    public String write(Integer bits) {
      String set = Plan.set(bits);
      return bits == 0 ? "none" : set.substring(1, set.length() - 1);
    }
  }

  private record Several<T>(ValueFormat<T> one) implements ValueFormat<List<T>> {
    @Override
    public List<T> read(WordReader words) {
      List<T> values = new ArrayList<>();
      while (!words.take("none") && words.hasNext()) {
        values.add(one.read(words));
      }
      return values;
    }

    @Override
    public String write(List<T> values) {
      return values.isEmpty() ? "none" : String.join(" ", values.stream().map(one::write).toList());
    }
  }

  /** The constants of an enum, by label. */
  record Names<E extends Enum<E>>(List<E> constants) implements ValueFormat<E> {
    Names(E[] constants) {
      this(Arrays.asList(constants));
    }

    @Override
    public E read(WordReader words) {
      String word = words.next(expected());
      for (E constant : constants) {
        if (label(constant).equals(word)) {
          return constant;
        }
      }
      throw words.wrong(word, expected());
    }

    @Override
    public String write(E value) {
      return label(value);
    }

    private String expected() {
      return "one of " + String.join(", ", constants.stream().map(this::write).toList());
    }
  }
}
