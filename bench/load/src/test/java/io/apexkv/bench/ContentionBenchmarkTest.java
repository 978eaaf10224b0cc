package io.apexkv.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ContentionBenchmarkTest {

  /** 100 a second for each of up to 8 clients; more get 200 a second, and as many errors. */
  private static Measurement collapsing(int clients, ContentionBenchmark.Phase phase) {
    long done = clients <= 8 ? 100L * clients : 200;
    long errors = clients <= 8 ? 0 : done;
    return new Measurement(
        "",
        phase.of(clients, 1),
        done,
        1_000_000_000,
        done + errors,
        errors,
        null,
        new Histogram(1),
        new int[0],
        List.of());
  }

  @Test
  void overloadIsComparedWithTheBestClientCount() throws IOException {
    assertEquals(
        new Figure("x, 80 clients, 50.0 % failed", 200, "peak, at 8", 800, "/s", false),
        ContentionBenchmark.overload("x", ContentionBenchmarkTest::collapsing, 1, 3));
  }

  private static List<String> answersTo(String reply) throws IOException {
    List<String> heard = new ArrayList<>();
    Wire.Answers answers =
        new Wire.Answers() {
          @Override
          public void done(int slot) {
            heard.add("done");
          }

          @Override
          public void value(int slot, ByteBuffer buffer, int offset, int length) {
            heard.add("value");
          }

          @Override
          public void failed(int slot, String why) {
            heard.add(why);
          }
        };
    Wire wire = new RedisCommands(new KeyPairTargetTest.NoCluster(List.of()), List.of(), "+OK\r\n");
    ByteBuffer in = ByteBuffer.allocate(64);
    for (byte next : reply.getBytes(US_ASCII)) {
      wire.read(in.put(next).flip(), ByteBuffer.allocate(0), answers);
      in.compact();
    }
    return heard;
  }

  @Test
  void onlyTheExpectedReplyCounts() throws IOException {
    assertEquals(List.of("done", "-ERR BUSY", "done"), answersTo("+OK\r\n-ERR BUSY\r\n+OK\r\n"));
    assertThrows(IOException.class, () -> answersTo("+QUEUED\r\n"));
  }
}
