package io.apexkv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apexkv.cli.config.NodeOptions;
import io.apexkv.console.command.ByteSize;
import io.apexkv.console.shell.Durations;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** All commands read sizes, durations and booleans alike. */
class OptionValuesTest {
  static Stream<CommandLine> commands(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct()
        .flatMap(command -> Stream.concat(Stream.of(command), commands(command)));
  }

  @Test
  @Tag("check")
  void everySizeAndDurationTakesAUnit() throws Exception {
    Map<String, Long> twoM =
        Map.of(
            "SIZE",
            2L << 20,
            "SECONDS",
            120L,
            "--seconds",
            120L,
            "MILLIS",
            120_000L,
            "TIME",
            120_000L);
    for (CommandLine command : commands(Main.commandLine()).toList()) {
      for (OptionSpec option : command.getCommandSpec().options()) {
        Long expected = twoM.getOrDefault(option.paramLabel(), twoM.get(option.longestName()));
        if (expected != null) {
          String name = command.getCommandName() + " " + option.longestName();
          assertEquals(1, option.converters().length, name + " needs a converter");
          assertEquals(expected, ((Number) option.converters()[0].convert("2m")).longValue(), name);
        }
      }
    }
  }

  @Test
  void sizes() {
    for (String size :
        List.of("1610612736", "1610612736B", "1536m", "1536M", "1536Mi", "1536mb", "1.5 GiB")) {
      assertEquals(3L << 29, new ByteSize().convert(size), size);
    }
    for (String wrong : List.of("", "g", "1.5", "1,5g", "-1g", "2ib", "50%", "9999999t")) {
      assertThrows(TypeConversionException.class, () -> new ByteSize().convert(wrong), wrong);
    }
  }

  @Test
  void durations() {
    Durations.InSeconds seconds = new Durations.InSeconds();
    for (String time : List.of("90", "90s", "90 s", "1.5m", "1m30s", "1min 30sec", "90000ms")) {
      assertEquals(90, seconds.convert(time), time);
    }
    for (String wrong : List.of("", "s", "1m30", "1,5s", "-1s", "500ms", "0.1ms", "1y", "99999d")) {
      assertThrows(TypeConversionException.class, () -> seconds.convert(wrong), wrong);
    }
    assertThrows(TypeConversionException.class, () -> Durations.millis("90", ""));
  }

  @Test
  void upSavesValuesThatEarlierReleasesRead() {
    ParseResult parsed =
        Main.commandLine()
            .parseArgs(
                "up",
                "--secure=yes",
                "--admin",
                "--memory=1Gi",
                "--log-budget=2g",
                "--election-timeout=1m");
    assertEquals(
        Map.of(
            "secure",
            "true",
            "admin",
            "true",
            "memory",
            "1073741824",
            "log-budget",
            "2g",
            "election-timeout",
            "60000"),
        NodeOptions.given(parsed.subcommand().commandSpec()));
  }
}
