package io.apexkv.admin.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Member;
import io.apexkv.server.node.NodeSettings;
import io.apexkv.server.node.StartRefused;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressAnnouncerTest {

  /** The announcer is only constructed, so no address is contacted. */
  @ParameterizedTest
  @CsvSource({
    "public,1,false",
    "private,1,false",
    "127.0.0.1,2,false",
    "0.0.0.0,2,false",
    "public,2,true"
  })
  void aFounderWithoutAnAdvertisedAddressInfersOnlyANewPort(
      String bind, int port, boolean moves, @TempDir Path directory) throws StartRefused {
    List<Member> saved = List.of(new Member(1, "public:1"));
    MemberConfig config = MemberConfig.ofIds(1, saved).withAddresses("", List.of());
    NodeSettings settings = NodeSettings.of(1, bind, port, saved, directory);
    MemberConfig.Resolved resolved = config.resolve(List.of(), List.of(), 1, true);
    assertEquals(moves, new AddressAnnouncer(settings, config, resolved, true).isMoving());
  }
}
