package io.apexkv.console.command;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a size, such as {@code 512m}, {@code 2Gi}, {@code 2gb} or {@code 1.5 GiB}. As in Docker,
 * all units are powers of 1024.
 */
public final class ByteSize implements ITypeConverter<Long> {
  private static final Pattern SIZE =
      Pattern.compile("\\+?(?:(\\d+) ?b?|(\\d*\\.?\\d+) ?([kmgt])i?b?)");

  @Override
  public Long convert(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (size.matches()) {
      String unit = size.group(3);
      BigDecimal number = new BigDecimal(size.group(unit == null ? 1 : 2));
      int shift = unit == null ? 0 : 10 * ("kmgt".indexOf(unit) + 1);
      BigDecimal bytes = number.multiply(BigDecimal.valueOf(1L << shift));
      if (bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0) {
        return bytes.longValue();
      }
    }
    throw new TypeConversionException(
        "'"
            + text
            + "' is not a size: expected a number of bytes, or a number with a unit, like 512m, 2Gi"
            + " or 1.5GB");
  }
}
