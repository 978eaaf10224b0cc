package io.apexkv.bench.growth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The operations that share their servers, from a resource of this package:
 *
 * <pre>
 * [CLIENT SIZE UNIT FLAG...]           begins a section; see {@link Section}
 * LABEL: COUNT REQUEST => ANSWER       a step; further steps of the label are indented
 * </pre>
 *
 * A label names an operation, whose steps are timed. The steps of {@code NAME each} run before each
 * of its turns, and those of {@code first} and {@code last} around the section. A section without
 * operations always runs. The first section has the {@code bystander}'s write, and the {@code
 * usual} load beside which its usual wait is measured. With {@code ~>} in place of {@code =>}, a
 * step is repeated until it gets its answer. See also {@link Variables}.
 */
public record Script(String name, List<Section> sections) {

  static final String EACH = " each";

  private static final Pattern HEADER = Pattern.compile("\\[(\\S+) (?:(\\d+) )?(\\w+) ?(.*)]");
  private static final Pattern STEP =
      Pattern.compile("(?:([a-z -]+):)? +(\\S+) (.+) ([=~])> ?(.*)");
  private static final List<String> PHASES = List.of("first", "last", "usual", "bystander");

  /** So many requests, each of which must get this answer. */
  record Step(String count, String request, boolean isAwaited, String answer) {}

  /**
   * Operations with a common set-up, and the dimension in which they grow.
   *
   * @param client the kind of {@link Session}; {@code driver} becomes a section for each language
   * @param size the large size; 0 for the number of the store's keys
   * @param flags {@code peer}: also on etcd or Redis. {@code disk}: also on disk, and beside a
   *     bystander. {@code once}: a single round. {@code linger=MILLIS}: how late background work
   *     may begin
   */
  public record Section(
      String client, int size, String unit, List<String> flags, Map<String, List<Step>> steps) {

    public List<String> operations() {
      return steps.keySet().stream()
          .filter(label -> !PHASES.contains(label) && !label.endsWith(EACH))
          .map(label -> prefix() + label)
          .toList();
    }

    /** The operations of this client or with one of these beginnings; all if there are none. */
    public List<String> chosen(List<String> words) {
      boolean isWhole = words.isEmpty() || words.contains(client);
      return operations().stream()
          .filter(name -> isWhole || words.stream().anyMatch(name::startsWith))
          .toList();
    }

    List<Step> steps(String label) {
      return steps.getOrDefault(label.replaceFirst("^" + prefix(), ""), List.of());
    }

    private String prefix() {
      return DriverSession.LANGUAGES.contains(client) ? client + "-" : "";
    }

    boolean has(String flag) {
      return flags.contains(flag);
    }

    /** The backend of etcd commits every 100 ms. */
    Duration usualLinger() {
      return Duration.ofMillis(client.equals(Store.ETCD) ? 100 : 0);
    }

    Duration linger() {
      return flags.stream()
          .filter(flag -> flag.startsWith("linger="))
          .map(flag -> Duration.ofMillis(Long.parseLong(flag.substring("linger=".length()))))
          .findFirst()
          .orElse(usualLinger());
    }
  }

  public static List<Script> all() throws IOException {
    return List.of(read(Store.ETCD), read("node"), read("quorum"), read("partitions"));
  }

  private static Script read(String name) throws IOException {
    try (InputStream in = Script.class.getResourceAsStream(name + ".txt")) {
      return parse(name, new String(Objects.requireNonNull(in).readAllBytes(), UTF_8));
    }
  }

  static Script parse(String name, String text) {
    List<Section> sections = new ArrayList<>();
    String label = "";
    for (String line : text.lines().filter(one -> !one.matches("(#.*)?")).toList()) {
      Matcher header = HEADER.matcher(line);
      Matcher step = STEP.matcher(line);
      if (header.matches()) {
        int size = header.group(2) == null ? 0 : Integer.parseInt(header.group(2));
        List<String> flags = List.of(header.group(4).split(" ", -1));
        Map<String, List<Step>> steps = new LinkedHashMap<>();
        boolean isDriver = header.group(1).equals("driver");
        for (String client : isDriver ? DriverSession.LANGUAGES : List.of(header.group(1))) {
          sections.add(new Section(client, size, header.group(3), flags, steps));
        }
      } else if (step.matches()) {
        label = Objects.requireNonNullElse(step.group(1), label);
        Step parsed =
            new Step(step.group(2), step.group(3), step.group(4).equals("~"), step.group(5));
        sections.getLast().steps().computeIfAbsent(label, _ -> new ArrayList<>()).add(parsed);
      } else {
        throw new IllegalArgumentException(name + " has an invalid line: " + line);
      }
    }
    return new Script(name, sections);
  }
}
