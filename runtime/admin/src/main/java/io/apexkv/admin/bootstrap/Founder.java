package io.apexkv.admin.bootstrap;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.base.Nullable;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A node that waits to found a cluster. It saves and tells this as one line.
 *
 * @param plan the ids of all founders, the number of groups, and the digest of a snapshot that the
 *     cluster will restore; all must have the same
 * @param token random, and different for each empty directory
 * @param agreed the cluster's id; null until the node has had the tokens of all founders
 * @param isMissed whether a server connected to this node before it had agreed. That server is of
 *     an older cluster, which knows this address
 */
record Founder(int node, String plan, UUID token, @Nullable ClusterId agreed, boolean isMissed) {

  private static final Pattern LINE =
      Pattern.compile(
          "ApexKV node (\\d{1,5}) waits for its cluster: (founders=[\\d,]+ groups=\\d+"
              + "(?: snapshot=\\S+)?) token=(\\S+) cluster=(\\w+)( missed)?");

  private static final String SNAPSHOT = " snapshot=";

  /** With a new token. */
  static Founder fresh(int node, List<Member> founders, int groups) {
    String ids = founders.stream().map(one -> "" + one.node()).collect(Collectors.joining(","));
    return new Founder(
        node, "founders=" + ids + " groups=" + groups, UUID.randomUUID(), null, false);
  }

  /** Empty if the text has no such line. */
  static Optional<Founder> parse(String text) {
    Matcher line = LINE.matcher(text);
    if (!line.find()) {
      return Optional.empty();
    }
    try {
      ClusterId agreed = line.group(4).equals("none") ? null : ClusterId.parse(line.group(4));
      return Optional.of(
          new Founder(
              Integer.parseInt(line.group(1)),
              line.group(2),
              UUID.fromString(line.group(3)),
              agreed,
              line.group(5) != null));
    } catch (IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  /** The id of the cluster that exactly these directories found, in any order. */
  static ClusterId clusterOf(List<Founder> founders) {
    String all =
        founders.stream()
            .sorted(Comparator.comparingInt(Founder::node))
            .map(one -> one.node() + " " + one.plan() + " " + one.token())
            .collect(Collectors.joining("\n"));
    UUID hash = UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.US_ASCII));
    return new ClusterId(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
  }

  /** Adds a snapshot to the plan, unless its digest is empty. */
  Founder restoring(String digest) {
    return digest.isEmpty()
        ? this
        : new Founder(node, plan + SNAPSHOT + digest, token, agreed, isMissed);
  }

  /** The digest of the snapshot in the plan; empty if the cluster starts empty. */
  String snapshot() {
    int at = plan.indexOf(SNAPSHOT);
    return at < 0 ? "" : plan.substring(at + SNAPSHOT.length());
  }

  Founder agreeing(ClusterId cluster) {
    return new Founder(node, plan, token, cluster, isMissed);
  }

  Founder missed() {
    return new Founder(node, plan, token, agreed, true);
  }

  String line() {
    return "ApexKV node %d waits for its cluster: %s token=%s cluster=%s%s"
        .formatted(node, plan, token, agreed == null ? "none" : agreed, isMissed ? " missed" : "");
  }
}
