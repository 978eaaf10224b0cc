package io.apexkv.server.access;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Secret;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Checks passwords on one thread of its own, because each check takes several election timeouts.
 * Results are cached, also negative ones: a client with a revoked password keeps sending it. For
 * any thread.
 */
final class PasswordVerifier {

  static final int MAX_WAITING = 32;
  static final int MAX_PER_ADDRESS = 4;

  private static final int MAX_CACHED = 16_384;

  /** One password attempt. It holds only a digest, to keep the password out of heap dumps. */
  private record Attempt(Secret secret, String digest) {}

  private record Check(InetAddress from, CompletableFuture<Optional<Secret>> match) {}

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
  private final Map<List<Attempt>, Check> waiting = new HashMap<>();
  private final SequencedSet<Attempt> verified = new LinkedHashSet<>();

  /** A separate cache, so that wrong guesses never evict a right password. */
  private final SequencedSet<Attempt> disproven = new LinkedHashSet<>();

  /** Which of a user's password hashes matches, if any; null if too many checks wait. */
  synchronized @Nullable CompletableFuture<Optional<Secret>> check(
      InetAddress from, String user, List<Secret> hashes, String password) {
    String digest = Secrets.sha256(salt + Secrets.sha256(user) + password);
    List<Attempt> guesses = hashes.stream().map(hash -> new Attempt(hash, digest)).toList();
    Optional<Secret> cached =
        guesses.stream().filter(verified::contains).map(Attempt::secret).findAny();
    if (cached.isPresent() || disproven.containsAll(guesses)) {
      return CompletableFuture.completedFuture(cached);
    }
    Check same = waiting.get(guesses);
    if (same != null) {
      return same.match();
    }
    long ofAddress = waiting.values().stream().filter(check -> check.from().equals(from)).count();
    if (waiting.size() >= MAX_WAITING || ofAddress >= MAX_PER_ADDRESS) {
      return null;
    }
    var match = CompletableFuture.supplyAsync(() -> verify(guesses, password), worker);
    waiting.put(guesses, new Check(from, match));
    return match;
  }

  private Optional<Secret> verify(List<Attempt> guesses, String password) {
    Optional<Attempt> right =
        guesses.stream()
            .filter(attempt -> Secrets.isPassword(attempt.secret(), password))
            .findFirst();
    synchronized (this) {
      waiting.remove(guesses);
      SequencedSet<Attempt> cache = right.isPresent() ? verified : disproven;
      cache.addAll(right.map(List::of).orElse(guesses));
      while (cache.size() > MAX_CACHED) {
        cache.removeFirst();
      }
    }
    return right.map(Attempt::secret);
  }
}
