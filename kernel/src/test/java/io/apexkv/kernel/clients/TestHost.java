package io.apexkv.kernel.clients;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.BareHost;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A host that keeps what is told to clients, in words, and expects nothing else. */
final class TestHost extends BareHost {

  private static final Limits LIMITS =
      Configs.SMALL.but().pendingBytes(1_000).connectionBytes(100).sessions(10).build();

  static final Config CONFIG = Configs.of(1, 3, 1, LIMITS, new HeapMemory(32));

  final List<String> effects = new ArrayList<>();

  @Override
  public void reply(long connection, ByteBuffer frame, int offset, int length) {
    effects.add("reply " + connection + " " + frame.get(offset) + " x " + length);
  }

  @Override
  public void pauseReading(long connection) {
    effects.add("pauseReading " + connection);
  }

  @Override
  public void resumeReading(long connection) {
    effects.add("resumeReading " + connection);
  }

  @Override
  public void closeConnection(long connection) {
    effects.add("closeConnection " + connection);
  }
}
