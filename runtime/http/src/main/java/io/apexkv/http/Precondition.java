package io.apexkv.http;

import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.base.Nullable;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What If-Match and If-None-Match ask of a key (RFC 9110, section 13). A key has no date of
 * modification, so the conditions on dates are ignored, as the RFC demands.
 *
 * @param match null if the request has no If-Match
 * @param noneMatch null if it has no If-None-Match
 */
record Precondition(@Nullable Tags match, @Nullable Tags noneMatch) {

  /** In the place of a version: the key does not exist. */
  static final long ABSENT = 0;

  /** In the place of a version: the key exists, but has no ETag. */
  static final long UNTAGGED = -1;

  /** One element of a list, which may be empty, with its comma. */
  private static final Pattern ELEMENT =
      Pattern.compile("\\G[ \\t]*+(?:(W/)?\"([^\"]*+)\")?[ \\t]*+(?:,|\\z)");

  private static final Pattern VERSION = Pattern.compile("[1-9][0-9]{0,17}");

  /**
   * The value of one header.
   *
   * @param isAny whether it is {@code *}
   * @param versions its tags, without those that no key can have
   */
  record Tags(boolean isAny, Set<Long> versions) {
    boolean has(long version) {
      return isAny ? version != ABSENT : versions.contains(version);
    }
  }

  /** Refuses what it does not understand: to ignore a condition could destroy a value. */
  static Precondition of(HttpCall call) throws HttpRefusal {
    return new Precondition(tags(call, "If-Match", false), tags(call, "If-None-Match", true));
  }

  /**
   * @param weakOnesCount a proxy that compresses makes a tag weak
   */
  private static @Nullable Tags tags(HttpCall call, String header, boolean weakOnesCount)
      throws HttpRefusal {
    String list = call.header(header);
    if (list == null) {
      return null;
    }
    if (list.equals("*")) {
      return new Tags(true, Set.of());
    }
    Set<Long> versions = new HashSet<>();
    Matcher element = ELEMENT.matcher(list);
    for (int at = 0; at < list.length(); at = element.end()) {
      if (!element.find()) {
        return invalid(call, header, list);
      }
      String tag = element.group(2);
      boolean counts = weakOnesCount || element.group(1) == null;
      if (tag != null && counts && VERSION.matcher(tag).matches()) {
        versions.add(Long.parseLong(tag));
      }
    }
    return new Tags(false, versions);
  }

  /** For a read, what is no list of tags matches nothing. */
  private static Tags invalid(HttpCall call, String header, String list) throws HttpRefusal {
    if (call.isRead()) {
      return new Tags(false, Set.of());
    }
    throw new HttpRefusal(
        400,
        "UNSUPPORTED",
        "%s is '%s', expected * or tags in double quotes. Send the ETag of a GET, with its quotes."
            .formatted(header, list));
  }

  boolean passesIfMatch(long version) {
    return match == null || match.has(version);
  }

  boolean passesIfNoneMatch(long version) {
    return noneMatch == null || !noneMatch.has(version);
  }

  /** A new transaction that compares the same; null if none can. */
  @Nullable
  Transaction asComparison(byte[] key) {
    if (noneMatch != null && (noneMatch.isAny() || !noneMatch.versions().isEmpty())) {
      return match == null && noneMatch.isAny() ? new Transaction().ifAbsent(key) : null;
    }
    if (match == null) {
      return new Transaction();
    }
    if (match.isAny()) {
      return new Transaction().ifPresent(key);
    }
    return match.versions().size() == 1
        ? new Transaction().ifVersion(key, match.versions().iterator().next())
        : null;
  }
}
