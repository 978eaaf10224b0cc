package io.apexkv.cli.node;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.cli.config.NodeOptions;
import io.apexkv.kernel.Member;
import io.apexkv.kernel.Timing;
import io.apexkv.server.node.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionTimeoutTest {

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, localhost:7002,     ,    150,  30",
    "::1,       [::1]:7002,         ,    150,  30",
    "127.0.0.1, '',                 ,    150,  30",
    "0.0.0.0,   '',                 ,    1000, 100",
    "0.0.0.0,   192.0.2.2:7001,     ,    1000, 100",
    "127.0.0.1, 127.a.example:7001, ,    1000, 100",
    "0.0.0.0,   192.0.2.2:7001,     150, 150,  30"
  })
  void theDefaultIsShortOnlyOnLoopback(
      String bind, String peer, String given, long timeoutMillis, long heartbeatMillis) {
    List<Member> members = List.of(new Member(1, "127.0.0.1:7001"), new Member(2, peer));
    Timing timing =
        NodeOptions.of(given == null ? Map.of() : Map.of("election-timeout", given))
            .applyTo(NodeSettings.of(1, bind, 7001, members, Path.of("data")))
            .timing();
    assertEquals(MILLISECONDS.toNanos(timeoutMillis), timing.electionTimeoutNanos());
    assertEquals(MILLISECONDS.toNanos(heartbeatMillis), timing.heartbeatNanos());
  }
}
