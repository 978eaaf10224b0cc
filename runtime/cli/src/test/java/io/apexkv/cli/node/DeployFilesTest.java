package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The files that CI can't run agree with the program and the scripts. */
class DeployFilesTest {

  @Test
  void systemdRestartsANodeWhoseAddressComesLate() throws IOException {
    List<String> lines = found("deploy/apexkv@.service", "RestartPreventExitStatus=(.*)");
    List<String> codes = List.of(lines.getFirst().split(" "));
    assertTrue(codes.contains("" + ExitCodes.WRONG_USE), codes::toString);
    assertFalse(codes.contains("" + NodeCommand.NO_PORT), codes::toString);
  }

  @Test
  void theUnitHasNoSpecifierThatSystemd249Lacks() throws IOException {
    assertEquals(Set.of("%i"), Set.copyOf(found("deploy/apexkv@.service", "(%.)")));
  }

  @Test
  void kubernetesKeepsAClientOnTheNodeThatHasItsCursors() throws IOException {
    assertEquals(
        List.of("apexkv"),
        found("deploy/kubernetes.yaml", "name: (.*)\nspec:\n  sessionAffinity: ClientIP"));
  }

  @Test
  void theWorkflowInstallsWhatTheTestsOfTheClientsNeed() throws IOException {
    Set<String> onTheRunner = Set.of("python3", "nodejs", "npm", "golang-go", "cargo");
    String line = found(".github/workflows/ci.yml", "apt-get install (.*)").getFirst();
    List<String> installed = List.of(line.split(" "));
    List<String> needed = found(".ci/clients", "(?m)(?:^|if |&& |^ +)has \\S+ ([\\w.-]+)");
    assertTrue(needed.contains("redis-tools"), needed::toString);
    for (String one : needed) {
      assertTrue(onTheRunner.contains(one) || installed.contains(one), "ci.yml lacks " + one);
    }
  }

  /** The first group of each match in a file of the repository. */
  private static List<String> found(String file, String pattern) throws IOException {
    String text = Files.readString(Path.of("../..", file));
    return Pattern.compile(pattern).matcher(text).results().map(one -> one.group(1)).toList();
  }
}
