package io.apexkv.bench.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.bench.growth.Script.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ScriptTest {

  /** The words of a request that are commands: the first, and each after an ampersand. */
  private static final Pattern COMMAND = Pattern.compile("(?<=^|& )\\w+");

  private static final Map<String, String> UNTIMED_CALLS =
      Map.of(
          "Progress", "only jetcd's schema has it; the request is a message of Watch",
          "Observe", "etcd-observe times its messages",
          "MemberPromote", "it needs a second running member",
          "MoveLeader", "it needs a second running member");

  private static final Map<String, String> UNTIMED_COMMANDS =
      Map.of(
          "FLUSHDB", "it is FLUSHALL, because there is one database",
          "DISCARD", "it only resets the connection",
          "UNWATCH", "it only resets the connection",
          "SCRIPT", "every node has its scripts, so it touches no data");

  private static Stream<Section> sections() throws IOException {
    return Script.all().stream().flatMap(script -> script.sections().stream());
  }

  /** Those of the commands that no operation times beside the peer. */
  private static Set<String> untimed(String client, Collection<String> commands)
      throws IOException {
    Set<String> untimed = new TreeSet<>(commands);
    sections()
        .filter(section -> section.client().equals(client) && section.has("peer"))
        .flatMap(one -> one.operations().stream().flatMap(name -> one.steps(name).stream()))
        .flatMap(step -> COMMAND.matcher(step.request()).results())
        .forEach(command -> untimed.remove(command.group()));
    return untimed;
  }

  @Test
  @Tag("check")
  void everyCallOfEtcdHasARowOrAReason() throws IOException {
    assertEquals(UNTIMED_CALLS.keySet(), untimed("etcd", EtcdSession.METHODS.keySet()));
  }

  @Test
  @Tag("check")
  void everyRedisCommandOfTheManualThatTouchesDataHasARowOrAReason() throws IOException {
    Set<String> commands =
        Files.readAllLines(Path.of("../../docs/reference/redis.md")).stream()
            .dropWhile(line -> !line.equals("| kind | commands |"))
            .takeWhile(line -> !line.isEmpty())
            .filter(line -> !line.matches("\\| (connection|server) .*"))
            .map(line -> line.replaceAll("\\(.*?\\)", ""))
            .flatMap(line -> Pattern.compile("[A-Z]{3,}").matcher(line).results())
            .map(MatchResult::group)
            .collect(Collectors.toSet());
    assertEquals(UNTIMED_COMMANDS.keySet(), untimed("redis", commands));
  }

  @Test
  void namesAreUniqueAndFitTheTable() throws IOException {
    List<String> names = sections().flatMap(section -> section.operations().stream()).toList();
    assertEquals(names.size(), Set.copyOf(names).size());
    assertEquals(List.of(), names.stream().filter(name -> name.length() > 20).toList());
  }

  @Test
  void theKindsOfTheLastReleaseRemain() throws IOException {
    List<String> names = sections().flatMap(section -> section.operations().stream()).toList();
    String released =
        "get put txn ttl lock watch scan http-get http-list redis-mget redis-exists redis-mset"
            + " redis-scan redis-dbsize redis-keys lease-renew queue-head key-page lease-expiry"
            + " redis-flush quorum-get quorum-put quorum-scan etcd-get etcd-put etcd-txn etcd-lease"
            + " etcd-range etcd-count etcd-list etcd-compare etcd-delete etcd-emptied etcd-compact";
    assertTrue(names.containsAll(List.of(released.split(" ", -1))));
  }

  @Test
  void aDriverSectionServesEachLanguage() {
    Script script =
        Script.parse("x", "[driver 50 bytes]\nput: 1 PUT a $b => OK\n    2 GET a ~> VALUE .*");
    Section python = script.sections().get(1);
    assertEquals(List.of("python-put"), python.chosen(List.of("py")));
    assertEquals(List.of(), python.chosen(List.of("put")));
    assertEquals(
        new Script.Step("2", "GET a", true, "VALUE .*"), python.steps("python-put").get(1));
  }

  @Test
  void repetitionsContinueTheNumbersOfEarlierRequests() {
    Variables variables = new Variables(10, 1000, Map.of("p", "7"));
    assertEquals(
        "MSET k/1000000006 7 k/1000000007 7 end 10",
        variables.expand("MSET <$n/5|k/$i $p> end $k/100", 3));
  }

  @Test
  void aWrongAnswerFails() throws IOException {
    try (Session.Serial echo =
        new Session.Serial() {
          @Override
          public String ask(List<String> words) {
            return words.getLast();
          }

          @Override
          public void close() {}
        }) {
      echo.send(List.of("SET OK & GET 12").iterator(), "OK \\d+");
      List<String> requests = List.of("GET 12", "GET 12x");
      assertThrows(IOException.class, () -> echo.send(requests.iterator(), "\\d+"));
    }
  }
}
