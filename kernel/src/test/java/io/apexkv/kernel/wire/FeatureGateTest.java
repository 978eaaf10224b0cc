package io.apexkv.kernel.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.Compatibility;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Released binaries announce their level, so that level can neither gain nor lose a feature. */
@Tag("check")
class FeatureGateTest {

  @Test
  void everyGateOpensBetweenTheOldestLevelAndThisProgram() {
    assertEquals(
        List.of(),
        Stream.of(FeatureGate.values())
            .filter(
                gate ->
                    gate.isOpenAt(ClusterLevel.OLDEST)
                        || !gate.isOpenAt(Compatibility.PROGRAM_LEVEL))
            .toList(),
        "a new feature needs a level that no release has");
  }
}
