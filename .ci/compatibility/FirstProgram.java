import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.ClusterDescription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/**
 * {@code FirstProgram SERVERS NAME}: uses only what every release's Java client has, on a cluster
 * of several groups. It prints "counting", and then counts until its standard input ends. Nodes may
 * be killed meanwhile. Its last line is what the key {@code NAME:{0}:count} must hold.
 */
public final class FirstProgram {

  /** So many that each group has some, and that most would be elsewhere without their braces. */
  private static final int KEYS = 24;

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private FirstProgram() {}

  public static void main(String[] args) throws Exception {
    try (ApexClient plain =
            ApexClient.builder(args[0])
                .timeout(PATIENCE)
                .attemptTimeout(PATIENCE)
                .withoutSessions()
                .build();
        ApexClient client = ApexClient.builder(args[0]).timeout(PATIENCE).build()) {
      askEachNode(client);
      for (int i = 0; i < KEYS; i++) {
        for (String key : List.of(args[1] + ":" + i, args[1] + ":{" + i + "}")) {
          useKey(client, plain, key);
          useKey(plain, client, key);
        }
      }
      System.out.println("counting");
      System.out.println(count(client, args[1]));
    }
  }

  private static void askEachNode(ApexClient client) {
    ClusterDescription any = client.describe();
    expect(true, any.groups().size() > 1, "several groups");
    for (ClusterDescription.Member member : any.members()) {
      client.ping(member.address());
      expect(member.node(), client.describe(member.address()).node(), "the node at an address");
      expect(true, client.metrics(member.address()).gets() >= 0, "metrics");
    }
  }

  private static void useKey(ApexClient writer, ApexClient reader, String key) {
    expect(true, writer.compareAndSet(key, null, "a"), key + " is created");
    expect(false, writer.compareAndSet(key, "x", "b"), key + " is compared");
    writer.put(key, "c");
    expect(Optional.of("c"), reader.get(key), key);
    expect(true, writer.delete(key), key + " is deleted");
    expect(Optional.empty(), reader.get(key), key);
  }

  /** A write that is lost or applied twice makes a comparison fail. An unknown one throws. */
  private static int count(ApexClient client, String name) {
    CompletableFuture<Void> end = CompletableFuture.runAsync(FirstProgram::awaitEndOfInput);
    int count = 0;
    do {
      byte[] expected = count == 0 ? null : bytes("" + count);
      count++;
      List<CompletableFuture<Boolean>> writes = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        byte[] key = bytes(name + ":{" + i + "}:count");
        writes.add(client.compareAndSetAsync(key, expected, bytes("" + count)));
      }
      for (CompletableFuture<Boolean> write : writes) {
        expect(true, write.join(), "the step to " + count);
      }
    } while (!end.isDone());
    return count;
  }

  private static void awaitEndOfInput() {
    new Scanner(System.in, UTF_8).forEachRemaining(word -> {});
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void expect(Object expected, Object got, String what) {
    if (!Objects.equals(expected, got)) {
      throw new AssertionError(what + ": expected " + expected + ", but got " + got);
    }
  }
}
