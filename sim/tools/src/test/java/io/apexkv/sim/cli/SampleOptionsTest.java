package io.apexkv.sim.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class SampleOptionsTest {
  private static String run(int exitCode, String arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line =
        new CommandLine(new MutantsCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err));
    assertEquals(exitCode, line.execute(arguments.split(" ", -1)), err::toString);
    return (exitCode == 0 ? out : err).toString();
  }

  @ParameterizedTest
  @CsvSource({
    "--random 0, expected 1 or more",
    "--random 1 --cpu-seconds 0, expected 1 or more",
    "--seed 1, expected --random with it",
    "--random 1 --jobs 2, --jobs with --random",
    "--random 1 27, name with --random",
    "--id 0 --seed 2, --seed with --id",
    "--random 1 --labels missing.txt, missing.txt",
    "--random 1 --plan missing, no file missing"
  })
  void rejectsInvalidOptions(String arguments, String error) {
    String found = run(MutantsCommand.WRONG_USE, arguments);
    assertTrue(found.contains(error), found);
  }

  @Test
  @Tag("full")
  @Tag("long")
  void reportsSampleAndRerunsOneOfItsMutants(@TempDir Path folder) {
    String options = " --plan split-vote --dir " + folder;
    String json = run(0, "--random 4 --json -" + options);
    List<String> ids =
        Pattern.compile("\"id\":\"(\\w+)\"")
            .matcher(json)
            .results()
            .map(id -> id.group(1))
            .toList();
    assertEquals(4, ids.size());

    String text = run(0, "--id " + ids.getFirst() + options);

    assertTrue(text.contains(ids.getFirst() + " kernel/") && text.contains("Raw score: "), text);
    assertTrue(text.lines().allMatch(line -> line.length() <= 80), text);
  }
}
