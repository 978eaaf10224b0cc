package io.apexkv.http;

import java.util.regex.Pattern;

/** What If-Match or If-None-Match asks of a key. */
sealed interface Precondition {

  Pattern ETAG = Pattern.compile("\"[1-9][0-9]{0,17}\"");

  record Always() implements Precondition {}

  record IfAbsent() implements Precondition {}

  record IfPresent() implements Precondition {}

  record IfVersion(long version) implements Precondition {}

  record UnlessVersion(long version) implements Precondition {}

  /** Refuses what it does not understand: to ignore a condition could destroy a value. */
  static Precondition of(HttpCall call) throws HttpRefusal {
    String match = call.header("If-Match");
    String noneMatch = call.header("If-None-Match");
    if (match != null && noneMatch != null) {
      throw new HttpRefusal(
          400, "UNSUPPORTED", "The request has both If-Match and If-None-Match. Send only one.");
    }
    if (call.header("If-Unmodified-Since") != null) {
      throw new HttpRefusal(
          400, "UNSUPPORTED", "Keys have no time for If-Unmodified-Since. Use If-Match.");
    }
    if (match != null) {
      return match.equals("*") ? new IfPresent() : new IfVersion(parse("If-Match", match));
    }
    if (noneMatch == null) {
      return new Always();
    }
    // A proxy that compresses makes a tag weak. That does not count here (RFC 9110, 13.1.2).
    return noneMatch.equals("*")
        ? new IfAbsent()
        : new UnlessVersion(parse("If-None-Match", noneMatch.replaceFirst("^W/", "")));
  }

  private static long parse(String header, String value) throws HttpRefusal {
    if (!ETAG.matcher(value).matches()) {
      throw new HttpRefusal(
          400,
          "UNSUPPORTED",
          header
              + " is '"
              + value
              + "', expected * or one version in double quotes. Send the ETag of a GET.");
    }
    return Long.parseLong(value.substring(1, value.length() - 1));
  }
}
