package io.apexkv.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.ApexRun;
import io.apexkv.client.ApexClient;
import io.apexkv.tools.trial.ScratchCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code apex bench --verify} and {@code apex bench verify} on a real cluster of one node. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("full")
@Tag("long")
class VerifyWritesCommandTest {

  @TempDir Path directory;

  @Test
  void aLostWriteIsFoundLaterToo() throws Exception {
    try (ScratchCluster cluster = ScratchCluster.start(directory, 1, Map.of("memory", "256m"))) {
      String server = cluster.addresses().getFirst();
      String load = "bench --connections 2 --depth 8 --read-share 20 --keys 300 --seconds 1";
      apex(load + " --warm-up 0 --no-floors --verify --servers " + server)
          .ended(0)
          .printed("custom: nothing is lost: 300 keys were read back\n");
      ApexRun later = apex("bench verify --servers " + server).ended(0);
      assertEquals("nothing is lost: 300 keys were read back\n", later.out());
      try (ApexClient client = ApexClient.connect(server)) {
        client.delete(ByteBuffer.allocate(8).putLong(0, 7).array());
      }
      ApexRun lost = apex("bench verify --servers " + server).ended(1);
      String words = "1 of 300 keys are lost: key 7 has no value, but the one of ";
      assertTrue(lost.out().startsWith(words), lost::out);
    }
  }

  @Test
  void aLoadOnManyGroupsLeavesOutANodeThatIsDown() throws Exception {
    try (ScratchCluster cluster = ScratchCluster.start(directory, 3, 4, Map.of("memory", "256m"))) {
      cluster.cluster().kill(3);
      String load = "bench --connections 3 --depth 8 --read-share 20 --keys 300 --seconds 1";
      apex(load + " --warm-up 0 --no-floors --verify --servers " + cluster.addresses().getFirst())
          .ended(0)
          .printed("custom: nothing is lost: 300 keys were read back\n");
    }
  }

  @Test
  void whatCanNotBeVerifiedIsRefused() {
    assertRefused("--keys 7", "--verify needs a key for each connection");
    assertRefused("--value-bytes 15", "--verify needs values of at least 16 bytes");
  }

  private static void assertRefused(String options, String why) {
    apex("bench put-1 --verify " + options).ended(64).complained(why);
  }

  private static ApexRun apex(String line) {
    return ApexRun.apex(line.split(" ", -1));
  }
}
