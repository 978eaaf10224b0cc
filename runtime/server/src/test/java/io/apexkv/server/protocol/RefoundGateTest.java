package io.apexkv.server.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapCodec;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.server.protocol.redis.ScriptedConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RefoundGateTest {
  private long nowNanos;
  private final RefoundGate gate = new RefoundGate(() -> nowNanos);
  private final List<CompletableFuture<Boolean>> checkpoints = new ArrayList<>();
  private final ScriptedConnection client =
      new ScriptedConnection(new LoginCodec(new BinaryCodec(1), 1, gate));

  @BeforeEach
  void closeTheGate() {
    client.canNap = true;
    gate.setAsideWith(
        () -> {
          checkpoints.add(new CompletableFuture<>());
          return checkpoints.getLast();
        });
  }

  private void send(int command, ByteBuffer payload) {
    ByteBuffer header = ByteBuffer.allocate(ClientFrame.HEADER_BYTES);
    ClientFrame.header(header, 0, command, 0, 0, payload.remaining(), 1);
    client.receive(ISO_8859_1.decode(header).toString());
    client.receive(ISO_8859_1.decode(payload).toString());
  }

  private void refound(long server) {
    send(ClientCommand.REFOUND, ByteBuffer.allocate(24).putLong(16, server));
  }

  @Test
  void aReplicaIsDroppedOnlyAfterTheCheckpoints() {
    MapChange giveUp = new MapChange.GiveUp(List.of(), List.of(1), List.of());
    send(ClientCommand.CHANGE_MAP, MapCodec.encode(giveUp));
    client.wake();
    assertEquals(0, client.requests.size());
    checkpoints.getFirst().complete(true);
    client.wake();
    assertEquals(1, client.requests.size());
    assertEquals(1, checkpoints.size());
  }

  @Test
  void aFailedCheckpointRefusesTheRequest() {
    refound(2 | GroupReport.DAMAGED_SERVER);
    checkpoints.getFirst().completeExceptionally(new IOException("no space"));
    client.wake();
    assertEquals("no space", client.ending);
    assertEquals(0, client.requests.size());
  }

  @Test
  void harmlessRequestsPassAndAnOpenGateClosesAgain() {
    refound(2);
    gate.open();
    refound(2 | GroupReport.DAMAGED_SERVER);
    assertEquals(List.of(), checkpoints);
    nowNanos += TimeUnit.HOURS.toNanos(1);
    refound(2 | GroupReport.DAMAGED_SERVER);
    assertEquals(2, client.requests.size());
  }
}
