package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.load.Wire;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.Placement;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyPairTargetTest {

  record NoCluster(List<Server> servers) implements Target {
    @Override
    public InetSocketAddress address(int index) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Wire wire(Load load) {
      throw new UnsupportedOperationException();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theKernelAgreesWhichTransactionsSpanPartitions(boolean spans) {
    Load load = Preset.PUT_1.during(0, 1).on(101);
    Placement placement = Placement.dealt(3);
    Target target = new KeyPairTarget(new NoCluster(List.of()), placement, load.keys(), spans);
    assertSame(target.keys(0), target.keys(1));
    Wire wire = target.wire(load);
    for (int key = 0; key < load.keys(); key++) {
      ByteBuffer frame = ByteBuffer.allocate(wire.requestBytes());
      wire.put(frame, 0, key);
      int bytes = frame.position() - ClientFrame.HEADER_BYTES;
      Clauses clauses = Clauses.forBytes(bytes);
      assertNull(clauses.parse(frame, ClientFrame.HEADER_BYTES, bytes, 1 << 20));
      assertEquals(spans == (clauses.groupsProblem(placement) != null), target.keys(0).test(key));
    }
  }
}
