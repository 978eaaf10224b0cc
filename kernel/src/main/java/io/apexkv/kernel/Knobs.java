package io.apexkv.kernel;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * An immutable value for each {@link Knob}. The kernel tests its limits through this class, so a
 * listener learns which limits a run has reached.
 */
public final class Knobs {

  /** The production values. */
  public static final Knobs DEFAULT = new Knobs(defaultValues(), _ -> {});

  private final int[] values;
  private final Consumer<Knob> listener;

  private Knobs(int[] values, Consumer<Knob> listener) {
    this.values = values;
    this.listener = listener;
  }

  private static int[] defaultValues() {
    int[] values = new int[Knob.values().length];
    for (Knob knob : Knob.values()) {
      values[knob.ordinal()] = knob.defaultValue();
    }
    return values;
  }

  /**
   * Returns a copy with one value changed.
   *
   * @throws IllegalArgumentException if the value is below the minimum or above the default
   */
  public Knobs with(Knob knob, int value) {
    if (value < knob.minValue() || value > knob.defaultValue()) {
      throw new IllegalArgumentException(
          knob.name()
              + " is "
              + knob.minValue()
              + " to "
              + knob.defaultValue()
              + ", but got "
              + value);
    }
    int[] changed = Arrays.copyOf(values, values.length);
    changed[knob.ordinal()] = value;
    return new Knobs(changed, listener);
  }

  /** Returns a copy that calls a listener whenever a limit is reached. */
  public Knobs onReached(Consumer<Knob> newListener) {
    return new Knobs(values, newListener);
  }

  public int get(Knob knob) {
    return values[knob.ordinal()];
  }

  /** Whether {@code used} is below the limit. If not, the limit is reported as reached. */
  public boolean allows(Knob knob, long used) {
    return hasLeft(knob, get(knob) - used);
  }

  /** Like {@link #allows}, for a budget that counts down from the knob's value. */
  public boolean hasLeft(Knob knob, long left) {
    if (left > 0) {
      return true;
    }
    reached(knob);
    return false;
  }

  /** Reports that a limit has cut some work short. */
  public void reached(Knob knob) {
    listener.accept(knob);
  }
}
