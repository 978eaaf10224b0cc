package io.apexkv.server.access;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.UserTable;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** What all connections of a node need to find out who their clients are. For any thread. */
public final class Logins {

  /** How a client came in, or did not. */
  public enum Way {
    ANONYMOUS,
    USER,
    REFUSED
  }

  final Passwords passwords = new Passwords();
  final Audit audit;
  private final Map<Way, LongAdder> counts = new EnumMap<>(Way.class);
  private volatile KnownUsers known;

  /** Those of a node whose kernel has not told anything yet. */
  public Logins(Audit audit) {
    this.audit = audit;
    known = KnownUsers.of(UserTable.OPEN, false, KeyspaceTable.NONE);
    Stream.of(Way.values()).forEach(way -> counts.put(way, new LongAdder()));
  }

  /** Takes what the kernel has after a flush; returns whether that is news. */
  @SuppressWarnings("ReferenceEquality") // neither table ever changes
  public boolean follow(@Nullable UserTable table, boolean isSure, KeyspaceTable keyspaces) {
    KnownUsers last = known;
    boolean isNews = table != last.table() || isSure != last.isSure();
    if (isNews) {
      known = KnownUsers.of(table, isSure, keyspaces);
    } else if (keyspaces != last.keyspaces()) {
      known = new KnownUsers(table, isSure, keyspaces, last.owners());
    }
    return isNews;
  }

  public KnownUsers known() {
    return known;
  }

  /** How often clients came in this way since the node's start. */
  public long count(Way way) {
    return counter(way).sum();
  }

  LongAdder counter(Way way) {
    return Objects.requireNonNull(counts.get(way));
  }
}
