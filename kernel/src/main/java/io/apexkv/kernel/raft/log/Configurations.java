package io.apexkv.kernel.raft.log;

import io.apexkv.kernel.wire.Configuration;
import java.util.ArrayList;
import java.util.List;

/**
 * The configurations in one log. A replica goes by the newest one, committed or not, and back to
 * the one before if that entry is cut off (thesis, 4.1).
 */
public final class Configurations {

  /** Ascending by index, and never empty. The first one holds where the log begins. */
  private final ArrayList<Configuration> known = new ArrayList<>(List.of(Configuration.FIRST));

  private Configuration first = Configuration.FIRST;
  private Runnable changed = () -> {};

  /**
   * Tells what holds before the first such entry.
   *
   * @param onChange called whenever {@link #newest} may be another one
   */
  public void begin(Configuration ofFounders, Runnable onChange) {
    first = ofFounders;
    known.set(0, first);
    changed = onChange;
  }

  public Configuration newest() {
    return known.get(known.size() - 1);
  }

  /** The newest one at or before an index, which is not before the log's snapshot. */
  public Configuration at(long index) {
    int place = known.size() - 1;
    while (place > 0 && known.get(place).index() > index) {
      place--;
    }
    return known.get(place);
  }

  /** The log has a new last entry, which is a configuration. */
  void appended(Configuration configuration) {
    known.add(configuration);
    changed.run();
  }

  /** At a boot, before {@link #covered}: an entry before all others is a configuration. */
  void prepended(Configuration configuration) {
    known.add(1, configuration);
    changed.run();
  }

  /** Entries at and above an index are void. */
  void truncateFrom(long index) {
    while (newest().index() >= index) {
      known.remove(known.size() - 1);
      changed.run();
    }
  }

  /** The log has the entries up to an index no more. */
  void forgetTo(long index) {
    while (known.size() > 1 && known.get(1).index() <= index) {
      known.remove(0);
    }
  }

  /** The log is empty. If it begins behind a snapshot, {@link #covered} has to follow. */
  void clear() {
    if (newest().index() > 0) {
      known.clear();
      known.add(first);
      changed.run();
    }
  }

  /** A snapshot has this configuration, whose entry may be before the beginning of the log. */
  public void covered(Configuration configuration) {
    if (at(configuration.index()).index() < configuration.index()) {
      known.set(0, configuration);
      changed.run();
    }
  }
}
