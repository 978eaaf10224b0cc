package io.apexkv.junit.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.apexkv.junit.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** The simulation finds each classic mistake, and raises no false alarm about its correction. */
@Tag("full")
class CatalogTest {

  static List<Class<?>> applications() {
    return List.of(
        UnfencedWrite.class,
        RepeatedIncrement.class,
        CheckThenAct.class,
        DeposedLeader.class,
        ListThenWatch.class,
        UnreleasedLock.class,
        HalfATransfer.class,
        LostRegistration.class,
        ExternalWrite.class);
  }

  @Test
  void theUnfencedWriteIsFound() {
    theWrongVersionFailsWithin20Seeds(UnfencedWrite.class);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("applications")
  void theWrongVersionFailsWithin20Seeds(Class<?> application) {
    List<String> failures = failuresOf(run(application, "wrong"));
    assertFalse(failures.isEmpty());
    failures.forEach(message -> assertTrue(message.contains("BUG: "), message));
    assertTrue(failures.getLast().contains("Faults needed: "), failures.getLast());
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("applications")
  void theRightVersionPasses200Seeds(Class<?> application) {
    Events tests = run(application, "right");
    assertEquals(List.of(), failuresOf(tests));
    assertEquals(200, tests.succeeded().count());
  }

  private static Events run(Class<?> application, String version) {
    return EngineTestKit.engine("junit-jupiter")
        .selectors(selectMethod(application, version, SimulatedCluster.class))
        .execute()
        .testEvents();
  }

  private static List<String> failuresOf(Events tests) {
    return tests.failed().stream()
        .map(event -> event.getRequiredPayload(TestExecutionResult.class))
        .map(result -> String.valueOf(result.getThrowable().orElseThrow().getMessage()))
        .toList();
  }
}
