package io.apexkv.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.bench.report.ReportJson;
import io.apexkv.bench.report.ReportTables;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FigureTest {

  @Test
  void bothSidesTakeTurnsAndTheMediansAreCompared() throws IOException {
    Iterator<Double> results = List.of(9.0, 10.0, 1.0, 30.0, 5.0, 20.0).iterator();
    Figure.Pair pair = Figure.Pair.alternate(3, results::next, results::next);
    assertEquals(new Figure.Pair(5, 20), pair);
    List<Figure> figures =
        List.of(
            pair.higherIsBetter("reads", "fio", "/s"), pair.lowerIsBetter("restart", "less", "s"));
    List<String> lines = ReportTables.figures(figures, false);
    assertTrue(lines.get(1).matches("reads +5.0 /s +20.0 fio +0.25"), lines::toString);
    assertEquals(figures, ReportJson.readFigures(ReportJson.of(figures, Map.of())));
    assertTrue(ReportJson.of(figures, Map.of()).contains("\"ratio\":0.25}"));
  }
}
