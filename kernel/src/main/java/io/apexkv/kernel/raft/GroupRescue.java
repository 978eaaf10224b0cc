package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Configuration.Row;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.LastCampaign;
import java.util.List;

/** What an operator needs of a replica when things go wrong: its story, and a last resort. */
public final class GroupRescue {

  private final Group group;
  private final Standing standing;
  private final DiskRoom disk;

  GroupRescue(Group group, Standing standing, DiskRoom disk) {
    this.group = group;
    this.standing = standing;
    this.disk = disk;
  }

  public GroupReport report(long nowNanos, int salvageFlags) {
    GroupView view = group.view();
    int troubles =
        (view.isLoading() ? GroupReport.LOADING : 0)
            | (view.isInDoubt() ? GroupReport.IN_DOUBT : 0)
            | (standing.doubt().abstains() || view.firstHole() != 0 ? GroupReport.DAMAGED : 0)
            | (group.stateLoss().isStuck() ? GroupReport.STATE_LOST | salvageFlags : 0)
            | (disk.level() != RoomLevel.ENOUGH ? GroupReport.DISK_FULL : 0)
            | (disk.hangs() ? GroupReport.DISK_HANGS : 0);
    LastCampaign last = standing.lastCampaign();
    long agoNanos = last.term() == 0 ? 0 : nowNanos - last.beganNanos();
    long wholeTo = Math.min(view.lastIndex(), group.log().holes().intactTo());
    return new GroupReport(
        view.replica(),
        group.leaderNode(),
        view.term(),
        view.votedFor(),
        wholeTo,
        view.termAt(wholeTo),
        view.commitIndex(),
        troubles,
        new LastCampaign(last.term(), last.cause(), last.formerLeader(), agoNanos),
        view.configuration());
  }

  /**
   * Appends a configuration in which this replica is the only voter. It then elects itself, and
   * commits its whole log. This breaks Raft's rules on purpose: entries that only the lost replicas
   * had are gone, and those replicas must never be heard again.
   *
   * <p>The survivors still agree with each other if this one's log is the most up to date of all. A
   * log with {@code RaftLogHoles} ends before the first one, also in the {@link #report}. The
   * versions of a partition first skip all that the lost entries may have given.
   *
   * @param term above that of every survivor, so that none has another entry of it
   * @param sureVersion up to which this log is known to be committed
   * @param salvage the entries that must come first if the state is lost; else empty
   * @return null, or why it is refused
   */
  public @Nullable String refound(
      long nowNanos, long wallMillis, long term, long sureVersion, List<Proposal> salvage) {
    GroupView view = group.view();
    if (view.replica() == Replicas.NONE) {
      return "this server has no replica of group " + view.group();
    }
    if (view.isStateLost() && salvage.isEmpty()) {
      return "this server has lost its state of group " + view.group() + "; repeat the command";
    }
    if (standing.attendsLeader(nowNanos)) {
      return "group " + view.group() + " has a leader";
    }
    if (term <= view.term() || term - view.term() > RaftMessages.MOST_TERMS_AHEAD) {
      return "the term must be a little above " + view.term() + ", but is " + term;
    }
    standing.enterTerm(nowNanos, term);
    group.visitAgain();
    Proposal alone =
        Proposal.of(List.of(Row.voter(group.replicas().self().node(), view.replica())));
    RaftLog log = group.log();
    if (view.firstHole() != 0) {
      log.truncateFrom(view.firstHole());
    }
    Proposal jump = Proposal.jump(wallMillis, log.owesJump() ? Long.MAX_VALUE : sureVersion);
    boolean jumps = view.group() != ClusterMap.GROUP;
    int flags = jumps ? EntryCodec.DROPS_IMPORTS : 0;
    boolean fits = true;
    for (Proposal each : salvage) {
      fits = fits && log.append(term, log.lastLogTimeMillis(), each);
    }
    fits =
        fits
            && (!(jumps || log.owesJump())
                || log.append(term, log.lastLogTimeMillis(), jump, flags))
            && log.append(term, log.lastLogTimeMillis(), alone);
    if (fits) {
      standing.doubt().acceptLoss();
    }
    return fits ? null : "this server has no memory for a log entry now";
  }
}
