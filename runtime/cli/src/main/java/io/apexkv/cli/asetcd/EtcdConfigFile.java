package io.apexkv.cli.asetcd;

import io.apexkv.cli.config.YamlText;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/** Reads etcd's YAML configuration file as flags. */
final class EtcdConfigFile {

  /** The sections, and the prefixes of their flags. */
  private static final Map<String, String> SECTIONS =
      Map.of(
          "client-transport-security", "",
          "peer-transport-security", "peer-",
          "socket-options", "socket-",
          "discovery-config", "discovery-");

  /** The keys of sections whose flags have other names. */
  private static final Map<String, String> FLAGS =
      Map.of(
          "allowed-cn", "client-cert-allowed-cn",
          "allowed-hostname", "client-cert-allowed-hostname",
          "crl-file", "client-crl-file",
          "peer-allowed-cn", "peer-cert-allowed-cn",
          "peer-allowed-hostname", "peer-cert-allowed-hostname",
          "peer-peer-client-cert-auth", "peer-client-cert-auth");

  private EtcdConfigFile() {}

  static Map<String, String> read(Path file) {
    Map<String, String> flags = new HashMap<>();
    parse(file)
        .forEach(
            (key, value) -> {
              String name = String.valueOf(key);
              String prefix = SECTIONS.get(name);
              if (prefix != null && value instanceof Map<?, ?> section) {
                section.forEach(
                    (inner, setting) ->
                        flags.put(
                            FLAGS.getOrDefault(prefix + inner, prefix + inner), text(setting)));
              } else if (name.endsWith("notify-interval") && value instanceof Number nanos) {
                flags.put(name, TimeUnit.NANOSECONDS.toMillis(nanos.longValue()) + "ms");
              } else {
                flags.put(name, text(value));
              }
            });
    return flags;
  }

  private static Map<?, ?> parse(Path file) {
    String problem = "expected names with values";
    try {
      String text = TextInput.requireValid(TextInput.read(file, YamlText.MAX_CHARS));
      if (YamlText.compose(text) != null
          && new Yaml(new SafeConstructor(new LoaderOptions())).load(text)
              instanceof Map<?, ?> top) {
        return top;
      }
    } catch (IOException unreadable) {
      problem = FileProblem.of(unreadable);
    } catch (YAMLException invalid) {
      problem = String.valueOf(invalid.getMessage()).strip();
    }
    throw new UserMistake(
        "--config-file is '" + file + "', which can't be read: " + problem + ".",
        "Give etcd's YAML file.");
  }

  private static String text(@Nullable Object value) {
    return value instanceof List<?> list
        ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
        : Objects.toString(value, "");
  }
}
