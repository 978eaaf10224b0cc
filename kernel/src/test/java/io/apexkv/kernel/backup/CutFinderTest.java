package io.apexkv.kernel.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.backup.client.BackupNetwork;
import io.apexkv.kernel.backup.client.CutFinder;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Searches at one leader whose writes never drain. */
final class CutFinderTest implements BackupNetwork, BackupNetwork.Connection {

  private final ArrayDeque<Runnable> actions = new ArrayDeque<>();
  private final Set<Long> pauses = new LinkedHashSet<>();
  private long nowNanos;

  @Test
  void thePauseDoublesUpToItsMaximum() {
    assertEquals(List.of(0L, 150L, 300L, 600L, 1000L), pausesOfSixSearches(1000));
  }

  @Test
  void aSmallMaximumHoldsFromTheFirstSearch() {
    assertEquals(List.of(0L, 20L), pausesOfSixSearches(20));
  }

  private List<Long> pausesOfSixSearches(int maxMillis) {
    CutFinder finder = new CutFinder(this, 1, maxMillis, _ -> pauses.clear(), _ -> {});
    for (int search = 0; search < 6; search++) {
      finder.search("leader");
      while (!actions.isEmpty()) {
        nowNanos += 10_000_000;
        actions.removeFirst().run();
      }
    }
    return List.copyOf(pauses);
  }

  @Override
  public void ask(int command, Consumer<Response> then, long... fields) {
    boolean isPause = command == ClientCommand.PAUSE_WRITES;
    if (isPause) {
      pauses.add(fields[0]);
    }
    ByteBuffer row = ByteBuffer.allocate(8 * Long.BYTES);
    row.putLong(0, 1).putLong(8, 1).putLong(16, LeaderPosition.BUSY);
    int code = isPause ? ClientAnswer.POSITIONS : ClientAnswer.DESCRIPTION;
    actions.add(() -> then.accept(new Response(code, row, "")));
  }

  @Override
  public void close() {}

  @Override
  public long nowNanos() {
    return nowNanos;
  }

  @Override
  public void after(long delayNanos, Runnable action) {
    actions.add(action);
  }

  @Override
  public List<String> addresses() {
    return List.of("leader");
  }

  @Override
  public Connection connect(String address) {
    return this;
  }

  @Override
  public List<String> leadersIn(ByteBuffer description, String describingAddress) {
    return addresses();
  }
}
