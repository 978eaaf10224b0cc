package io.apexkv.cli.exchange;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apexkv.cli.exchange.RedisConnection.RedisReply;
import io.apexkv.cli.local.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A real {@code redis-server} on loopback, which stores nothing on disk. */
final class SpawnedRedis implements AutoCloseable {

  private final Process process;
  private final RedisUrl url;
  private final RedisConnection link;

  private SpawnedRedis(Process process, RedisUrl url) throws IOException {
    this.process = process;
    this.url = url;
    link = RedisConnection.connect(url, new RedisTlsOptions(), Duration.ofMinutes(2));
  }

  /** Skips the test if the program is not on the PATH. */
  static SpawnedRedis startOrSkip(Path directory, String password, String... moreSettings)
      throws IOException, InterruptedException {
    int port = Ports.oneFree();
    Path settings =
        Files.writeString(
            directory.resolve("redis.conf"),
            "bind 127.0.0.1\nport %d\nsave \"\"\nrequirepass %s\n".formatted(port, password)
                + String.join("\n", moreSettings));
    Path log = directory.resolve("redis.log");
    Process process;
    try {
      process =
          new ProcessBuilder("redis-server", settings.toString())
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException missing) {
      return abort("this test needs redis-server: " + missing.getMessage());
    }
    try {
      while (!Files.readString(log).contains("Ready to accept connections")) {
        assertTrue(process.isAlive(), Files.readString(log));
        Thread.sleep(10);
      }
      SpawnedRedis redis =
          new SpawnedRedis(process, new RedisUrl(false, "127.0.0.1", port, null, "", null));
      redis.run("AUTH", password);
      return redis;
    } catch (IOException | InterruptedException | AssertionError failed) {
      process.destroyForcibly();
      throw failed;
    }
  }

  String address() {
    return url.toString();
  }

  void run(String... words) throws IOException {
    RedisReply reply = link.ask(words);
    assertFalse(reply.isError(), reply::text);
  }

  void awaitInfo(String text) throws IOException, InterruptedException {
    while (!link.ask("INFO").text().contains(text)) {
      Thread.sleep(10);
    }
  }

  @Override
  public void close() throws IOException {
    try (link) {
      process.destroyForcibly().onExit().join();
    }
  }
}
