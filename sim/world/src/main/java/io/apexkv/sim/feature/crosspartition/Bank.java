package io.apexkv.sim.feature.crosspartition;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.oracle.Oracle;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Accounts in several partitions, and the check that their total is 0 in every read. Any set of
 * whole transfers keeps the total. So the check also holds after unsafe durability has lost writes.
 */
final class Bank extends Oracle {

  static final String NAME = "bank-total";

  static final int ACCOUNTS = 10;

  private static final int EXPIRING_KEYS = 60;

  private final RunContext context;
  private final List<String> accounts;

  Bank(RunContext context) {
    super(NAME);
    this.context = context;
    accounts =
        SpreadKeys.of(
            context.plan().cluster(),
            0,
            IntStream.range(0, ACCOUNTS).mapToObj(i -> "$" + i + "-").toList());
  }

  /** With small slices, further accounts of the same partitions take part. */
  Transaction transfer(int source, int target, long amount) {
    Transaction transfer = new Transaction();
    for (int i = 0; i < (isSliced() ? 6 : 1); i += 2) {
      transfer.increment(accounts.get((source + i) % ACCOUNTS), -amount - i);
      transfer.increment(accounts.get((target + i) % ACCOUNTS), amount + i);
    }
    return transfer;
  }

  boolean isSliced() {
    return SpreadKeys.areSliced(context.plan().cluster());
  }

  /** Reads all accounts. The first account decides the coordinator. */
  Transaction audit(int first) {
    Transaction reads = new Transaction();
    for (int i = 0; i < ACCOUNTS; i++) {
      reads.get(accounts.get((first + i) % ACCOUNTS));
    }
    return reads;
  }

  /** Writes keys beside the accounts, which expire one after another. */
  Transaction writeExpiring(long gapMillis) {
    Transaction puts = new Transaction();
    for (int i = 0; i < EXPIRING_KEYS; i++) {
      puts.put(expiringKey(i), "", Duration.ofMillis((i + 1) * gapMillis));
    }
    return puts;
  }

  Transaction readExpiring() {
    Transaction reads = new Transaction();
    for (int i = 0; i < EXPIRING_KEYS; i++) {
      reads.get(expiringKey(i));
    }
    return reads;
  }

  private String expiringKey(int i) {
    return accounts.get(i % ACCOUNTS) + "/" + i;
  }

  /** Checks the outcome of an {@link #audit}. */
  void check(String where, Outcome outcome) {
    if (outcome instanceof TransactionResult result) {
      check(where, result.results().stream().map(each -> balance(each.value())).toList());
    }
  }

  /** Checks the answer to an {@link #audit} that was sent as a LONG_READ, if it is one piece. */
  void checkPiece(ByteBuffer piece) {
    if (piece.getInt() > 0) {
      return;
    }
    List<Long> balances = new ArrayList<>();
    for (int at = piece.position() + 1;
        balances.size() < ACCOUNTS;
        at += ResultCodes.bytesAt(piece, at)) {
      byte[] value = null;
      if (piece.get(at) == ResultCodes.ITEM) {
        value = new byte[ResultCodes.bytesAt(piece, at) - ResultCodes.ITEM_BYTES];
        piece.get(at + ResultCodes.ITEM_BYTES, value);
      }
      balances.add(balance(value));
    }
    check("in a LONG_READ", balances);
  }

  private void check(String where, List<Long> balances) {
    long total = balances.stream().mapToLong(Long::longValue).sum();
    boolean mayBeTorn = context.world().traced(Trace.REFOUNDED) > 0;
    if (total != 0 && !mayBeTorn && context.isOn(NAME)) {
      throw violation(where + ", the balances " + balances + " add up to " + total + ", not 0");
    }
  }

  /** Reads the accounts one by one, in a cluster in which nobody starts a transfer. */
  void checkAtRest(String where, World world) {
    CoreDriver core = CoreDriver.withoutSessions(world, 0);
    List<Long> balances = new ArrayList<>();
    accounts.forEach(account -> read(world, core, account, balances));
    long deadlineNanos = world.nowNanos() + CrossPartitionFeature.TIMEOUT_NANOS;
    while (balances.size() < ACCOUNTS) {
      if (!world.queue().stepUntil(deadlineNanos)) {
        context.convergence().failIf(true, where + ", the bank's accounts cannot be read");
        return;
      }
    }
    core.close();
    check(where, balances);
  }

  private static void read(World world, CoreDriver core, String account, List<Long> balances) {
    core.submit(
        ClientRequest.get(account.getBytes(StandardCharsets.UTF_8)),
        outcome -> {
          switch (outcome) {
            case Outcome.Value found -> balances.add(balance(found.bytes()));
            case Outcome.NotFound() -> balances.add(0L);
            default ->
                world.after(
                    CrossPartitionFeature.STEP_NANOS, () -> read(world, core, account, balances));
          }
        });
  }

  private static long balance(byte @Nullable [] value) {
    return value == null ? 0 : Long.parseLong(TransactionJournal.text(value));
  }
}
