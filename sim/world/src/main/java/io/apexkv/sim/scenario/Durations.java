package io.apexkv.sim.scenario;

import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Nanoseconds, written in the largest unit that they reach: {@code 20us}, {@code 1.5s}. */
final class Durations implements ValueFormat<Long> {

  private static final String EXPECTED = "a duration as 20us, 150ms or 1.5s";
  private static final Pattern FORM = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]+)?)([a-z]+)");
  private static final long SECOND = 1_000_000_000L;

  /** Sums of many still fit 64 bits. */
  private static final long MOST = 86_400 * SECOND;

  /** The smallest first; each is a thousand of the one before. */
  private static final List<String> UNITS = List.of("ns", "us", "ms", "s");

  @Override
  public Long read(WordReader words) {
    String word = words.next(EXPECTED);
    Matcher parts = FORM.matcher(word);
    int decimals = parts.matches() ? 3 * UNITS.indexOf(parts.group(2)) : -1;
    if (decimals < 0 || new BigDecimal(parts.group(1)).scale() > decimals) {
      throw words.wrong(word, EXPECTED);
    }
    long nanos = new BigDecimal(parts.group(1)).movePointRight(decimals).longValue();
    if (nanos > MOST) {
      throw words.wrong(word, "at most " + write(MOST));
    }
    return nanos;
  }

  @Override
  public String write(Long nanos) {
    int unit =
        nanos == 0 || nanos >= SECOND ? 3 : (Long.toString(Math.max(0, nanos)).length() - 1) / 3;
    return BigDecimal.valueOf(nanos, 3 * unit).stripTrailingZeros().toPlainString()
        + UNITS.get(unit);
  }
}
