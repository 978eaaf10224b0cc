package io.apexkv.bench.command;

import io.apexkv.cli.ApexRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrowthBenchCommandTest {

  @Test
  void mistakesAreRefusedBeforeAnythingStarts(@TempDir Path place) {
    ApexRun.on(place, "bench growth gets").ended(64).complained("queue");
    ApexRun.on(place, "bench growth --modes warm").ended(64).complained("hot, cold and etcd");
    ApexRun.on(place, "bench growth --keys 500").ended(64).complained("--keys");
  }
}
