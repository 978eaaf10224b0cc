package io.apexkv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Member;
import io.apexkv.kernel.map.ClusterMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientRoutesTest {
  private static final List<Member> ORIGINAL = List.of(new Member(1, "a:1"), new Member(2, "b:1"));

  private final PeerLocations locations = new PeerLocations();
  private final ClientRoutes routes =
      new ClientRoutes(1, List.of(new Member(1, "x:1"), Member.withoutAddress(2)), locations);

  @Test
  void aPeersOldAddressStaysClosedAfterThisNodeHasMoved() {
    locations.restrictTo(List.of("x:1", "y:1"));
    routes.mapChanged(ClusterMap.ofFounders(ORIGINAL, 1));
    locations.restrictTo(List.of());
    routes.peerUp(2, "");
    assertEquals(Optional.empty(), routes.translate("b:1", "local:1"));

    routes.mapChanged(
        ClusterMap.ofFounders(List.of(new Member(1, "x:1"), new Member(2, "y:1")), 1));
    assertEquals(Optional.of("y:1"), routes.translate("b:1", "local:1"));
  }

  @Test
  void aPeerThatHasNotAnnouncedItsMoveDoesNotOpenItsOldAddress() {
    routes.mapChanged(ClusterMap.ofFounders(ORIGINAL, 1));
    routes.peerUp(2, "y:1");
    assertEquals(Optional.of("y:1"), routes.translate("b:1", "local:1"));
    routes.peerDown(2);
    assertEquals(Optional.empty(), routes.translate("b:1", "local:1"));

    locations.restrictTo(List.of("x:1", "y:1"));
    routes.peerUp(2, "");
    assertEquals(Optional.empty(), routes.translate("b:1", "local:1"));
  }

  @Test
  void theOriginalsAddressesLeadToTheCopyOrNowhere() {
    routes.mapChanged(ClusterMap.ofFounders(ORIGINAL, 1));
    assertEquals(Optional.of("local:1"), routes.translate("a:1", "local:1"));
    assertEquals(Optional.of("local:1"), routes.translate("x:1", "local:1"));
    assertEquals(Optional.empty(), routes.translate("b:1", "local:1"));
    assertEquals(Optional.of("alias:1"), routes.translate("alias:1", "local:1"));

    routes.peerUp(2, "");
    routes.mapChanged(
        ClusterMap.ofFounders(List.of(new Member(1, "x:1"), new Member(2, "y:1")), 1));
    assertEquals(Optional.of("y:1"), routes.translate("b:1", "local:1"));
  }

  @Test
  void aReopenedAddressStaysOpen() {
    locations.restrictTo(List.of("x:1", "y:1"));
    routes.mapChanged(ClusterMap.ofFounders(ORIGINAL, 1));
    locations.restrictTo(List.of());
    routes.peerUp(2, "");
    assertEquals(Map.of(2, "b:1"), routes.closedAddresses());

    routes.reopen("b:1");
    routes.mapChanged(ClusterMap.ofFounders(ORIGINAL, 1));
    assertEquals(Map.of(), routes.closedAddresses());
    assertEquals(Optional.of("b:1"), routes.translate("b:1", "local:1"));
  }
}
