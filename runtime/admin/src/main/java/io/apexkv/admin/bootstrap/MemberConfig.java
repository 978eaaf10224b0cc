package io.apexkv.admin.bootstrap;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.StartRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What a node's configuration says about the cluster's members. The data directory supplies the
 * ids, and the configuration supplies the addresses; {@link #resolve} combines the two.
 *
 * @param node this node's id
 * @param peers all founders, ascending. For a server that joined, only the addresses that changed
 * @param source where {@code peers} come from
 * @param address this node's advertised address; empty if it is in {@code peers} or the directory
 * @param seeds addresses of members, without ids; empty if the configuration has no such list
 */
public record MemberConfig(
    int node, List<Member> peers, Source source, String address, List<String> seeds) {

  /** Either cluster may have the data that matters, so the operator must choose. */
  static final String NO_MERGE_REMEDY =
      "Instances that ran alone are separate clusters, and two clusters can't be merged. Choose"
          + " the cluster whose data you need, keep its directories, and list its founders first in"
          + " members. Stop the other instances, move their directories aside, and restart them"
          + " to join.";

  public enum Source {
    /** Options with ids, at each start. */
    OPTIONS,
    /** A file that the first start has saved. */
    FIRST_START,
    /** Positions in a list, which may change. */
    POSITIONS
  }

  /**
   * The members that a node starts with.
   *
   * @param formerAddress this node's address before the configuration was applied
   * @param mayInferAddress whether the configuration leaves a new address to the bind address
   * @param mayFollowMap whether a moving node may contact servers that the seeds do not name
   */
  record Resolved(
      int node,
      List<Member> members,
      String formerAddress,
      boolean mayInferAddress,
      boolean mayFollowMap) {}

  /** A configuration that names servers by their ids. */
  public static MemberConfig ofIds(int node, List<Member> peers) {
    return new MemberConfig(node, peers, Source.OPTIONS, "", List.of());
  }

  /** A configuration that lists the current members, including this node's {@code address}. */
  public static MemberConfig ofAddresses(String address, List<String> members) {
    List<Member> numbered =
        IntStream.range(0, members.size())
            .mapToObj(i -> new Member(i + 1, members.get(i)))
            .toList();
    return new MemberConfig(
        members.indexOf(address) + 1, numbered, Source.POSITIONS, address, members);
  }

  boolean isPositional() {
    return source == Source.POSITIONS;
  }

  /** Treats the peers as saved at the first start, and adds the current addresses. */
  public MemberConfig withAddresses(String newAddress, List<String> newSeeds) {
    return new MemberConfig(node, peers, Source.FIRST_START, newAddress, newSeeds);
  }

  /**
   * @param joinedWith the servers at this node's join; empty for a founder
   * @param voters those of the superblock; empty before the first boot
   * @param owner the id that the directory was formatted for
   * @param hasMap whether the cluster has stored a map, and so the addresses
   */
  Resolved resolve(
      List<Member> joinedWith, List<Superblock.Voter> voters, int owner, boolean hasMap)
      throws StartRefused {
    if (joinedWith.isEmpty()) {
      if (source == Source.FIRST_START && hasMap && listsMovedFounders(voters)) {
        return new Resolved(
            node, ofAddresses(address, seeds).peers, peers.get(node - 1).address(), false, false);
      }
      return isPositional() && !voters.isEmpty()
          ? readdress(owner, listedFounders(voters, owner, hasMap), voters, hasMap, false)
          : readdress(node, peers, voters, hasMap, false);
    }
    Member self = joinedWith.getLast();
    List<Member> members = isPositional() ? joinedWith : withPeers(joinedWith);
    if (source == Source.OPTIONS && !address.isEmpty() && !address.equals(self.address())) {
      requireFreeAddress(members, voters);
    }
    boolean isAsJoined =
        members.contains(self) && (address.isEmpty() || address.equals(self.address()));
    return readdress(
        isPositional() ? self.node() : node,
        members,
        voters,
        hasMap,
        isAsJoined && !isPositional());
  }

  /** Whether the seeds give each founder of an unchanged cluster a new address, in their order. */
  private boolean listsMovedFounders(List<Superblock.Voter> voters) {
    return seeds.size() == peers.size()
        && seeds.indexOf(address) + 1 == node
        && peers.stream().noneMatch(peer -> seeds.contains(peer.address()))
        && voters.stream().noneMatch(one -> one.cameLater() || one.isGone());
  }

  /**
   * Whether all other seeds are peers' addresses from this node's first start, and one of those
   * peers is still a member. Such a list may be stale, but it names the existing cluster, and not a
   * copy.
   */
  private boolean listsFirstPeers(int self, List<Member> stored, List<Superblock.Voter> voters) {
    List<String> others = seeds.stream().filter(seed -> !seed.equals(address)).toList();
    List<Member> listed =
        stored.stream()
            .filter(one -> one.node() != self && others.contains(one.address()))
            .toList();
    List<Integer> gone =
        voters.stream().filter(Superblock.Voter::isGone).map(one -> (int) one.node()).toList();
    return source == Source.FIRST_START
        && listed.stream().map(Member::address).toList().containsAll(others)
        && listed.stream().anyMatch(one -> !gone.contains(one.node()));
  }

  /** A founder's successor selects its address by --id, so a wrong id selects another server's. */
  private void requireFreeAddress(List<Member> members, List<Superblock.Voter> voters)
      throws StartRefused {
    for (Member other : members) {
      if (other.node() != node
          && other.address().equals(address)
          && voters.stream().noneMatch(voter -> voter.node() == other.node() && voter.isGone())) {
        throw new StartRefused(
            "the directory belongs to node %d, but %s is the address of node %d."
                .formatted(node, address, other.node()),
            "Give the directory of this node, or the --id with which this directory has joined.");
      }
    }
  }

  private List<Member> withPeers(List<Member> joinedWith) throws StartRefused {
    List<Member> members = new ArrayList<>(joinedWith);
    for (Member peer : peers) {
      members.replaceAll(member -> member.node() == peer.node() ? peer : member);
      if (peer.node() > joinedWith.getLast().node()) { // an unknown lower id left before the join
        throw new StartRefused(
            "--peers has " + peer + ", but this server joined with " + joinedWith + ".",
            "Leave that one out: servers that came later connect by themselves.");
      }
    }
    return members;
  }

  /**
   * Once members have come or gone, positions are stale, and the map supplies the addresses. Until
   * then founders keep their positions, so two single nodes never both accept one list.
   */
  private List<Member> listedFounders(List<Superblock.Voter> voters, int owner, boolean hasMap)
      throws StartRefused {
    List<Integer> founders =
        voters.stream().filter(one -> !one.cameLater()).map(one -> (int) one.node()).toList();
    boolean hasChanged =
        founders.size() > peers.size()
            || voters.stream().anyMatch(one -> one.cameLater() || one.isGone());
    if (hasMap && hasChanged) {
      return founders.stream().map(Member::withoutAddress).toList();
    }
    if (owner != node || founders.getLast() > peers.size()) {
      throw new StartRefused(
          "the directory belongs to member %d of the founders %s, but %s is member %d of %d."
              .formatted(owner, founders, address, node, peers.size()),
          "Give this node its own directory, and begin members with the founders in their order."
              + (founders.size() == 1 ? " " + NO_MERGE_REMEDY : ""));
    }
    return peers.stream().filter(peer -> founders.contains(peer.node())).toList();
  }

  /** After a move, stored addresses that are no longer listed may lead to a copy's originals. */
  private Resolved readdress(
      int self,
      List<Member> stored,
      List<Superblock.Voter> voters,
      boolean hasMap,
      boolean mayInfer) {
    String former =
        stored.stream().filter(one -> one.node() == self).map(Member::address).findAny().orElse("");
    List<Member> members = new ArrayList<>(stored);
    if (!address.isEmpty() && !address.equals(former)) {
      members.replaceAll(
          one ->
              hasMap && seeds.contains(address) && !seeds.contains(one.address())
                  ? Member.withoutAddress(one.node())
                  : one);
      members.replaceAll(one -> one.node() == self ? new Member(self, address) : one);
    }
    return new Resolved(
        self,
        members,
        former,
        mayInfer,
        !address.equals(former) && listsFirstPeers(self, stored, voters));
  }
}
