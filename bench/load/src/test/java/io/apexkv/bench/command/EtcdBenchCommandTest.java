package io.apexkv.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apexkv.bench.Figure;
import io.apexkv.bench.report.ReportJson;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.cli.ApexRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("long")
class EtcdBenchCommandTest {

  @Test
  void bothStoresGiveFigures(@TempDir Path place) throws IOException {
    assumeTrue(Rival.etcd().missing() == null, "etcd is not installed");
    String report =
        bench(place, "list watch --keys 1200 --watchers 15 --seconds 1 --rounds 1 --json")
            .ended(0)
            .out();
    List<Figure> figures = ReportJson.readFigures(report);
    assertEquals(
        List.of("event to 15 watchers", "list, pages of 10,000", "list, pages of 500"),
        figures.stream().map(Figure::name).toList());
    assertTrue(figures.stream().allMatch(one -> one.ours() > 0 && one.other() > 0), report);
  }

  @Test
  void mistakesAreRefusedBeforeAnythingStarts(@TempDir Path place) {
    bench(place, "puts").ended(64).complained("no part 'puts'");
    bench(place, "history --history 1g").ended(64).complained("twice --memory");
  }

  private static ApexRun bench(Path place, String words) {
    return ApexRun.on(place, "bench etcd " + words);
  }
}
