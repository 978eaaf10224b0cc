package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Scans of the quorum keyspace "carts". */
final class MiniScan {
  private MiniScan() {}

  static MiniClient.Payload request(int options, int limit, String... bounds) {
    MiniClient.Payload payload = new MiniClient.Payload().string("carts").u8(ClientCommand.SCAN);
    payload.u64(0).u8(options).u32(limit);
    List.of(bounds).forEach(payload::string);
    return payload;
  }

  /** All pages: {@code key=value} for each key, and at the end an error, if there is one. */
  static List<String> all(
      MiniClient client, int options, int limit, String prefix, String from, String to) {
    List<String> found = new ArrayList<>();
    String[] bounds = {prefix, from, to};
    while (true) {
      client.send(ClientCommand.IN_KEYSPACE, request(options, limit, bounds));
      ByteBuffer frame = client.frame();
      if (ClientFrame.command(frame, 0) != ClientAnswer.PAGE) {
        found.add(MiniClient.text(frame));
        return found;
      }
      int count = frame.position(ClientFrame.HEADER_BYTES + Long.BYTES + 1).getInt();
      assertTrue(limit == 0 || count <= limit);
      for (int i = 0; i < count; i++) {
        String key = MiniClient.string(frame);
        found.add(
            options < ScanRange.VALUES
                ? key
                : key + "=" + MiniClient.string(frame.position(frame.position() + 16)));
      }
      String rest = MiniClient.string(frame);
      if (rest.isEmpty()) {
        return found;
      }
      bounds[(options & ScanRange.BACKWARDS) == 0 ? 1 : 2] = rest;
    }
  }
}
