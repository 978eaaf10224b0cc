package io.apexkv.sim.feature.locks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.oracle.SessionsInUse;
import io.apexkv.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * A careless user of one lock and of leases, on keys that only such clients use. It writes with its
 * token before its turn and after its time, forgets to renew and to unlock, and takes keys from the
 * leases of others. The server has to keep order all the same.
 */
final class LockClient extends SimClient {

  private static final String LOCK = "l{lock}";
  private static final String COUNTER = "l{lock}n";
  private static final List<String> LEASES = List.of("l{lease}1", "l{lease}2");
  private static final List<String> LEASED = List.of("l{lease}a", "l{lease}b", "l{lease}c");
  private static final String COLD_LEASE = "l{lease}cold";
  private static final String COLD_KEY = "l{lease}z";
  private static final Duration COLD_TTL = Duration.ofSeconds(1);
  private static final long MEAN_THINK_NANOS = 30_000_000;
  private static final int LOSES_ONE_IN = 40;

  private final TransactionJournal journal;
  private final Prng prng;
  private final CoreDriver core;
  private final int number;

  /** The last token and lease that it was told; 0 if it has given them up. */
  private long token;

  private long lease;
  private String leaseName = LEASES.getFirst();
  private int written;

  /**
   * @param number among the clients of locks, from 0
   * @param endpoint its place in the network, which it may share with others
   */
  LockClient(
      World world, TransactionJournal journal, SessionsInUse sessions, int number, int endpoint) {
    super(world);
    this.journal = journal;
    this.number = number;
    prng = new Prng(world.luck().draw(Purpose.TRANSACTIONS, number, 1, 0));
    core = new CoreDriver(world, sessions, endpoint, 2).mayUseOnePort();
  }

  @Override
  public void start() {
    think(this::useLock);
    think(this::useLease);
    if (hasColdLease()) {
      think(this::grantColdLease);
    }
  }

  @Override
  public int sessions() {
    return 1;
  }

  /** Deletes every key. Its session then keeps no more results that take memory. */
  @Override
  public void deleteAll() {
    invoke(new Transaction().delete(COUNTER).delete(LOCK), outcome -> {});
    Transaction deletions = new Transaction();
    LEASES.forEach(deletions::delete);
    LEASED.forEach(deletions::delete);
    if (hasColdLease()) {
      deletions.delete(COLD_LEASE).delete(COLD_KEY);
    }
    invoke(deletions, outcome -> {});
  }

  private void think(Runnable action) {
    later(thinkNanos(prng, MEAN_THINK_NANOS), action);
  }

  private void useLock() {
    Transaction next = new Transaction();
    long used = token;
    long choice = used == 0 ? 0 : prng.below(12);
    if (choice == 0) {
      next.takeTicket(LOCK, timeToLive());
    } else if (choice <= 2) {
      next.dropTicket(LOCK, used);
      token = choice == 1 ? 0 : token;
    } else if (choice <= 5) {
      next.renewTicket(LOCK, used);
    } else if (choice == 6) {
      next.ifAbsent(COUNTER).whileHolding(LOCK, used).get(COUNTER).otherwise().delete(COUNTER);
    } else if (choice == 7) {
      next.ifPresent(LOCK).whileHolding(LOCK, used).increment(COUNTER, 1);
    } else {
      next.whileHolding(LOCK, used).increment(COUNTER, 1);
    }
    invoke(
        next,
        outcome -> {
          if (outcome instanceof TransactionResult result && choice <= 5) {
            token = result.get(0).found() ? token : 0;
            token = choice == 0 ? result.get(0).version() : token;
          } else if (outcome instanceof TransactionResult) {
            world.mark(LockFeature.WRITE_UNDER_LOCK);
          } else if (outcome instanceof Outcome.Failed(String why)
              && ErrorCause.FENCED.matches(why)) {
            world.mark(LockFeature.WRITE_FENCED);
          }
          think(this::useLock);
        });
  }

  private void useLease() {
    int choice = lease == 0 ? 0 : (int) prng.below(20);
    if (choice == 0) {
      leaseName = oneOf(LEASES);
    }
    Completion then =
        outcome -> {
          if (outcome instanceof TransactionResult result && choice == 0) {
            lease = result.get(0).version();
          } else if (outcome instanceof Outcome.Failed(String why)
              && (ErrorCause.LEASE_ENDED.matches(why) || ErrorCause.LEASE_FULL.matches(why))) {
            world.mark(LockFeature.LEASE_ENDED);
            lease = 0;
          }
          think(this::useLease);
        };
    if (choice > 0 && sendsUncommonRequests() && prng.chance(1, 6)) {
      ClientRequest request = detach(oneOf(prng.chance(1, 5) ? LEASES : LEASED).getBytes(UTF_8));
      invoke(request, Objects.requireNonNull(request.meaning()), then);
    } else if (choice >= 17) {
      String key = oneOf(LEASED);
      ReadFrom from = choice == 17 ? ReadFrom.ANY_REPLICA : ReadFrom.LEADER;
      invoke(ClientRequest.getItem(key.getBytes(UTF_8), from), new Transaction().get(key), then);
    } else {
      invoke(onLease(choice), then);
    }
  }

  private boolean hasColdLease() {
    return number == 0 && world.plan().workload().isDense();
  }

  /** The other leases change so often that their keys hardly ever leave the memtable. */
  private void grantColdLease() {
    invoke(
        new Transaction().grant(COLD_LEASE, COLD_TTL),
        outcome -> {
          if (outcome instanceof TransactionResult granted) {
            long id = granted.get(0).version();
            useColdLease(
                id, new Transaction().inLease(COLD_LEASE, id).putLeased(COLD_KEY, newValue()));
          } else {
            think(this::grantColdLease);
          }
        });
  }

  private void useColdLease(long id, Transaction use) {
    Transaction own = new Transaction().inLease(COLD_LEASE, id);
    Transaction next = prng.chance(1, 8) ? own.revoke(COLD_LEASE) : own.renew(COLD_LEASE, COLD_TTL);
    invoke(
        use,
        outcome -> {
          think(() -> invoke(new Transaction().timeToLive(COLD_KEY), _ -> {}));
          if (outcome instanceof TransactionResult) {
            later(1 + prng.below(COLD_TTL.toNanos() / 3), () -> useColdLease(id, next));
          } else {
            think(this::grantColdLease);
          }
        });
  }

  /** A write that takes a key out of its lease. */
  private ClientRequest detach(byte[] key) {
    return switch ((int) prng.below(3)) {
      case 0 -> ClientRequest.put(key, newValue().getBytes(UTF_8));
      case 1 -> ClientRequest.delete(key);
      default -> ClientRequest.transact(new Transaction().persist(key));
    };
  }

  private Transaction onLease(int choice) {
    Transaction own = new Transaction();
    if (choice == 0) {
      return own.grant(leaseName, timeToLive());
    }
    if (choice % 2 == 0) {
      own.ifPresent(leaseName);
    }
    own.inLease(leaseName, lease);
    Transaction plain = new Transaction();
    return switch (choice) {
      case 1 -> own.revoke(leaseName);
      case 2, 3, 4, 5 -> own.renew(leaseName, timeToLive());
      case 6, 7, 8 -> own.putLeased(oneOf(LEASED), newValue());
      case 9 -> own.putLeased(oneOf(LEASED), newValue()).putLeased(oneOf(LEASED), newValue());
      case 10 -> plain.put(oneOf(LEASED), newValue());
      case 11 -> plain.append(oneOf(LEASED), "+");
      case 12 -> plain.expire(oneOf(LEASED), timeToLive());
      case 13 -> plain.renew(oneOf(LEASED), timeToLive());
      default -> {
        LEASES.forEach(plain::get);
        LEASED.forEach(plain::get);
        yield plain;
      }
    };
  }

  /** Mostly a few requests long; some outlive an election. */
  private Duration timeToLive() {
    return Duration.ofMillis(20 + prng.below(prng.chance(1, 16) ? 1500 : 300));
  }

  private String oneOf(List<String> keys) {
    return keys.get((int) prng.below(keys.size()));
  }

  private String newValue() {
    return "l" + number + "-" + ++written;
  }

  private void invoke(Transaction transaction, Completion then) {
    invoke(ClientRequest.transact(transaction), transaction, then);
  }

  private void invoke(ClientRequest request, Transaction meaning, Completion then) {
    if (prng.chance(1, LOSES_ONE_IN)) {
      core.loseNextAnswer();
    }
    int submission = journal.invoked(meaning);
    submit(
        core,
        request,
        outcome -> {
          journal.ended(submission, outcome);
          then.completed(outcome);
        });
  }
}
