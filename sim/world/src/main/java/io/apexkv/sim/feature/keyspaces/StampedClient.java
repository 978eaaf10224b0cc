package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.feature.keyspaces.StampedCall.Verb;
import io.apexkv.sim.feature.keyspaces.StampedCall.Wish;
import io.apexkv.sim.world.World;
import java.util.List;

/**
 * Reads, writes and deletes keys of the quorum keyspaces, at one node after another.
 *
 * <p>A later write would hide what went wrong with an earlier one. So each key is written only for
 * a short time, by all clients together, and is read until the end.
 */
final class StampedClient extends SimClient {
  private static final long MEAN_THINK_NANOS = 12_000_000;

  /** So many keys are written at a time. The oldest makes way for a new one after each period. */
  private static final int OPEN_KEYS = 3;

  private static final long PERIOD_NANOS = 60_000_000;
  private static final int LONGEST_PIPELINE = 4;
  private static final int MOST_PENDING = 12;
  private static final int USUAL_VALUE_BYTES = 40;

  private final List<UsedKeyspace> keyspaces;
  private final int client;
  private final Prng prng;
  private @Nullable StampedLink link;
  private long links;
  private long values;
  private boolean isMoving;

  /** It is cut off together with one of the other clients. */
  StampedClient(World world, List<UsedKeyspace> keyspaces, int client) {
    super(world);
    this.keyspaces = keyspaces;
    this.client = client;
    prng = new Prng(world.luck().draw(Purpose.KEYSPACES, client, 0, 0));
  }

  @Override
  public void start() {
    later(thinkNanos(prng, MEAN_THINK_NANOS), this::act);
  }

  @Override
  public int pending() {
    return link == null ? 0 : link.pending();
  }

  private void act() {
    StampedLink present = link;
    if (present == null || present.isClosed()) {
      connect();
    } else if (isMoving && (present.pending() == 0 || prng.chance(1, 32))) {
      present.close();
      connect();
    } else if (!isMoving && present.isOpen()) {
      ask(present);
      isMoving = present.pending() >= MOST_PENDING || prng.chance(1, 50);
    }
    start();
  }

  private void connect() {
    int endpoint = client % (world.plan().workload().clients() + 1);
    int node = 1 + (int) prng.below(world.size());
    long number = (long) client << 32 | ++links;
    isMoving = false;
    link = new StampedLink(world, endpoint, node, number, prng.chance(1, 3), this::heard);
  }

  private void heard(String error) {
    isMoving |= !error.isEmpty() && prng.chance(1, 4);
  }

  private void ask(StampedLink to) {
    UsedKeyspace keyspace = keyspaces.get((int) prng.below(keyspaces.size()));
    long oldestOpen = world.nowNanos() / PERIOD_NANOS;
    if (prng.chance(1, 3)) {
      long back = prng.below(1 + (prng.chance(1, 2) ? oldestOpen : Math.min(oldestOpen, 10)));
      to.send(keyspace, new Wish(Verb.GET, "k" + (oldestOpen - back), ""));
      return;
    }
    // One key is written all the time, so that it is deleted, forgotten and written again.
    String key = prng.chance(1, 32) ? "often" : "k" + (oldestOpen + prng.below(OPEN_KEYS));
    for (long left = prng.chance(1, 8) ? 2 + prng.below(LONGEST_PIPELINE - 1) : 1;
        left > 0;
        left--) {
      to.send(keyspace, wish(key));
    }
  }

  /**
   * A server has removed a tombstone or hint. Sometimes writes its key while the others do the
   * same. Half of the keys are spared, because a write would hide their resurrection.
   */
  void raceRemoval(UsedKeyspace keyspace, String key) {
    if (key.hashCode() % 2 == 0) {
      later(
          prng.below(world.plan().cluster().timing().heartbeatNanos()),
          () -> {
            if (link != null
                && link.isOpen()
                && link.pending() < MOST_PENDING
                && prng.chance(1, 2)) {
              link.send(keyspace, new Wish(Verb.PUT, key, value()));
              link.send(keyspace, wish(key));
            }
          });
    }
  }

  private Wish wish(String key) {
    if (prng.chance(1, 2)) {
      return new Wish(Verb.GET, key, "");
    }
    return prng.chance(2, 5) ? new Wish(Verb.DEL, key, "") : new Wish(Verb.PUT, key, value());
  }

  /** A small memory has no room for long ones, since most keys stay. */
  private String value() {
    String name = "c" + client + "." + ++values;
    boolean isLong = prng.chance(1, 50) && !world.plan().cluster().hasFewChunks();
    int most = isLong ? world.plan().cluster().limits().maxValueBytes() : USUAL_VALUE_BYTES;
    int bytes =
        isLong && sendsUncommonRequests() && prng.chance(1, 2) ? most : 1 + (int) prng.below(most);
    return name + " ".repeat(Math.max(0, bytes - name.length()));
  }
}
