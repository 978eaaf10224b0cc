package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import java.util.Collections;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * How far a watch is in each of its groups. You can save its text, and go on from there in another
 * process. {@code 1:57,2:13+2} means: in group 1 all up to version 57; in group 2 all up to version
 * 13, and the first two changes of version 14. A suffix such as {@code @9f3c2a1b} names the
 * cluster, because another one gives the same versions.
 *
 * @param places by group
 * @param cluster a digest of the cluster's id and incarnation; 0 if any cluster will do
 */
public record WatchPosition(SortedMap<Long, Place> places, int cluster) {
  /**
   * How far a watch is in one group.
   *
   * @param version all changes up to this one were seen; 0 or more
   * @param seen so many changes of the next version were seen too; 0 or more
   */
  public record Place(long version, int seen) {
    public Place {
      if (version < 0 || seen < 0) {
        throw new IllegalArgumentException("a place has no negative numbers");
      }
    }

    /** The place behind the next change, which has this version. */
    Place behind(long changed) {
      return new Place(changed - 1, changed - 1 == version ? seen + 1 : 1);
    }
  }

  public WatchPosition {
    places = Collections.unmodifiableSortedMap(new TreeMap<>(places));
  }

  /**
   * Reads what {@link #toString} wrote.
   *
   * @throws IllegalArgumentException if the text is no position
   */
  public static WatchPosition parse(String text) {
    SortedMap<Long, Place> places = new TreeMap<>();
    boolean namesCluster = text.matches(".*@\\p{XDigit}{8}");
    int end = namesCluster ? text.lastIndexOf('@') : text.length();
    for (String part : text.substring(0, end).split(",", -1)) {
      if (!part.matches("\\d{1,18}:\\d{1,18}(\\+\\d{1,9})?")) {
        throw new IllegalArgumentException(
            "a position has a version for each group, such as 1:57,2:13, but got '" + text + "'");
      }
      String[] numbers = part.split("[:+]", -1);
      int seen = numbers.length > 2 ? Integer.parseInt(numbers[2]) : 0;
      places.put(Long.parseLong(numbers[0]), new Place(Long.parseLong(numbers[1]), seen));
    }
    return new WatchPosition(
        places, namesCluster ? HexFormat.fromHexDigits(text.substring(end + 1)) : 0);
  }

  @Nullable
  Place place(long group) {
    return places.get(group);
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(",");
    places.forEach(
        (group, place) ->
            text.add(group + ":" + place.version + (place.seen == 0 ? "" : "+" + place.seen)));
    return text + (cluster == 0 ? "" : "@" + HexFormat.of().toHexDigits(cluster));
  }
}
