package io.apexkv.kernel.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.peer.Outbox;
import org.junit.jupiter.api.Test;

/** The audit of the peers' levels. */
final class LevelsTest {
  private static final int PEER = 2;

  @Test
  void theAuditFindsAnOutboxThatIgnoresALevel() {
    Config config = Configs.of(1, 3);
    Outbox outbox = new Outbox(config);
    Levels levels = new Levels(config, Compatibility.PROGRAM_LEVEL, new TraceQueue(), outbox);
    outbox.peerUp(PEER);
    assertThrows(InvariantViolation.class, () -> levels.audit(PEER));
    levels.peerUp(PEER, true);
    levels.audit(PEER);

    levels.tunnelled(PEER);
    levels.admits(PEER);
    levels.audit(PEER);
    outbox.withhold(PEER, true);
    assertThrows(InvariantViolation.class, () -> levels.audit(PEER));
  }
}
