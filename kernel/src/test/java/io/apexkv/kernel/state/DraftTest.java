package io.apexkv.kernel.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.session.PendingTtlReset;
import io.apexkv.kernel.session.SessionTable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.kernel.wire.LockQueue;
import io.apexkv.kernel.wire.Placement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Replicas differ in what their {@link Draft} did last: they have other groups, or were restarted.
 * So a used draft must do exactly what a new one does, for all clauses in any order.
 */
class DraftTest {

  private static final int TRANSACTIONS = 60_000;
  private static final int MOST_VALUE_BYTES = 1000;
  private static final int KEYS = 2;
  private static final List<ClauseKind> MAKERS =
      List.of(ClauseKind.DEL, ClauseKind.GRANT, ClauseKind.LOCK);

  private final Random random = new Random(1);
  private final Slabs slabs = new Slabs(new HeapMemory(64 << 10, 16));
  private final MemoryEngine engine = new MemoryEngine(slabs, MOST_VALUE_BYTES, 1);
  private final TransactionWorkspace workspace =
      new TransactionWorkspace(Placement.dealt(1), Knobs.DEFAULT);
  private final Draft used = workspace.draft;
  private final Transactions transactions =
      new Transactions(
          engine,
          new SessionTable(slabs, (id, evicted) -> {}),
          new LeaseKeys(engine, new TxnRecords(engine, () -> {})),
          workspace);

  @Test
  void aUsedDraftDoesWhatANewOneDoes() throws IllegalAccessException {
    Set<ClauseKind> changed = EnumSet.noneOf(ClauseKind.class);
    for (long index = 1; index <= TRANSACTIONS; index++) {
      ByteBuffer entry = wellFormedEntry(index);
      long logTimeMillis = index;
      Draft fresh = new Draft(new Clauses());
      fresh.parse(entry, 0, entry.limit());
      fresh.make(engine, index, logTimeMillis, PendingTtlReset.NONE);

      scramble();
      used.leases().prepare(0, 0);
      transactions.prefetch(index, entry, 0, entry.limit());
      used.make(engine, index, logTimeMillis, PendingTtlReset.NONE);
      assertEquals(effects(fresh), effects(used), "transaction " + index);
      transactions.giveToSnapshot(() -> true);
      transactions.commit();
      IntStream.range(0, used.clauses().count())
          .filter(used::changes)
          .forEach(clause -> changed.add(used.clauses().kind(clause)));
    }
    for (ClauseKind kind : ClauseKind.values()) {
      assertTrue(changed.contains(kind) || !kind.stores(), kind + " never changed a key");
    }
  }

  /** Leaves in the draft what any other transaction might have left. */
  private void scramble() throws IllegalAccessException {
    for (Field field : Draft.class.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())) {
        continue;
      }
      field.setAccessible(true);
      int leftover = random.nextInt(-2, 2);
      switch (field.get(used)) {
        case Integer _, Long _ -> field.setInt(used, leftover);
        case Boolean _ -> field.setBoolean(used, leftover < 0);
        case int[] numbers -> Arrays.fill(numbers, leftover);
        case long[] numbers -> Arrays.fill(numbers, leftover);
        case boolean[] flags -> Arrays.fill(flags, leftover < 0);
        case ByteBuffer buffer ->
            IntStream.range(0, buffer.limit()).forEach(at -> buffer.put(at, (byte) leftover));
        case null, default -> {} // it keeps what the last transaction left
      }
    }
  }

  private static String effects(Draft draft) {
    if (draft.isOutgrown()) {
      return "outgrown";
    }
    StringBuilder text = new StringBuilder(hex(draft.results(), 0, draft.resultsLength()));
    for (int clause = 0; clause < draft.clauses().count(); clause++) {
      if (draft.changes(clause)) {
        int item = draft.item(clause);
        text.append(' ').append(clause).append('=');
        if (item != Draft.ABSENT) {
          text.append(hex(draft.items(), item, Items.bytes(draft.items(), item)));
        }
      }
    }
    if (draft.leases().changed() != Items.NO_LEASE) {
      text.append(" lease ").append(draft.leases().changed());
      text.append(" until ").append(draft.leases().changedEndMillis());
    }
    return text.toString();
  }

  private static String hex(ByteBuffer buffer, int offset, int length) {
    byte[] bytes = new byte[length];
    buffer.get(offset, bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Its bounds are sometimes too low, as if values had grown since. */
  private ByteBuffer wellFormedEntry(long index) {
    Clauses clauses = new Clauses();
    ByteBuffer entry = ByteBuffer.allocate(300);
    LogEntry.putSessionless(entry, 0, ClientCommand.TXN);
    int clausesBytes;
    do {
      entry.position(LogEntry.OPERATION_PARTS);
      if (random.nextInt(3) == 0) { // else leases and locks would hardly ever exist
        putClause(entry, Clauses.THEN, MAKERS.get(random.nextInt(MAKERS.size())), index);
      } else {
        putSections(entry, index);
      }
      clausesBytes = entry.position() - LogEntry.OPERATION_PARTS;
    } while (clauses.parse(entry, LogEntry.OPERATION_PARTS, clausesBytes, MOST_VALUE_BYTES)
        != null);
    for (int clause = 0; clause < clauses.count(); clause++) {
      entry.putInt(random.nextInt(20) == 0 ? 1 : 4 * LockQueue.GROWTH_BYTES);
    }
    return entry.putInt(random.nextInt(20) == 0 ? 2 : 1000).putInt(clausesBytes).flip();
  }

  private void putSections(ByteBuffer entry, long index) {
    for (int section = Clauses.IF; section <= Clauses.ELSE; section++) {
      for (int left = random.nextInt(3); left > 0; ) {
        ClauseKind kind = ClauseKind.values()[random.nextInt(ClauseKind.values().length)];
        if (kind.compares() == (section == Clauses.IF)) {
          putClause(entry, section, kind, index);
          left--;
        }
      }
    }
  }

  private void putClause(ByteBuffer entry, int section, ClauseKind kind, long index) {
    entry.putInt(1).put((byte) random.nextInt(KEYS)).put((byte) section).put((byte) kind.code());
    entry.putLong(number(kind, index)).putInt(kind.hasValue() ? 1 : 0);
    if (kind.hasValue()) {
      entry.put((byte) "12x".charAt(random.nextInt(3)));
    }
  }

  private long number(ClauseKind kind, long index) {
    long recent = Math.max(1, index - random.nextInt(4));
    return switch (kind) {
      case VERSION, FENCE, RENEW_LOCK, UNLOCK -> recent;
      case LEASE -> random.nextBoolean() ? 0 : recent;
      case PUT, INCR -> random.nextInt(10);
      case EXPIRE, GRANT, RENEW, LOCK -> 1 + random.nextInt(20);
      case EXPIRE_IF -> ExpiryCondition.of(random.nextInt(16), random.nextInt(10));
      default -> 0;
    };
  }
}
