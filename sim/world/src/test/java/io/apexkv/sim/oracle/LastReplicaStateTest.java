package io.apexkv.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.Configuration;
import io.apexkv.sim.world.ReplicaView;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change that goes unnoticed here is judged by no check. */
class LastReplicaStateTest {

  private static final Configuration OTHER = new Configuration(1, List.of());

  private final LastReplicaState shown = new LastReplicaState();

  /** A replica of which one method answers otherwise than usual. */
  private static ReplicaView differingIn(String name) {
    return (ReplicaView)
        Proxy.newProxyInstance(
            ReplicaView.class.getClassLoader(),
            new Class<?>[] {ReplicaView.class},
            (proxy, method, arguments) -> {
              boolean differs = method.getName().equals(name);
              return switch (method.getName()) {
                case "leads" -> differs;
                case "configuration" -> differs ? OTHER : Configuration.FIRST;
                default -> differs ? 1L : 0L;
              };
            });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "leads",
        "term",
        "votedFor",
        "commitIndex",
        "appliedIndex",
        "lastIndex",
        "termAt",
        "configuration"
      })
  void eachChangeIsNoticedOnce(String name) {
    assertTrue(shown.update(differingIn("nothing"), 0));
    assertTrue(shown.update(differingIn(name), 0));
    assertFalse(shown.update(differingIn(name), 0));
  }

  @Test
  void aConfigurationThatAnotherReplicaAppendedIsAChange() {
    assertTrue(shown.update(differingIn("nothing"), 0));
    assertTrue(shown.update(differingIn("nothing"), 1));
  }

  @Test
  void aPairIsNewIfEitherConfigurationIs() {
    assertTrue(shown.isNewPair(OTHER, OTHER));
    assertFalse(shown.isNewPair(OTHER, OTHER));
    assertTrue(shown.isNewPair(Configuration.FIRST, OTHER));
    assertTrue(shown.isNewPair(Configuration.FIRST, Configuration.FIRST));
  }
}
