package io.apexkv.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Prng;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ReferenceHashTest {
  @Test
  void equalsTheKernelsHashForEveryLength() {
    Prng prng = new Prng(1);
    ByteBuffer bytes = ByteBuffer.allocate(256);
    while (bytes.hasRemaining()) {
      bytes.putLong(prng.next());
    }
    for (int length = 4; length < 250; length++) {
      assertEquals(Bytes.hash64(bytes, 3, length, 7), ReferenceHash.of(bytes, 3, length, 7));
    }
  }
}
