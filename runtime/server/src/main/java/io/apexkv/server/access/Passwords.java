package io.apexkv.server.access;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Secret;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Checks passwords on one thread of its own, because each check takes several election timeouts. A
 * password that was right once is known at once from then on. For any thread.
 */
final class Passwords {

  static final int MOST_WAITING = 32;
  static final int MOST_OF_ONE_ADDRESS = 4;

  private static final int MOST_PROVEN = 16_384;

  /** One guess for one user. It has no password, so a dump of the heap does not either. */
  private record Guess(String user, Secret secret, String digest) {}

  private record Check(InetAddress from, CompletableFuture<Boolean> isRight) {}

  private final String salt = HexFormat.of().formatHex(Secrets.random(16));
  private final Executor worker =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("passwords").daemon().factory());

  // Guarded by this.
  private final Map<Guess, Check> waiting = new HashMap<>();
  private final SequencedSet<Guess> proven = new LinkedHashSet<>();

  /** Whether it is the password of a user's secret; null if too many checks wait. */
  synchronized @Nullable CompletableFuture<Boolean> check(
      InetAddress from, String user, Secret secret, String password) {
    Guess guess = new Guess(user, secret, Secrets.sha256(salt + password));
    if (proven.contains(guess)) {
      return CompletableFuture.completedFuture(true);
    }
    Check same = waiting.get(guess);
    if (same != null) {
      return same.isRight();
    }
    long ofAddress = waiting.values().stream().filter(check -> check.from().equals(from)).count();
    if (waiting.size() >= MOST_WAITING || ofAddress >= MOST_OF_ONE_ADDRESS) {
      return null;
    }
    CompletableFuture<Boolean> isRight =
        CompletableFuture.supplyAsync(
            () -> ended(guess, Secrets.isPassword(secret, password)), worker);
    waiting.put(guess, new Check(from, isRight));
    return isRight;
  }

  private synchronized boolean ended(Guess guess, boolean isRight) {
    waiting.remove(guess);
    if (isRight && proven.add(guess) && proven.size() > MOST_PROVEN) {
      proven.removeFirst();
    }
    return isRight;
  }
}
