package io.apexkv.junit;

import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.QuorumAccess;
import io.apexkv.client.core.QuorumStamp;
import io.apexkv.client.core.Stamped;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.sim.world.Violation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Records what clients see of strict quorum keyspaces, and checks the guarantees of {@code
 * docs/guides/keyspaces.md}: a read returns only what somebody wrote, and nothing older than a
 * write that was acknowledged before it began. If {@code 2 R > N}, it also returns nothing older
 * than a value that was read before.
 */
final class QuorumChronicle {

  /** A PUT or a DEL. Without an outcome, it may take effect with any timestamp. */
  private static final class Write {
    final @Nullable String value;
    @Nullable QuorumStamp stamp;
    boolean hasFailed;

    Write(@Nullable String value) {
      this.value = value;
    }
  }

  private static final class Key {
    final List<Write> writes = new ArrayList<>();

    /** The oldest timestamp that a read may return if it begins now; null for any. */
    @Nullable QuorumStamp minStamp;

    void raiseTo(QuorumStamp stamp) {
      minStamp = minStamp == null || minStamp.compareTo(stamp) < 0 ? stamp : minStamp;
    }
  }

  /**
   * @param writes how many writes of its key were sent before it ended
   */
  private record Read(
      QuorumAccess access,
      Key key,
      int writes,
      @Nullable QuorumStamp minStamp,
      @Nullable String value,
      QuorumStamp stamp) {}

  private final Set<String> withMonotonicReads = new HashSet<>();
  private final Map<List<String>, Key> keys = new HashMap<>();
  private final List<Read> reads = new ArrayList<>();

  void created(KeyspaceSettings settings) {
    if (2 * settings.read() > settings.copies()) {
      withMonotonicReads.add(settings.name());
    }
  }

  /** Records a request; the returned completion records its outcome. */
  Completion noted(QuorumAccess access, Completion completion) {
    Key key = keys.computeIfAbsent(List.of(access.keyspace(), access.key()), _ -> new Key());
    Completion record = access.isWrite() ? write(access, key) : read(access, key);
    return outcome -> {
      record.completed(outcome);
      completion.completed(outcome);
    };
  }

  private static Completion write(QuorumAccess access, Key key) {
    Write write = new Write(access.value());
    key.writes.add(write);
    return outcome -> {
      write.hasFailed = outcome instanceof Outcome.Failed;
      if (outcome instanceof Stamped answer) {
        write.stamp = answer.stamp();
        key.raiseTo(answer.stamp());
      }
    };
  }

  private Completion read(QuorumAccess access, Key key) {
    QuorumStamp minStamp = key.minStamp;
    return outcome -> {
      if (outcome instanceof Stamped answer) {
        String value =
            answer.value().map(each -> new String(each, StandardCharsets.ISO_8859_1)).orElse(null);
        reads.add(new Read(access, key, key.writes.size(), minStamp, value, answer.stamp()));
        if (value != null && withMonotonicReads.contains(access.keyspace())) {
          key.raiseTo(answer.stamp());
        }
      }
    };
  }

  /** Throws a {@link Violation} for the first read that breaks a guarantee. */
  void verify() {
    for (Read read : reads) {
      if (read.value == null) {
        // The tombstone may be collected already, so the read's own timestamp proves nothing.
        if (read.minStamp != null && !mayBeDeleted(read)) {
          throw violation("newest", read, "misses the write with " + read.minStamp);
        }
      } else if (!wasWritten(read)) {
        throw violation("written", read, "returns what nobody wrote with " + read.stamp);
      } else if (isOutdated(read.stamp, read)) {
        throw violation("newest", read, "returns " + read.stamp + " after " + read.minStamp);
      }
    }
  }

  private static boolean mayBeDeleted(Read read) {
    return read.key.writes.subList(0, read.writes).reversed().stream()
        .filter(write -> write.value == null && !write.hasFailed)
        .anyMatch(write -> write.stamp == null || !isOutdated(write.stamp, read));
  }

  private static boolean wasWritten(Read read) {
    return read.key.writes.subList(0, read.writes).reversed().stream()
        .filter(write -> Objects.equals(write.value, read.value) && !write.hasFailed)
        .anyMatch(write -> write.stamp == null || write.stamp.equals(read.stamp));
  }

  private static boolean isOutdated(QuorumStamp stamp, Read read) {
    return read.minStamp != null && stamp.compareTo(read.minStamp) < 0;
  }

  private static Violation violation(String check, Read read, String what) {
    QuorumAccess access = read.access;
    return new Violation(
        check, "in '" + access.keyspace() + "', a read of " + access.key() + " " + what);
  }
}
