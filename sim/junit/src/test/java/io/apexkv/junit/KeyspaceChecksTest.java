package io.apexkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.QuorumKeyspace;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Stamped;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.sim.world.Violation;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.testkit.engine.EngineTestKit;

/** The end of a test checks quorum keyspaces, and names what it has not checked. */
class KeyspaceChecksTest {

  private static final byte[] KEY = {'k'};

  /** Each step is a verb, a value or "-", and a timestamp, "unknown" or "failed". R is first. */
  @ParameterizedTest
  @CsvSource({
    "2, get - 0; put a 1; get a 1; del - 2; get - 2; get - 9, ''",
    "2, put a 2; put b 1; del - 1; get a 2, ''",
    "2, put a 1; put b unknown; get a 1; get b 2; del - unknown; get - 3, ''",
    "1, put a 1; put b unknown; get b 2; get a 1, ''",
    "2, put a 1; put b unknown; get b 2; get a 1, newest",
    "2, put a 1; put b 2; get a 1, newest",
    "2, put a 1; del - 2; get a 1, newest",
    "2, del - 1; put a 2; del - failed; get - 1, newest",
    "2, put a 1; get b 1, written",
    "2, put a 1; get a 2, written",
    "2, put a failed; get a 1, written",
    "2, get a 1; put a 1, written"
  })
  void aReadMustKeepTheGuarantees(int read, String steps, String check) {
    QuorumChronicle chronicle = new QuorumChronicle();
    chronicle.created(new KeyspaceSettings("carts", 3, read, 3, false, 60_000));
    for (String step : steps.split("; ", -1)) {
      String[] words = step.split(" ", -1);
      byte[] value = words[1].getBytes(UTF_8);
      ClientRequest request =
          switch (words[0]) {
            case "put" -> ClientRequest.putIn("carts", KEY, value);
            case "del" -> ClientRequest.deleteIn("carts", KEY);
            default -> ClientRequest.getIn("carts", KEY);
          };
      boolean finds = !request.isWrite() && !words[1].equals("-");
      Outcome outcome =
          switch (words[2]) {
            case "unknown" -> new Outcome.Unknown("UNKNOWN: no answer");
            case "failed" -> new Outcome.Failed("NO_QUORUM: too few");
            default -> new Stamped(finds ? value : null, Long.parseLong(words[2]), 1, false);
          };
      chronicle.noted(Objects.requireNonNull(request.quorumAccess()), _ -> {}).completed(outcome);
    }
    if (check.isEmpty()) {
      chronicle.verify();
    } else {
      assertEquals(check, assertThrows(Violation.class, chronicle::verify).check());
    }
  }

  @Test
  void verifyChecksTheRequestsOfClients() {
    try (SimulatedCluster cluster = SimulatedCluster.start(1, 3, Faults.NONE)) {
      cluster.createQuorumKeyspace("carts", 3, 2, 2);
      cluster
          .chronicle()
          .noted(0, ClientRequest.putIn("carts", KEY, KEY), _ -> {})
          .completed(new Stamped(null, 1, 1, false));
      var _ = cluster.newClient().keyspace("carts").get("k");
      assertEquals("newest", assertThrows(Violation.class, cluster::verify).check());
    }
  }

  @ApexTest(seeds = 5, faults = Faults.ALL)
  void aQuorumKeyspacePassesUnderFaults(SimulatedCluster cluster) {
    cluster.createQuorumKeyspace("carts", 3, 2, 2);
    Task shopper =
        () -> {
          QuorumKeyspace carts = cluster.newClient().keyspace("carts");
          for (int i = 0; i < 30; i++) {
            try {
              var _ = i % 3 == 2 ? carts.delete("k") : carts.put("k", "v" + i % 4);
              var _ = carts.get("k");
            } catch (ApexException expected) {
              // The check must also explain the reads after a write that has failed or is unknown.
            }
          }
        };
    cluster.runConcurrently(shopper, shopper, shopper);
    assertEquals(Set.of(), cluster.unchecked());
  }

  static class UsesEverything {
    @ApexTest(seeds = 2)
    void test(ApexClient client) {
      client.history("config").create();
      var _ = client.keys("").toList();
      var _ = client.reading(ReadFrom.STALE).get("k");
      client.watch("k").close();
    }
  }

  @Test
  void aTestSaysOnceWhatItHasNotChecked() {
    assertEquals(
        List.of("history keyspaces, scans, stale reads, watches"),
        EngineTestKit.engine("junit-jupiter")
            .selectors(selectClass(UsesEverything.class))
            .execute()
            .allEvents()
            .reportingEntryPublished()
            .map(each -> each.getRequiredPayload(ReportEntry.class).getKeyValuePairs())
            .map(entry -> entry.get("apexkv.unchecked"))
            .toList());
  }
}
