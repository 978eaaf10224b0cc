package io.apexkv.admin.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.node.StartRefused;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberConfigTest {
  private static final List<Member> THREE =
      List.of(new Member(1, "a:1"), new Member(2, "b:1"), new Member(3, "c:1"));
  private static final List<Superblock.Voter> FOUNDERS =
      THREE.stream().map(one -> new Superblock.Voter(one.node(), 0, 0)).toList();

  private static MemberConfig listing(String own, String all) {
    return MemberConfig.ofAddresses(own, List.of(all.split(",")));
  }

  private static String text(MemberConfig.Resolved resolved) {
    return resolved.node() + " of " + resolved.members();
  }

  @Test
  void positionsAreIdsWhileTheMembersAreTheFounders() throws StartRefused {
    MemberConfig config = listing("y:1", "x:1,y:1,z:1");
    assertEquals("2 of [x:1:1, y:1:2, z:1:3]", text(config.resolve(List.of(), FOUNDERS, 2, true)));
    assertThrows(StartRefused.class, () -> config.resolve(List.of(), FOUNDERS, 1, true));
  }

  @Test
  void afterAChangeTheDirectoryHasTheIdsAndTheMapHasTheAddresses() throws StartRefused {
    assertEquals(
        "3 of [:1, :2, c:1:3]",
        text(listing("c:1", "a:1,c:1").resolve(List.of(), FOUNDERS, 3, true)));
    List<Superblock.Voter> changed = new ArrayList<>(FOUNDERS);
    changed.add(new Superblock.Voter(4, 0, 0, true, false));
    assertEquals(
        "1 of [a:1:1, :2, :3]",
        text(listing("a:1", "a:1,c:1,d:1").resolve(List.of(), changed, 1, true)));
  }

  @Test
  void aSuccessorMovesOnlyToAFreeAddress() throws StartRefused {
    List<Member> joinedWith = new ArrayList<>(THREE);
    joinedWith.add(new Member(4, "b:1"));
    assertEquals("b:1", successorAt("y:1").resolve(joinedWith, FOUNDERS, 4, true).formerAddress());
    assertEquals(4, successorAt("b:1").resolve(joinedWith, FOUNDERS, 4, true).node());
    assertThrows(
        StartRefused.class, () -> successorAt("c:1").resolve(joinedWith, FOUNDERS, 4, true));
  }

  private static MemberConfig successorAt(String address) {
    return new MemberConfig(4, List.of(), MemberConfig.Source.OPTIONS, address, List.of(address));
  }

  @Test
  void withoutAMapTheListMustBeginWithTheFounders() throws StartRefused {
    assertEquals(
        THREE, listing("a:1", "a:1,b:1,c:1,d:1").resolve(List.of(), FOUNDERS, 1, false).members());
    assertThrows(
        StartRefused.class, () -> listing("a:1", "a:1").resolve(List.of(), FOUNDERS, 1, false));
  }

  @Test
  void aMovedServerForgetsTheAddressesThatAreNotListed() throws StartRefused {
    assertEquals(THREE, listing("c:1", "c:1").resolve(THREE, FOUNDERS, 3, true).members());
    MemberConfig.Resolved moved = listing("z:1", "z:1,a:1").resolve(THREE, FOUNDERS, 3, true);
    assertEquals("3 of [a:1:1, :2, z:1:3]", text(moved));
    assertEquals("c:1", moved.formerAddress());
  }

  @Test
  void aCopyOfAllFoundersKnowsNoAddressOfTheOriginal() throws StartRefused {
    MemberConfig.Resolved copy =
        MemberConfig.ofIds(2, THREE)
            .withAddresses("y:1", List.of("x:1", "y:1", "z:1"))
            .resolve(List.of(), FOUNDERS, 2, true);
    assertEquals("2 of [x:1:1, y:1:2, z:1:3]", text(copy));
    assertFalse(copy.mayFollowMap());
  }

  @Test
  void aCopyThatReusesAFormerAddressStaysConfined() throws StartRefused {
    assertTrue(mayFollowMap("x:1", "b:1", "c:1"));
    assertFalse(mayFollowMap("x:1", "y:1", "c:1"));
    assertFalse(mayFollowMap("x:1", "y:1", "b:1"));
    assertFalse(mayFollowMap("x:1", "c:1"));
  }

  /** Resolves founder 1 at the first seed, after founder 3 was removed. */
  private static boolean mayFollowMap(String... seeds) throws StartRefused {
    List<Superblock.Voter> voters = new ArrayList<>(FOUNDERS);
    voters.set(2, new Superblock.Voter(3, 0, 0, false, true));
    return MemberConfig.ofIds(1, THREE)
        .withAddresses(seeds[0], List.of(seeds))
        .resolve(List.of(), voters, 1, true)
        .mayFollowMap();
  }

  @Test
  void peersReaddressOnlyTheServersOfTheJoin() throws StartRefused {
    MemberConfig.Resolved resolved =
        MemberConfig.ofIds(3, List.of(new Member(1, "x:1"))).resolve(THREE, FOUNDERS, 3, true);
    assertEquals("3 of [x:1:1, b:1:2, c:1:3]", text(resolved));
    assertTrue(resolved.mayInferAddress());
    MemberConfig later = MemberConfig.ofIds(3, List.of(new Member(4, "d:1")));
    assertThrows(StartRefused.class, () -> later.resolve(THREE, FOUNDERS, 3, true));
  }
}
