package io.apexkv.bench.growth;

import io.apexkv.bench.Figure;
import io.apexkv.bench.growth.CostMeter.Cost;
import io.apexkv.bench.growth.Script.Section;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.StatusLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** Plays scripts on small and large stores in turns, and collects the figures. */
public final class GrowthRun {

  private static final double BLOCK_KIB = 4;

  /**
   * The sizes of all sections.
   *
   * @param keys of the large data set
   * @param factor how many times smaller the small sizes are
   * @param scale multiplies all other sizes
   */
  public record Sizes(int keys, int factor, double scale) {

    /** Rounded down, because scripts write keys by the hundred, and take fifths. */
    int keys(boolean isLarge) {
      return keys / (isLarge ? 1 : factor) / 500 * 500;
    }

    int of(Section section, boolean isLarge) {
      int scaled = (int) Math.max(1, section.size() * scale / (isLarge ? 1 : factor));
      return section.size() == 0 ? keys(isLarge) : scaled;
    }
  }

  /** What to measure: operations by their client or the beginning of their name, and modes. */
  public record Plan(List<String> words, List<String> modes, Sizes sizes, int rounds) {

    boolean has(String mode, Script script, Section section) {
      return switch (mode) {
        case Store.HOT ->
            modes.contains(mode)
                || (modes.contains(Store.ETCD) && script.name().equals(Store.ETCD));
        case Store.COLD -> modes.contains(mode) && section.has("disk");
        default -> section.has("peer");
      };
    }

    List<String> operations(Script script, Section section) {
      boolean hasMode = has(Store.HOT, script, section) || has(Store.COLD, script, section);
      return hasMode ? section.chosen(words) : List.of();
    }

    int count(Script script) {
      return script.sections().stream().mapToInt(one -> operations(script, one).size()).sum();
    }
  }

  private final List<Figure> figures;
  private final Map<String, String> absent;
  private final List<String> failures;
  private final Plan plan;
  private final ProgressLine progress;
  private final Map<Store, Double> usualWaitMillis = new HashMap<>();
  private int done;
  private int total;

  /** Adds to the figures, to the peers and languages that can't run, and to the failures. */
  public GrowthRun(
      Plan plan,
      ProgressLine progress,
      List<Figure> figures,
      Map<String, String> absent,
      List<String> failures) {
    this.figures = figures;
    this.absent = absent;
    this.failures = failures;
    this.plan = plan;
    this.progress = progress;
  }

  public void run(List<Script> scripts, Path directory) throws IOException {
    total = scripts.stream().mapToInt(plan::count).sum();
    for (Script script : scripts.stream().filter(one -> plan.count(one) > 0).toList()) {
      List<Store> stores = new ArrayList<>();
      try {
        show("starting the servers");
        for (String mode : modesOf(script)) {
          stores.add(new Store(script, mode, false, plan.sizes(), directory));
          stores.add(new Store(script, mode, true, plan.sizes(), directory));
        }
        usualWaitMillis.clear();
        for (Section section : script.sections()) {
          try {
            play(script, section, stores);
          } catch (IOException | UncheckedIOException failed) {
            if (section.operations().isEmpty()) {
              throw failed;
            }
            fail("the set-up of " + section.operations().getFirst(), failed);
          }
        }
      } finally {
        for (Store store : stores) {
          store.close();
        }
      }
    }
  }

  private List<String> modesOf(Script script) {
    Rival.Kind peer = script.name().equals(Store.ETCD) ? Rival.etcd() : Rival.redis();
    List<String> modes = new ArrayList<>(List.of(Store.HOT, Store.COLD, peer.name()));
    modes.removeIf(
        mode ->
            script.sections().stream()
                .noneMatch(
                    one -> plan.has(mode, script, one) && !plan.operations(script, one).isEmpty()));
    if (peer.missing() != null && modes.remove(peer.name())) {
      absent.put(peer.name(), "this machine has no " + peer.missing());
    }
    return modes;
  }

  private void play(Script script, Section section, List<Store> all) throws IOException {
    List<String> operations = plan.operations(script, section);
    boolean isSetUp = section.operations().isEmpty();
    if (!isSetUp && (operations.isEmpty() || !canRun(section.client()))) {
      done += operations.size();
      return;
    }
    List<Store> stores =
        all.stream().filter(one -> isSetUp || plan.has(one.mode, script, section)).toList();
    Section base = script.sections().getFirst();
    show(isSetUp ? "preparing the stores" : "preparing " + operations.getFirst());
    Turns.runUntimed(section, "first", stores);
    if (section.has("disk") && usualWaitMillis.isEmpty()) {
      Turns.warmUp(base, base, "usual", stores)
          .forEach(one -> usualWaitMillis.put(one.store, one.waitMillis()));
    }
    for (String operation : operations) {
      show(operation);
      try {
        addFigures(
            section, operation, Turns.measure(base, section, operation, stores, plan.rounds()));
      } catch (IOException | RuntimeException failed) {
        fail(operation, failed);
      }
      done++;
    }
    for (Store store : stores) {
      store.disconnect();
    }
    Turns.runUntimed(section, "last", stores);
  }

  private void fail(String what, Exception failed) {
    failures.add(what + " failed: " + Objects.requireNonNullElse(failed.getMessage(), failed));
    progress.say(failures.getLast());
  }

  private boolean canRun(String client) {
    if (DriverSession.LANGUAGES.contains(client) && !absent.containsKey(client)) {
      show("building the driver of " + client);
      absent.compute(client, (_, _) -> DriverSession.prepare(client));
    }
    return !DriverSession.LANGUAGES.contains(client) || !absent.containsKey(client);
  }

  /** The stores come in pairs, the small one first. The peer is the last pair. */
  private void addFigures(Section section, String operation, List<Turns> all) {
    List<Store> stores = all.stream().map(turns -> turns.store).toList();
    List<Figure> added = new ArrayList<>();
    for (int i = 0; i < stores.size() && !stores.get(i).isPeer(); i += 2) {
      Store store = stores.get(i + 1);
      String name = operation + " " + store.mode + ", ";
      Turns small = all.get(i);
      Turns large = all.get(i + 1);
      var size = new Figure.Pair(store.size(section), stores.get(i).size(section));
      added.add(size.lowerIsBetter(name + "size", "small", section.unit()));
      added.add(pair(large, small, Cost::cpuMillis).lowerIsBetter(name + "CPU", "small", "ms"));
      added.add(pair(large, small, Cost::wallMillis).lowerIsBetter(name + "wall", "small", "ms"));
      if (store.mode.equals(Store.COLD)) {
        Figure.Pair read = pair(large, small, cost -> Math.max(BLOCK_KIB, cost.readKib()));
        added.add(read.lowerIsBetter(name + "read", "small", "KiB"));
      }
      if (section.has("disk")) {
        var wait = new Figure.Pair(large.waitMillis(), usualWaitMillis.getOrDefault(store, 0.0));
        added.add(wait.lowerIsBetter(name + "wait", "usual", "ms"));
      }
      String peer = stores.getLast().mode;
      if (stores.getLast().isPeer()) {
        Figure.Pair first = pair(small, all.get(all.size() - 2), Cost::cpuMillis);
        added.add(first.lowerIsBetter(name + "small CPU", peer, "ms"));
        added.add(
            pair(large, all.getLast(), Cost::cpuMillis)
                .lowerIsBetter(name + "large CPU", peer, "ms"));
      }
    }
    figures.addAll(added);
    if (!progress.moves()) { // so that the log of an interrupted run has its results
      added.stream()
          .filter(one -> one.name().endsWith("CPU"))
          .forEach(
              one ->
                  progress.show(
                      "  %s: %.4f ms, %s %.4f"
                          .formatted(one.name(), one.ours(), one.against(), one.other())));
    }
  }

  private static Figure.Pair pair(Turns ours, Turns other, ToDoubleFunction<Cost> metric) {
    return new Figure.Pair(ours.median(metric), other.median(metric));
  }

  private void show(String text) {
    if (progress.moves()) {
      progress.show(StatusLine.bar(done, total) + text);
    } else {
      progress.show("%d s: %s".formatted(progress.elapsedSeconds(), text));
    }
  }
}
