package io.apexkv.kernel.raft;

/**
 * The replicas that vote, and what counts as a majority of them. Any two majorities share a voter:
 * all of Raft's safety rests on it.
 *
 * <p>While a configuration is joint there are two kinds of voters, and a majority is one of each
 * kind (Raft, section 6).
 */
final class VoterSet {

  /** Something that is true of some voters. */
  interface Test {
    boolean holds(Replica voter);
  }

  /** Something that each voter has reached. */
  interface Measure {
    long of(Replica voter);
  }

  /** Those that vote from now on. */
  private final Replica[] voters;

  /** Those that voted before; none unless the configuration is joint. */
  private final Replica[] before;

  VoterSet(Replica[] voters, Replica[] before) {
    this.voters = voters.clone();
    this.before = before.clone();
  }

  /** How many vote from now on. */
  int size() {
    return voters.length;
  }

  /** The place of a replica among these, from 0; {@link #size} if it is none of them. */
  int placeOf(Replica voter) {
    int place = 0;
    while (place < voters.length && voters[place].id() != voter.id()) {
      place++;
    }
    return place;
  }

  /** Whether something holds for more than half of the voters. */
  boolean isMajority(Test test) {
    return isMajority(voters, test) && (before.length == 0 || isMajority(before, test));
  }

  /** Whether two replicas are a majority. Idle groups ask often, so it allocates no test. */
  boolean isMajority(Replica one, Replica other) {
    return isMajority(voters, one, other) && (before.length == 0 || isMajority(before, one, other));
  }

  /** Whether something holds for every voter. */
  boolean isAll(Test test) {
    return count(voters, test) == voters.length && count(before, test) == before.length;
  }

  /** The largest value that a majority has reached. */
  long reachedByMajority(Measure measure) {
    long reached = reachedByMajority(voters, measure);
    return before.length == 0 ? reached : Math.min(reached, reachedByMajority(before, measure));
  }

  private static boolean isMajority(Replica[] kind, Test test) {
    return isMajority(kind, count(kind, test));
  }

  private static boolean isMajority(Replica[] kind, Replica one, Replica other) {
    int count = 0;
    for (Replica voter : kind) {
      count += voter == one || voter == other ? 1 : 0;
    }
    return isMajority(kind, count);
  }

  private static int count(Replica[] kind, Test test) {
    int count = 0;
    for (Replica voter : kind) {
      count += test.holds(voter) ? 1 : 0;
    }
    return count;
  }

  /** Quadratic in at most nine voters, so that nothing is sorted or allocated. */
  private static long reachedByMajority(Replica[] kind, Measure measure) {
    long best = Long.MIN_VALUE;
    for (Replica candidate : kind) {
      long value = measure.of(candidate);
      if (value > best && isMajority(kind, value, measure)) {
        best = value;
      }
    }
    return best;
  }

  private static boolean isMajority(Replica[] kind, long least, Measure measure) {
    int count = 0;
    for (Replica voter : kind) {
      count += measure.of(voter) >= least ? 1 : 0;
    }
    return isMajority(kind, count);
  }

  private static boolean isMajority(Replica[] kind, int count) {
    return count > kind.length / 2;
  }
}
