package io.apexkv.sim.cli;

import static io.apexkv.sim.cli.Html.count;
import static io.apexkv.sim.cli.Html.number;

import io.apexkv.sim.campaign.MarkTally;
import io.apexkv.sim.campaign.OverlapTally;
import io.apexkv.sim.campaign.Totals;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The coverage tables of a campaign's HTML report: feature-fault pairs, and marks. A cell counts
 * the seeds that covered an item, and is shaded by their fraction of the seeds that enabled it.
 */
final class CoverageTables {

  private static final String IMPOSSIBLE = "·";

  private CoverageTables() {}

  /** A row for each kind of fault, and a column for each feature. */
  static void pairs(Html html, Totals totals) {
    List<OverlapTally> all = totals.pairs().all();
    if (all.isEmpty()) {
      return;
    }
    long met = all.stream().filter(pair -> pair.runs() > 0).count();
    long held = all.stream().filter(pair -> pair.seeds() > 0).count();
    html.open("section", "id", "pairs").element("h2", "Features and faults");
    html.open("p").element("b", number(met) + " of " + count(held, "pair") + " met.");
    html.text(" A fault meets a feature if an operation of that feature is under way.");
    html.text(" An idle fault struck while nothing was.").close();
    legend(html, "seeds in which they met", "never met", "no plan held both");
    html.open("div", "class", "scrolls").open("table").open("thead").open("tr");
    html.element("th", "fault");
    all.stream()
        .map(OverlapTally::feature)
        .distinct()
        .forEach(feature -> html.element("th", feature, "class", "feature"));
    html.element("th", "struck").element("th", "idle").close().close().open("tbody");
    Map<String, Long> idle = totals.pairs().idle();
    all.stream()
        .collect(Collectors.groupingBy(OverlapTally::fault, TreeMap::new, Collectors.toList()))
        .forEach(
            (fault, row) -> {
              html.open("tr").element("th", fault, "scope", "row");
              for (OverlapTally pair : row) {
                cell(html, pair.feature() + " and " + fault, pair.runs(), pair.seeds());
              }
              html.element("td", number(totals.injected().getOrDefault(fault, 0L)));
              html.element("td", number(idle.getOrDefault(fault, 0L))).close();
            });
    html.close().close().close();
    html.element("p", "A fault that strikes single frames counts each of them.", "class", "faint");
    html.close();
  }

  static void marks(Html html, List<MarkTally> rarestFirst) {
    if (rarestFirst.isEmpty()) {
      return;
    }
    long hit = rarestFirst.stream().filter(mark -> mark.runs() > 0).count();
    html.open("section", "id", "marks").element("h2", "Marks, the rarest first");
    String sum = number(hit) + " of " + count(rarestFirst.size(), "mark") + " hit.";
    html.open("p").element("b", sum).text(" A mark is a rare path with a name.").close();
    legend(html, "seeds that hit it", "never hit", "no plan enabled it");
    html.open("div", "class", "scrolls").open("table").open("thead").open("tr");
    List.of("mark", "hit in", "enabled in", "hits").forEach(name -> html.element("th", name));
    html.close().close().open("tbody");
    for (MarkTally mark : rarestFirst) {
      html.open("tr").open("th", "scope", "row").text(mark.label());
      html.element("small", mark.story()).close();
      cell(html, mark.label(), mark.runs(), mark.enabled());
      html.element("td", number(mark.enabled())).element("td", number(mark.hits())).close();
    }
    html.close().close().close().close();
  }

  private static void legend(Html html, String met, String never, String impossible) {
    html.open("p", "class", "legend faint");
    html.open("span").element("i", "7", "class", "met");
    html.text(met + "; the colour grows with their share").close();
    html.open("span").element("i", "0", "class", "never").text(never).close();
    html.open("span").element("i", IMPOSSIBLE, "class", "apart").text(impossible).close();
    html.close();
  }

  private static void cell(Html html, String name, long reached, long possible) {
    String title = name + ": in " + number(reached) + " of " + count(possible, "seed");
    if (possible == 0) {
      html.element("td", IMPOSSIBLE, "class", "apart", "title", name + ": in no plan");
    } else if (reached == 0) {
      html.element("td", "0", "class", "never", "title", title);
    } else {
      String share = "--share: " + 100 * reached / possible + "%";
      html.element("td", number(reached), "class", "met", "title", title, "style", share);
    }
  }
}
