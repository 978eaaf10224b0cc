package io.apexkv.server.protocol.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random commands and damaged bytes for a real node. {@code -Dfuzz.seeds=N} runs more of them. */
@Tag("full")
@Tag("long")
class RedisFuzzTest {

  private static final int SEEDS = Integer.getInteger("fuzz.seeds", 300);
  private static final int COMMANDS = 30;

  private static final List<String> KEYS = List.of("a", "b", "{a}c", "d");

  private static final List<String> ARGUMENTS =
      List.of(
          ("0 1 2 3 -1 100000 9223372036854775807 -9223372036854775808 NX XX GET EX PXAT KEEPTTL GT"
                  + " LT MATCH COUNT TYPE INFO HELP SETNAME AUTH * [ [^ [a- \\ ?* \" \r\n"
                  + " \0 \u00ff ")
              .split(" ", -1));

  private static final Pattern TEXT_REPLY =
      Pattern.compile("(?s)PONG|OK|DELETED|NOT_FOUND|KEYS|(KEYS|VALUE|ERROR) .*");

  @AutoClose private static RedisNodes nodes;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    nodes = new RedisNodes(folder, 1, 2);
  }

  private static String[] command(Random random) {
    RedisCommand command = RedisCommand.ALL.get(random.nextInt(RedisCommand.ALL.size()));
    if (command == RedisCommand.QUIT || random.nextInt(12) == 0) {
      command = random.nextInt(3) == 0 ? RedisCommand.MULTI : RedisCommand.EXEC;
    }
    int count = Math.abs(command.arity) + (command.arity < 0 ? random.nextInt(4) : 0);
    List<String> words = new ArrayList<>(List.of(command.name()));
    while (words.size() < (random.nextInt(40) == 0 ? count + 1 : count)) {
      List<String> from = random.nextInt(4) < (words.size() == 1 ? 3 : 1) ? KEYS : ARGUMENTS;
      String word = from.get(random.nextInt(from.size()));
      words.add(random.nextInt(60) == 0 ? word.repeat(random.nextInt(5_000)) : word);
    }
    return words.toArray(String[]::new);
  }

  @Test
  void eachCommandGetsExactlyOneValidReply() throws IOException {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      try (RedisSocket client = nodes.connect(1)) {
        StringBuilder bytes = new StringBuilder();
        for (int i = 0; i < COMMANDS; i++) {
          bytes.append(RedisSocket.array(command(random)));
        }
        sendInPieces(client, bytes.toString(), random);
        for (int i = 0; i < COMMANDS; i++) {
          String reply = client.reply();
          assertTrue(!reply.contains("MALFORMED"), "seed " + seed + ": " + reply);
        }
        assertEquals("", client.rest(), "seed " + seed);
      }
    }
  }

  @Test
  void eachLineOfTextGetsExactlyOneLine() throws IOException {
    List<String> verbs = List.of("PING", "SET", "GET", "DEL", "KEYS", "set", "MULTI", "DANCE");
    for (int seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      StringBuilder lines = new StringBuilder();
      for (int i = 0; i < COMMANDS; i++) {
        String[] words = command(random);
        words[0] = verbs.get(random.nextInt(verbs.size()));
        String line = String.join(" ", words).replace("\r\n", "\r-");
        if (line.length() >= CommandFramer.MOST_LINE_BYTES) {
          line = "PING"; // the other would end the connection
        }
        lines.append(line).append('\n');
      }
      try (RedisSocket client = nodes.connect(1)) {
        sendInPieces(client, lines.toString(), random);
        for (int i = 0; i < COMMANDS; i++) {
          String reply = client.line();
          assertTrue(TEXT_REPLY.matcher(reply).matches(), "seed " + seed + ": " + reply);
        }
        assertEquals("", client.rest(), "seed " + seed);
      }
    }
  }

  @Test
  void noBytesStopTheNodeOrLeaveAConnectionHanging() throws IOException {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      try (RedisSocket client = nodes.connect(1)) {
        sendInPieces(client, damaged(random), random);
        client.rest();
      }
      try (RedisSocket other = nodes.connect(1)) {
        assertEquals("+OK", other.call("SET a 1"), "after seed " + seed);
      }
    }
  }

  private static String damaged(Random random) {
    StringBuilder bytes = new StringBuilder("\n");
    for (int i = 0; i < COMMANDS; i++) {
      String[] words = command(random);
      bytes.append(
          switch (random.nextInt(3)) {
            case 0 -> RedisSocket.array(words);
            case 1 -> String.join(" ", words) + "\r\n";
            default -> String.join(" ", words) + "\n";
          });
    }
    for (int i = random.nextInt(6); i > 0; i--) {
      int at = 1 + random.nextInt(bytes.length() - 1);
      switch (random.nextInt(3)) {
        case 0 -> bytes.deleteCharAt(at);
        case 1 -> bytes.setCharAt(at, (char) random.nextInt(256));
        default -> bytes.insert(at, "*$-09\r\n \"'\\".charAt(random.nextInt(11)));
      }
    }
    return bytes.toString();
  }

  private static void sendInPieces(RedisSocket client, String bytes, Random random)
      throws IOException {
    int at = 0;
    while (at < bytes.length()) {
      int end = Math.min(bytes.length(), at + 1 + random.nextInt(1 << random.nextInt(14)));
      client.send(bytes.substring(at, end));
      at = end;
    }
    client.socket.shutdownOutput();
  }
}
