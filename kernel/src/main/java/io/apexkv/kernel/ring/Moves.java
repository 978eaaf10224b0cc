package io.apexkv.kernel.ring;

import static io.apexkv.kernel.ring.ServerSets.NONE;
import static io.apexkv.kernel.ring.ServerSets.first;
import static io.apexkv.kernel.ring.ServerSets.has;
import static io.apexkv.kernel.ring.ServerSets.only;
import static io.apexkv.kernel.ring.ServerSets.rest;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.Assignment;
import io.apexkv.kernel.map.Assignment.Reason;
import io.apexkv.kernel.ring.Survey.Settled;
import io.apexkv.kernel.wire.Configuration.Row;
import java.util.List;

/** Finds the next change of a partition's replicas, for the first goal that can be mended. */
final class Moves {

  private final Survey survey;
  private final Choice choice;

  /** Whether a move is needed that must wait for another one. Then later goals wait too. */
  private boolean isWaiting;

  private Moves(Survey survey) {
    this.survey = survey;
    this.choice = new Choice(survey);
  }

  /** The partition's new assignment, or null if no move shall begin now. */
  static @Nullable Assignment next(Survey survey) {
    Moves moves = new Moves(survey);
    survey.unsettled.forEach(moves::callOff);
    if (moves.choice.best() == null) {
      survey.settled.forEach(moves::mendCopies);
    }
    if (moves.isIdle()) {
      survey.settled.forEach(moves::mendZones);
    }
    if (moves.isIdle()) {
      moves.mendShares();
    }
    return moves.isIdle() ? moves.mendVotes() : moves.choice.best();
  }

  private boolean isIdle() {
    return choice.best() == null && !isWaiting;
  }

  /** Takes out a newcomer that is going, because the group may wait for it for ever. */
  private void callOff(Assignment partition) {
    List<Row> reported = partition.reported().rows();
    if (!survey.hasMajority(reported)) {
      return;
    }
    long holders = survey.serversOf(partition.target());
    long free = survey.ready & ~holders & ~survey.serversOf(reported);
    for (Row row : partition.target()) {
      Row present = partition.reported().onServer(row.server());
      boolean isNewcomer = present == null || (row.votes() && present.isLearner());
      if (isNewcomer && survey.isOn(survey.going, row)) {
        int from = survey.place(row);
        if (free != 0) {
          offerMoves(partition, holders, from, free, survey.reasonToLeave(from));
        } else if (!has(survey.answering, from)) {
          choice.offer(partition, from, NONE, survey.reasonToLeave(from));
        }
      }
    }
  }

  // Goal 1: as many copies as the policy asks for, and none on a server that is going.

  private void mendCopies(Settled partition) {
    long holders = partition.holders();
    long going = preferring(holders & survey.going, ~survey.answering);
    int surplus = Long.bitCount(holders) - survey.map.policy().copies();
    long free = survey.ready & ~holders;
    if (surplus > 0) {
      // With listed voters, the surplus is the server that was removed, not one that is down.
      long removed = survey.map.policy().voters().isEmpty() ? 0 : holders & ~survey.members;
      shrink(partition, removed != 0 ? removed : going);
    } else if (going != 0 && free != 0) {
      for (long set = notBusy(going, survey.giving); set != 0; set = rest(set)) {
        int from = first(set);
        offerMoves(partition.assignment(), holders, from, free, survey.reasonToLeave(from));
      }
    } else if (surplus < 0 && free != 0) {
      offerMoves(partition.assignment(), holders, NONE, free, Reason.COPIES);
    }
  }

  private void shrink(Settled partition, long going) {
    long holders = partition.holders();
    if (going == 0 && !survey.areWell(holders)) {
      return; // the silent one may be dead, and then it must go first
    }
    long sources = going != 0 ? going : preferring(mostCrowded(holders), aboveShare(holders));
    for (long set = notBusy(sources, survey.giving); set != 0; set = rest(set)) {
      Reason reason = going != 0 ? survey.reasonToLeave(first(set)) : Reason.COPIES;
      choice.offer(partition.assignment(), first(set), NONE, reason);
    }
  }

  // Goal 2: no zone has two replicas of a partition more than another that could take one.

  private void mendZones(Settled partition) {
    long holders = partition.holders();
    if (!survey.areWell(holders)) {
      return;
    }
    long sources = 0;
    for (long set = holders; set != 0; set = rest(set)) {
      int from = first(set);
      sources |= takers(holders, from, survey.crowd(holders, from) - 1) != 0 ? only(from) : 0;
    }
    sources = preferring(sources, mostCrowded(holders));
    sources = preferring(sources, aboveShare(sources));
    for (long set = notBusy(sources, survey.giving); set != 0; set = rest(set)) {
      offerMoves(
          partition.assignment(), holders, first(set), survey.ready & ~holders, Reason.ZONES);
    }
  }

  // Goal 3: each server is within one replica of its share.

  private void mendShares() {
    Balance balance = balance(survey.shares);
    // A server without replicas has no share while it restarts. That is no reason to move.
    if (balance.isEven()
        || balance(new Shares(survey.map, ~survey.going & survey.members)).isEven()) {
      return;
    }
    for (Settled partition : survey.settled) {
      for (long set = partition.holders() & ~survey.giving; set != 0; set = rest(set)) {
        balance.allow(first(set), takersForShare(partition, first(set)) & ~survey.receiving);
      }
    }
    Balance.Step step = survey.isMoving ? balance.direct() : balance.any();
    if (step == null) {
      return;
    }
    for (Settled partition : survey.settled) {
      if (has(partition.holders(), step.from())
          && has(takersForShare(partition, step.from()), step.to())) {
        choice.offer(partition.assignment(), step.from(), step.to(), Reason.SHARE);
      }
    }
  }

  private Balance balance(Shares shares) {
    long[] excess = new long[survey.replicas.length];
    for (int place = 0; place < excess.length; place++) {
      excess[place] = survey.replicas[place] * Shares.ONE - shares.at(place);
    }
    return new Balance(excess, Shares.ONE);
  }

  private long takersForShare(Settled partition, int from) {
    long holders = partition.holders();
    return survey.areWell(holders) ? takers(holders, from, survey.crowd(holders, from)) : 0;
  }

  /**
   * Lets a learner vote in place of a replica that is dead or shares its zone, and follows the
   * policy's list.
   */
  private @Nullable Assignment mendVotes() {
    for (Settled partition : survey.settled) {
      List<Row> target = partition.assignment().target();
      if (target.getLast().isLearner() || !survey.map.policy().voters().isEmpty()) {
        List<Row> better = Votes.give(target, survey);
        if (!better.equals(target) && survey.hasMajority(better)) {
          int place = survey.place(better.getLast());
          Reason reason = has(survey.going, place) ? survey.reasonToLeave(place) : Reason.ZONES;
          return partition.assignment().withTarget(better, reason);
        }
      }
    }
    return null;
  }

  // Choosing servers.

  /** Offers moves to those of some free servers that are best for the zones, and have room. */
  private void offerMoves(Assignment partition, long holders, int from, long free, Reason reason) {
    long staying = holders & ~only(from) & ~survey.going;
    long targets = 0;
    for (int crowd = 0; targets == 0; crowd++) {
      targets = withCrowdUpTo(free, staying, crowd);
    }
    targets = preferring(targets, belowShare(targets));
    for (long set = notBusy(targets, survey.receiving); set != 0; set = rest(set)) {
      choice.offer(partition, from, first(set), reason);
    }
  }

  /** The servers that can take a replica, and would share a zone with at most so many others. */
  private long takers(long holders, int from, int crowd) {
    return crowd < 0 ? 0 : withCrowdUpTo(survey.ready & ~holders, holders & ~only(from), crowd);
  }

  private long withCrowdUpTo(long candidates, long staying, int crowd) {
    long found = 0;
    for (long set = candidates; set != 0; set = rest(set)) {
      found |= survey.crowd(staying, first(set)) <= crowd ? only(first(set)) : 0;
    }
    return found;
  }

  private long mostCrowded(long holders) {
    long most = holders;
    for (int crowd = 0; withCrowdUpTo(holders, holders, crowd) != holders; crowd++) {
      most = holders & ~withCrowdUpTo(holders, holders, crowd);
    }
    return most;
  }

  private long aboveShare(long candidates) {
    return withSignOfExcess(candidates, 1);
  }

  private long belowShare(long candidates) {
    return withSignOfExcess(candidates, -1);
  }

  private long withSignOfExcess(long candidates, int sign) {
    long found = 0;
    for (long set = candidates; set != 0; set = rest(set)) {
      found |= Long.signum(survey.excess(first(set))) == sign ? only(first(set)) : 0;
    }
    return found;
  }

  private long notBusy(long wanted, long busy) {
    isWaiting |= (wanted & busy) != 0;
    return wanted & ~busy;
  }

  /** Those of a set that are preferred, or all if none is. */
  private static long preferring(long set, long preferred) {
    return (set & preferred) != 0 ? set & preferred : set;
  }
}
