package io.apexkv.bench.rivals;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A cluster of one member with etcd's default settings, from its first start on. */
public final class SoleMember implements Closeable {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final long START_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final byte[] PUT =
      "{\"key\":\"YQ==\",\"value\":\"%s\"}"
          .formatted(Base64.getEncoder().encodeToString(new byte[2000]))
          .getBytes(StandardCharsets.US_ASCII);

  private final Programs programs;
  private final List<String> command;
  private final int port;
  private volatile Process process;
  private double startSeconds;

  /**
   * Starts the member, and waits for its first write.
   *
   * @param commandOf takes the client port and the peer port
   */
  SoleMember(Path parent, Function<List<Integer>, List<String>> commandOf) throws IOException {
    programs = new Programs(parent, "member");
    List<Integer> ports = Programs.freePorts(2);
    port = ports.getFirst();
    command = commandOf.apply(ports);
    process = start();
  }

  /** Each variable is NAME=VALUE, for the member's environment. */
  public static SoleMember ofApex(Path parent, String... variables) throws IOException {
    return new SoleMember(parent, ports -> commandOf(variables, Etcd.apexProgram(), ports));
  }

  public static SoleMember ofEtcd(Path parent, String... variables) throws IOException {
    List<String> program = List.of(Objects.toString(Programs.find(Etcd.PROGRAM)));
    return new SoleMember(parent, ports -> commandOf(variables, program, ports));
  }

  private static List<String> commandOf(
      String[] variables, List<String> program, List<Integer> ports) {
    String peers = "http://127.0.0.1:" + ports.getLast();
    List<String> command = new ArrayList<>(List.of("env"));
    command.addAll(List.of(variables));
    command.addAll(program);
    command.addAll(Etcd.urlFlags("http://127.0.0.1:" + ports.getFirst(), peers));
    command.addAll(List.of("--data-dir=data", "--initial-cluster=default=" + peers));
    return command;
  }

  /** Sends SIGTERM, and waits for the exit, at most as long as for a start. */
  void stop() {
    process.destroy();
    process.onExit().completeOnTimeout(process, START_TIMEOUT_NANOS, TimeUnit.NANOSECONDS).join();
  }

  /** Sends SIGKILL, starts the member again, and waits for its first write. */
  public void restart() throws IOException {
    process.destroyForcibly().onExit().join();
    process = start();
  }

  private Process start() throws IOException {
    long beganNanos = System.nanoTime();
    Process started = programs.start(command);
    while (true) {
      try {
        put();
        startSeconds = (System.nanoTime() - beganNanos) / 1e9;
        return started;
      } catch (IOException notYet) {
        if (!started.isAlive() || System.nanoTime() - beganNanos > START_TIMEOUT_NANOS) {
          throw programs.giveUp(new IOException("the member does not serve", notYet));
        }
        Programs.pause();
      }
    }
  }

  /** Writes 2,000 bytes through the JSON gateway, on a connection that stays open. */
  public void put() throws IOException {
    var call =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + port + "/v3/kv/put").toURL().openConnection();
    call.setReadTimeout(TIMEOUT_MILLIS);
    call.setDoOutput(true);
    try (OutputStream body = call.getOutputStream()) {
      body.write(PUT);
    }
    try (InputStream response = call.getInputStream()) { // throws for an error status
      response.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** From the latest launch to the first acknowledged write. */
  public double startSeconds() {
    return startSeconds;
  }

  public int port() {
    return port;
  }

  public long pid() {
    return process.pid();
  }

  @Override
  public void close() throws IOException {
    programs.close();
  }
}
