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
final class Passwords {

  static final int MOST_WAITING = 32;
  static final int MOST_OF_ONE_ADDRESS = 4;

  private static final int MAX_CACHED = 16_384;

  /** One guess for one user. It has no password, so a dump of the heap does not either. */
  private record Guess(Secret secret, String digest) {}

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
  private final Map<List<Guess>, Check> waiting = new HashMap<>();
  private final SequencedSet<Guess> proven = new LinkedHashSet<>();

  /** A separate cache, so that wrong guesses never evict a right password. */
  private final SequencedSet<Guess> disproven = new LinkedHashSet<>();

  /** Which of a user's password hashes matches, if any; null if too many checks wait. */
  synchronized @Nullable CompletableFuture<Optional<Secret>> check(
      InetAddress from, String user, List<Secret> hashes, String password) {
    String digest = Secrets.sha256(salt + Secrets.sha256(user) + password);
    List<Guess> guesses = hashes.stream().map(hash -> new Guess(hash, digest)).toList();
    Optional<Secret> cached =
        guesses.stream().filter(proven::contains).map(Guess::secret).findAny();
    if (cached.isPresent() || disproven.containsAll(guesses)) {
      return CompletableFuture.completedFuture(cached);
    }
    Check same = waiting.get(guesses);
    if (same != null) {
      return same.match();
    }
    long ofAddress = waiting.values().stream().filter(check -> check.from().equals(from)).count();
    if (waiting.size() >= MOST_WAITING || ofAddress >= MOST_OF_ONE_ADDRESS) {
      return null;
    }
    var match = CompletableFuture.supplyAsync(() -> verify(guesses, password), worker);
    waiting.put(guesses, new Check(from, match));
    return match;
  }

  private Optional<Secret> verify(List<Guess> guesses, String password) {
    Optional<Guess> right =
        guesses.stream().filter(guess -> Secrets.isPassword(guess.secret(), password)).findFirst();
    synchronized (this) {
      waiting.remove(guesses);
      SequencedSet<Guess> cache = right.isPresent() ? proven : disproven;
      cache.addAll(right.map(List::of).orElse(guesses));
      while (cache.size() > MAX_CACHED) {
        cache.removeFirst();
      }
    }
    return right.map(Guess::secret);
  }
}
