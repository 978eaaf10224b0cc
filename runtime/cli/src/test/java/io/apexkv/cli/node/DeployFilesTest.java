package io.apexkv.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.console.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The files that CI can't run agree with the program and the scripts. */
@Tag("check")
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
  void theWorkflowRunsAsRootSoThatTheScriptsInstallWhatTheyNeed() throws IOException {
    assertEquals(List.of("run, long"), found(".github/workflows/ci.yml", "script: \\[(.*)]"));
    assertEquals(List.of("sudo"), found(".github/workflows/ci.yml", "run: (\\S+) .*matrix.script"));
  }

  @Test
  void kubernetesLeavesRestartsToEvictions() throws IOException {
    assertEquals(
        List.of("OnDelete"), found("deploy/kubernetes.yaml", "updateStrategy:\\s+type: (\\w+)"));
    assertEquals(List.of("1"), found("deploy/kubernetes.yaml", "maxUnavailable: (.*)"));
  }

  @Test
  void containersPublishPortsOnlyOnLoopback() throws IOException {
    for (String file :
        List.of("deploy/Dockerfile", "deploy/compose.yaml", "docs/guides/deploy.md")) {
      List<String> hosts = found(file, "(?:-p |\")([\\d.]+:|)\\d+:\\d{4}\\b");
      assertEquals(Set.of("127.0.0.1:"), Set.copyOf(hosts), file);
    }
  }

  @Test
  void aNewClusterGetsUsersForItsCertificates() throws IOException {
    for (String file : List.of("apexkv@.service", "compose.yaml", "kubernetes.yaml")) {
      assertEquals(
          List.of("client:admin,prometheus:monitor"),
          found("deploy/" + file, "(?i)initial.users.*?(\\w+:\\w+,[\\w:,]+)"),
          file);
    }
  }

  @Test
  void composeGivesEachServiceOnlyItsOwnSecrets() throws IOException {
    assertEquals(List.of("key"), servicesThatMount("key"));
    assertEquals(List.of("key", "node1", "node2", "node3"), servicesThatMount("node-secrets"));
    assertEquals(List.of("key", "prometheus"), servicesThatMount("prometheus-secrets"));
    assertCopiesOnlyWhatIsUsed("/export/node", "deploy/compose.yaml");
    assertCopiesOnlyWhatIsUsed("/export/prometheus", "deploy/compose/prometheus.yml");
  }

  private static void assertCopiesOnlyWhatIsUsed(String mountPoint, String config)
      throws IOException {
    String copied = String.join(" ", found("deploy/compose.yaml", "cp (.*) " + mountPoint));
    assertEquals(Set.copyOf(found(config, "/key/([\\w.-]+)")), Set.of(copied.split(" ")));
    assertTrue(found("deploy/Dockerfile", "--chown=10001.* (.*)").contains(mountPoint));
  }

  private static List<String> servicesThatMount(String volume) throws IOException {
    Map<String, Map<String, Map<String, List<String>>>> compose =
        new Yaml().load(Files.readString(Path.of("../../deploy/compose.yaml")));
    return compose.getOrDefault("services", Map.of()).entrySet().stream()
        .filter(
            service ->
                service.getValue().getOrDefault("volumes", List.of()).stream()
                    .anyMatch(mount -> mount.startsWith(volume + ":")))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The first group of each match in a file of the repository. */
  private static List<String> found(String file, String pattern) throws IOException {
    String text = Files.readString(Path.of("../..", file));
    return Pattern.compile(pattern).matcher(text).results().map(one -> one.group(1)).toList();
  }
}
