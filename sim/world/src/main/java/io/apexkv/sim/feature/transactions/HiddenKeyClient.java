package io.apexkv.sim.feature.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.sim.client.CoreDriver;
import io.apexkv.sim.client.RawFrames;
import io.apexkv.sim.client.SimClient;
import io.apexkv.sim.client.TransactionJournal;
import io.apexkv.sim.event.Purpose;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.world.World;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Uses {@link HiddenKeys} as the Redis port does, on the keys of the {@link TransactionClient}s: it
 * sends transactions as LONG_TXN and READ_TXN, and makes writes conditional on WATCH marks. The
 * journal records the equivalent operations on the visible keys.
 */
final class HiddenKeyClient extends SimClient {

  private static final long MEAN_THINK_NANOS = 60_000_000;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);
  private static final long MAX_PREFETCH_AGE_NANOS = 200_000_000;
  private static final int MAX_PART_BYTES = 1024;

  private final TransactionJournal journal;
  private final Prng prng;
  private final TransactionGenerator generator;
  private final CoreDriver core;
  private final Placement placement;
  private final int partBytes;

  private long nextPart;
  private int written;

  HiddenKeyClient(World world, TransactionJournal journal) {
    super(world);
    this.journal = journal;
    int number = world.plan().workload().transactionClients();
    int maxValueBytes = world.plan().cluster().limits().maxValueBytes();
    prng = new Prng(world.luck().draw(Purpose.TRANSACTIONS, number, 0, 0));
    generator = new TransactionGenerator(prng, number, world.plan());
    core = CoreDriver.withoutSessions(world, 0);
    placement = Placement.dealt(world.plan().cluster().groups());
    partBytes = Math.min(MAX_PART_BYTES, maxValueBytes);
  }

  @Override
  public void start() {
    world.after(thinkNanos(prng, MEAN_THINK_NANOS), this::act);
  }

  private void act() {
    if (prng.chance(1, 2)) {
      runLong(generator.next().meaning());
    } else {
      int family = 2 * (int) prng.below(2); // keys without TTLs: expiry would remove no mark
      watch(TransactionGenerator.family(family).getFirst().getBytes(UTF_8));
    }
  }

  private void runLong(Transaction transaction) {
    ByteBuffer text = RawFrames.clauses(transaction.clauses());
    long paddedBytes = text.capacity() + LongTxn.partBytesFor(text.capacity() + 256);
    int parts = (int) Math.ceilDiv(paddedBytes, partBytes);
    HiddenKeys names = namesBeside(transaction.clauses().getFirst().key());
    ByteBuffer request = ByteBuffer.allocate(LongTxn.BYTES);
    RawFrames.string(request, copyOf(names.name(HiddenKeys.PART, nextPart)));
    request.putInt(parts).putInt(text.capacity());
    Completion ended =
        outcome -> {
          generator.saw(transaction, outcome);
          if (outcome instanceof TransactionResult) {
            world.mark(TransactionFeature.LONG_TRANSACTION);
            if (sendsUncommonRequests() && !isStopped() && prng.chance(1, 3)) {
              // A repetition changes nothing, so the journal does not get it.
              core.sendInstead(ClientCommand.LONG_TXN, request.array());
              transact(transaction, _ -> start());
              return;
            }
          }
          start();
        };
    Runnable run =
        () -> {
          core.sendInstead(ClientCommand.LONG_TXN, request.array());
          invoke(transaction, ended);
        };
    stage(
        names,
        text,
        parts,
        Needs.TABLES.test(world.plan()) ? () -> prefetch(transaction, request.array(), run) : run);
  }

  /**
   * Prefetches and reads the keys. Then it pauses, so that they can change and be flushed again.
   */
  private void prefetch(Transaction transaction, byte[] request, Runnable then) {
    Transaction read = new Transaction();
    transaction.clauses().forEach(clause -> read.get(clause.key()));
    core.sendInstead(ClientCommand.PREFETCH_TXN, request);
    prepare(
        new Transaction().ifPresent(transaction.clauses().getFirst().key()),
        prefetched -> {
          core.sendInstead(ClientCommand.READ_TXN, RawFrames.clauses(read.clauses()).array());
          invoke(read, outcome -> world.after(1 + prng.below(MAX_PREFETCH_AGE_NANOS), then));
        });
  }

  private void stage(HiddenKeys names, ByteBuffer text, int parts, Runnable then) {
    if (parts == 0) {
      then.run();
      return;
    }
    byte[] part = new byte[partBytes];
    text.get(part, 0, Math.min(partBytes, text.remaining()));
    byte[] key = copyOf(names.name(HiddenKeys.PART, nextPart++));
    prepare(
        new Transaction().put(key, part, TIME_TO_LIVE),
        result -> stage(names, text, parts - 1, then));
  }

  /** Emulates WATCH. It sometimes modifies the key itself, after which the EXEC must fail. */
  private void watch(byte[] key) {
    byte[] mark = copyOf(namesBeside(key).markOf(ByteBuffer.wrap(key), 0, key.length));
    prepare(
        new Transaction().put(mark, new byte[0], TIME_TO_LIVE).get(key),
        seen -> {
          Transaction conditional = new Transaction().ifVersion(mark, seen.get(0).version());
          if (prng.chance(2, 3)) {
            exec(key, conditional, asSeen(key, seen.get(1)));
            return;
          }
          invoke(
              new Transaction().put(key, newValue()),
              outcome -> {
                if (outcome instanceof TransactionResult) {
                  Transaction never = new Transaction().ifAbsent(key).ifPresent(key);
                  invoke(new Transaction().delete(key), deleted -> exec(key, conditional, never));
                } else {
                  start();
                }
              });
        });
  }

  private static Transaction asSeen(byte[] key, OperationResult seen) {
    return seen.found()
        ? new Transaction().ifVersion(key, seen.version())
        : new Transaction().ifAbsent(key);
  }

  /**
   * Emulates EXEC. A mark may vanish spuriously, so an aborted write says nothing about the key.
   */
  private void exec(byte[] key, Transaction conditional, Transaction equivalent) {
    byte[] value = newValue();
    equivalent.put(key, value);
    if (isStopped()) {
      return;
    }
    int number = journal.invoked(equivalent);
    transact(
        conditional.put(key, value),
        outcome -> {
          boolean isGone = outcome instanceof TransactionResult result && !result.succeeded();
          journal.ended(number, isGone ? new Outcome.Failed("the mark is gone") : outcome);
          if (outcome instanceof TransactionResult) {
            world.mark(
                isGone ? TransactionFeature.KEY_MARK_GONE : TransactionFeature.KEY_MARK_KEPT);
          }
          start();
        });
  }

  /** Sends a transaction that changes no visible key. On failure, the client starts over. */
  private void prepare(Transaction transaction, Consumer<TransactionResult> then) {
    if (isStopped()) {
      return;
    }
    transact(
        transaction,
        outcome -> {
          if (outcome instanceof TransactionResult result) {
            then.accept(result);
          } else {
            start();
          }
        });
  }

  private void invoke(Transaction transaction, Completion then) {
    if (isStopped()) {
      return;
    }
    int number = journal.invoked(transaction);
    transact(
        transaction,
        outcome -> {
          journal.ended(number, outcome);
          then.completed(outcome);
        });
  }

  private void transact(Transaction transaction, Completion then) {
    submit(
        core,
        ClientRequest.transact(transaction),
        outcome -> {
          core.sendAsItIs();
          then.completed(outcome);
        });
  }

  private HiddenKeys namesBeside(byte[] key) {
    return new HiddenKeys(placement, placement.groupOf(ByteBuffer.wrap(key), 0, key.length));
  }

  private byte[] newValue() {
    return ("w-" + ++written).getBytes(UTF_8);
  }

  private static byte[] copyOf(ByteBuffer name) {
    byte[] key = new byte[HiddenKeys.BYTES];
    name.get(0, key);
    return key;
  }
}
