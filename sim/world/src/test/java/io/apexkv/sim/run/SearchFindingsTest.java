package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long plans in which the guided search found a bug. Each file says which. */
@Tag("full")
class SearchFindingsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "refound-during-an-import",
        "backup-outlasts-the-model",
        "two-long-scrubs",
        "purge-with-a-small-window",
        "sparse-tails-take-the-working-space",
        "compactions-after-the-last-write",
        "runs-pile-up-inside-an-entry",
        "snapshot-retry-after-compaction",
        "last-resort-snapshot-without-tables",
        "compact-revision-fills-small-disk",
        "flush-starves-compactions",
        "tombstones-before-a-missed-value",
        "parked-file-vanishes-unnoticed",
        "tombstones-of-absent-keys",
        "repair-with-a-hash-collision",
        "half-created-log-file",
        "tombstones-behind-a-missed-value",
        "ballast-in-a-loop",
        "scrub-restarted-forever",
        "scrubs-keep-some-group-busy",
        "progress-beside-a-lost-key",
        "spare-log-file-on-a-full-disk",
        "ballast-for-a-range-deletion",
        "lost-keyspace-after-a-restart",
      })
  void passes(String name) {
    assertNull(new Run(SavedPlans.read(name), KernelSubject.FACTORY, Set.of()).run().failure());
  }
}
