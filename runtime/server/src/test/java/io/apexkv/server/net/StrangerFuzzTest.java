package io.apexkv.server.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.wire.Hello;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.server.access.Fuzzer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What anybody can send as a server: a HELLO with a claim, a PROOF, and a datagram. */
@Tag("full")
@Tag("long")
public class StrangerFuzzTest {
  private static final ClusterId CLUSTER = ClusterId.parse("5eed");
  private static final Layout LAYOUT = new Layout(1, new int[] {1, 2});
  private static final ClusterKeys KEYS = ClusterKeys.parse("0a".repeat(32) + "\n");
  private static final long BOOT = 3L << 40;
  private static final DatagramSeal SEAL = new DatagramSeal(KEYS, CLUSTER, 1, 1);

  /** Nothing throws, and nothing gets in without the key. */
  public static void fuzzerTestOneInput(byte[] input) {
    assertEquals(-1, SEAL.open(ByteBuffer.wrap(input), new byte[input.length]));
    if (input.length < PeerFrame.HEADER_BYTES) {
      return;
    }
    Crc crc = new Crc();
    ByteBuffer frame = ByteBuffer.wrap(input.clone());
    PeerFrame.seal(frame, 0, input.length, crc); // anybody can compute a checksum
    PeerHandshake own = new PeerHandshake(CLUSTER, KEYS, GreetingTest.claim(1));
    own.hello(1, 2, BOOT, LAYOUT);
    if (Hello.isHello(frame, 0, input.length, crc)
        && Hello.check(frame, 0, CLUSTER, 1, LAYOUT) == null) {
      own.take(frame, 0, input.length);
      own.rejection();
      own.proof(1);
    }
    assertFalse(own.isProof(frame, 0, input.length));
  }

  @Test
  void nothingThrowsAndNobodyGetsIn(@TempDir Path folder) throws Exception {
    PeerHandshake other = new PeerHandshake(CLUSTER, KEYS, GreetingTest.claim(2));
    ByteBuffer hello = other.hello(2, 1, BOOT, LAYOUT);
    other.take(hello, 0, hello.capacity());
    Fuzzer.assertSurvives(
        StrangerFuzzTest.class, folder, List.of(text(hello), text(other.proof(2))));
  }

  private static String text(ByteBuffer frame) {
    return ISO_8859_1.decode(frame).toString();
  }
}
