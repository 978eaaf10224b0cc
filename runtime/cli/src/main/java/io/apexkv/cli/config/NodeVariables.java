package io.apexkv.cli.config;

import io.apexkv.console.command.UserMistake;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Options in the environment: {@code APEX_NODE_LOG_LEVEL} is {@code --log-level}. */
public final class NodeVariables {

  private static final String PREFIX = "APEX_NODE_";

  /** Kubernetes sets such variables for each service, also for one named "apex-node". */
  private static final Pattern SERVICE_LINK =
      Pattern.compile("\\w*_(SERVICE_(HOST|PORT)\\w*=.*|PORT_\\d+_\\w+=.*|PORT=\\w+://.*)");

  /** Commands read it too. Unlike an unknown name with the prefix, it stops no earlier release. */
  public static final String ALLOW_PLAIN_TEXT = "APEX_ALLOW_PLAIN_TEXT";

  private NodeVariables() {}

  /** Whether a variable is meant for a node. */
  private static boolean isOne(String variable) {
    return variable.startsWith(PREFIX);
  }

  /** Whether it also counts for the nodes of a local cluster. Else only their saved options do. */
  public static boolean reachesLocalNodes(String variable) {
    return !isOne(variable)
        || variable.equals(PREFIX + "LEASE_READS")
        || variable.equals(PREFIX + "MEMORY_ONLY")
        || variable.equals(PREFIX + "SPILL_AT");
  }

  /**
   * The values by name. An empty variable counts as not set.
   *
   * @throws UserMistake if a variable with the prefix is no option
   */
  static Map<String, SourcedValue> read(Map<String, String> environment, List<String> names) {
    Map<String, String> known = new LinkedHashMap<>();
    names.forEach(
        name -> known.put(PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_'), name));
    Map<String, SourcedValue> values = new HashMap<>();
    for (Map.Entry<String, String> entry : new TreeMap<>(environment).entrySet()) {
      String variable = entry.getKey();
      String text = entry.getValue();
      if (!isOne(variable)
          || text.isEmpty()
          || SERVICE_LINK.matcher(variable + "=" + text).matches()) {
        continue;
      }
      String name = known.get(variable);
      if (name == null) {
        throw new UserMistake(
            "the variable " + variable + " is not an option of a node.",
            RemovedOptions.advice(variable.substring(PREFIX.length()))
                .orElse("Did you mean " + NearestName.to(variable, known.keySet()) + "?"));
      }
      values.put(name, new SourcedValue(text, variable));
    }
    String allowsPlainText = environment.getOrDefault(ALLOW_PLAIN_TEXT, "");
    if (!allowsPlainText.isEmpty()) {
      values.putIfAbsent("allow-plain-text", new SourcedValue(allowsPlainText, ALLOW_PLAIN_TEXT));
    }
    return values;
  }
}
