package io.apexkv.sim.oracle;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.world.ReplicaView;
import io.apexkv.sim.world.SimNode;
import io.apexkv.sim.world.Subject;
import java.util.ArrayList;
import java.util.List;

/**
 * State Machine Safety (Raft, figure 3): if a server has applied a log entry at a given index, no
 * other server will ever apply a different entry for the same index. This check looks earlier, when
 * a node knows an entry to be committed.
 */
public final class CanonicalHistory extends Oracle {

  private final LogChain[] histories;

  /** By group and index: the term in which the entry was committed. */
  private final List<List<Long>> commitTerms = new ArrayList<>();

  /** Nothing was committed. */
  public CanonicalHistory(int groups) {
    super("canonical-history");
    histories = new LogChain[groups + 1];
    for (int group = 0; group <= groups; group++) {
      histories[group] = new LogChain();
      commitTerms.add(new ArrayList<>(List.of(0L)));
    }
  }

  /** What was committed in a group, by the first node that did so. */
  public LogChain of(int group) {
    return histories[group];
  }

  /** The term in which an entry was seen committed first; 0 if it was not yet. */
  long commitTerm(int group, long index) {
    List<Long> terms = commitTerms.get(group);
    return index < terms.size() ? terms.get((int) index) : 0;
  }

  /**
   * A node, which is in a term, holds everything up to an index of its log to be committed; true if
   * that is news.
   */
  public boolean commits(int node, int group, LogChain log, long commit, long term) {
    LogChain history = histories[group];
    if (commit > log.last()) {
      throw violation(
          "node "
              + node
              + " in group "
              + group
              + " commits "
              + commit
              + ", its log ends at "
              + log.last());
    }
    long common = Math.min(commit, history.last());
    if (!log.agrees(history, common)) {
      throw violation(
          "node "
              + node
              + " in group "
              + group
              + " commits entry "
              + log.firstDifference(history)
              + " (term "
              + log.term(log.firstDifference(history))
              + "), where another entry is committed (term "
              + history.term(log.firstDifference(history))
              + ")");
    }
    boolean news = commit > history.last();
    while (history.last() < commit) {
      history.appendFrom(log);
      commitTerms.get(group).add(term);
    }
    return news;
  }

  /** A follower may acknowledge only its leader's entries, because the leader counts them. */
  void acknowledges(SimNode follower, SimNode leader, int group, long term, long index) {
    ReplicaView own = inTerm(follower, group, term);
    ReplicaView led = inTerm(leader, group, term);
    if (own == null || led == null || !led.leads() || index == 0 || index > own.lastIndex()) {
      return;
    }
    if (index > led.lastIndex()
        || (Math.min(own.termAt(index), led.termAt(index)) > 0
            && own.termAt(index) != led.termAt(index))) {
      throw violation(
          "node "
              + follower.id()
              + " in group "
              + group
              + " acknowledges an entry "
              + index
              + " that its leader lacks");
    }
  }

  private static @Nullable ReplicaView inTerm(SimNode node, int group, long term) {
    Subject subject = node.subject();
    if (subject == null || subject.bootId() == 0 || node.isOutdated()) {
      return null;
    }
    ReplicaView view = subject.replica(group);
    return view.term() == term ? view : null;
  }

  /** The entries at and above an index exist nowhere any more. */
  void lose(int group, long from) {
    histories[group].truncate(from);
    List<Long> terms = commitTerms.get(group);
    while (terms.size() > from) {
      terms.removeLast();
    }
  }
}
