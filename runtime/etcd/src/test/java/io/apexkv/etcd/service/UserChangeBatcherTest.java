package io.apexkv.etcd.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.users.UserTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class UserChangeBatcherTest {
  private final List<Write> writes = new ArrayList<>();
  private final List<String> applied = new ArrayList<>();
  private final UserChangeBatcher batcher =
      new UserChangeBatcher(
          change -> {
            writes.add(new Write(change, new CompletableFuture<>()));
            return writes.getLast().done();
          });

  private record Write(UnaryOperator<UserTable> change, CompletableFuture<Boolean> done) {
    void attempt() {
      var _ = change.apply(UserTable.OPEN);
    }
  }

  private CompletableFuture<Boolean> add(String name) {
    return batcher.add(
        table -> {
          applied.add(name);
          return table;
        });
  }

  @Test
  void changesBehindARunningWriteShareTheNextOne() {
    var first = add("a");
    writes.getFirst().attempt();
    var second = add("b");
    writes.getFirst().attempt(); // a retry
    var third = add("c");
    writes.getFirst().done().complete(true);
    assertTrue(first.join());
    assertFalse(second.isDone());

    writes.getLast().attempt();
    writes.getLast().done().complete(true);
    assertTrue(second.join() && third.join());
    assertEquals(2, writes.size());
    assertEquals(List.of("a", "a", "b", "c"), applied);
  }

  @Test
  void aWriteThatFailedBeforeItsFirstAttemptTakesNoMoreChanges() {
    var first = add("a");
    writes.getFirst().done().complete(false);
    assertFalse(first.join());
    assertFalse(add("b").isDone());
  }
}
