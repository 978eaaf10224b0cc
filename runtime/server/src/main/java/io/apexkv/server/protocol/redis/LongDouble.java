package io.apexkv.server.protocol.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apexkv.kernel.base.Nullable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The arithmetic of INCRBYFLOAT. Redis on x86 computes with a mantissa of 64 bits, and prints 17
 * decimals without the zeros at their end. Clients compare these digits, so they are the same here.
 */
final class LongDouble {

  private static final int MANTISSA_BITS = 64;
  private static final int DECIMALS = 17;
  private static final int MAX_BYTES = 5 * 1024 - 1;
  private static final BigDecimal TWO = BigDecimal.TWO;
  private static final BigDecimal HALF = new BigDecimal("0.5");
  private static final BigDecimal LARGEST = new BigDecimal("1.18973149535723176505e4932");
  private static final BigDecimal SMALLEST = new BigDecimal("1.9e-4951");

  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d{1,9})?");
  private static final Pattern HEXADECIMAL =
      Pattern.compile(
          "(?i)([+-]?)0x(?=\\.?[\\da-f])([\\da-f]*+)\\.?([\\da-f]*+)(?:p([+-]?\\d{1,4}))?");
  private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

  private LongDouble() {}

  /**
   * The text of a sum.
   *
   * @param value null counts as 0
   * @throws RedisError if one is no number, or the sum is not finite
   */
  static String sum(byte @Nullable [] value, byte[] increment) {
    BigDecimal one = value == null ? BigDecimal.ZERO : parse(value);
    BigDecimal other = parse(increment);
    BigDecimal sum = one == null || other == null ? null : rounded(one.add(other));
    if (sum == null || sum.abs().compareTo(LARGEST) > 0) {
      throw RedisError.failed("increment would produce NaN or Infinity");
    }
    return sum.setScale(DECIMALS, RoundingMode.HALF_EVEN).stripTrailingZeros().toPlainString();
  }

  /** Null for infinity. */
  private static @Nullable BigDecimal parse(byte[] bytes) {
    String text = bytes.length > MAX_BYTES ? "" : new String(bytes, ISO_8859_1);
    if (INFINITY.matcher(text).matches()) {
      return null;
    }
    BigDecimal exact = DECIMAL.matcher(text).matches() ? new BigDecimal(text) : hexadecimal(text);
    if (exact.signum() == 0) {
      return BigDecimal.ZERO;
    }
    if (exact.abs().compareTo(LARGEST) > 0 || exact.abs().compareTo(SMALLEST) < 0) {
      throw invalid();
    }
    return rounded(exact);
  }

  private static BigDecimal hexadecimal(String text) {
    Matcher parts = HEXADECIMAL.matcher(text);
    if (!parts.matches()) {
      throw invalid();
    }
    BigInteger digits = new BigInteger(parts.group(1) + parts.group(2) + parts.group(3), 16);
    int exponent = parts.group(4) == null ? 0 : Integer.parseInt(parts.group(4));
    return timesPowerOfTwo(new BigDecimal(digits), exponent - 4 * parts.group(3).length());
  }

  private static RedisError invalid() {
    return RedisError.failed("value is not a valid float");
  }

  /** The nearest number with a mantissa of 64 bits. */
  private static BigDecimal rounded(BigDecimal exact) {
    if (exact.signum() == 0) {
      return BigDecimal.ZERO;
    }
    int shift = 4 * Math.max(0, exact.scale() - exact.precision() + 1); // makes it at least 1
    shift -= timesPowerOfTwo(exact.abs(), shift).toBigInteger().bitLength() - MANTISSA_BITS;
    return timesPowerOfTwo(
        timesPowerOfTwo(exact, shift).setScale(0, RoundingMode.HALF_EVEN), -shift);
  }

  private static BigDecimal timesPowerOfTwo(BigDecimal number, int exponent) {
    return number.multiply(exponent >= 0 ? TWO.pow(exponent) : HALF.pow(-exponent));
  }
}
