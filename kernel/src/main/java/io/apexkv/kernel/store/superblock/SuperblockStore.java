package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.base.Check;

/**
 * Keeps the superblock durable: alternating slots, one write in flight, and changes that come in
 * meanwhile share the next one.
 *
 * <p>The copy under way always leaves the other slot's intact one alone, so at every moment one
 * intact copy exists that holds everything that was acknowledged.
 */
public final class SuperblockStore implements SuperblockPair.Owner {

  private final SuperblockPair files;
  private final Runnable durable;

  private Superblock current;

  /** The last batch of the log that is durable: what the next copy will say. */
  private long logSequence;

  /** How often a change was requested; the number of the newest content. */
  private long requested;

  /** The newest content that the write under way includes; equal to durable if there is none. */
  private long writing;

  private long durableVersion;

  /** The {@link Superblock#level} of the copy in flight, and of the newest durable copy. */
  private int writingLevel;

  private int writtenLevel;
  private int durableLevel;

  /**
   * Goes on from the copies that recovery found.
   *
   * @param current the newest intact copy
   * @param sequence above every sequence seen in either slot, and for the slot in which the newest
   *     intact copy is <em>not</em>, after adding 2 if need be: see {@link #nextSequence}
   * @param durable called when a content became durable; it asks for {@link #durableVersion}
   */
  public SuperblockStore(
      SuperblockPair files, Superblock current, long sequence, Runnable durable) {
    this.files = files;
    this.current = current.withSequence(sequence - 1);
    this.logSequence = current.durableSequence();
    this.durable = durable;
    writtenLevel = current.level();
    durableLevel = writtenLevel; // the boot overwrites the other slot before anything else
    files.belongsTo(this);
  }

  /**
   * The sequence of the copy to write after recovery: above every one seen, also those of torn
   * copies, since the sectors of two attempts under one sequence could pass for a whole copy; and
   * of the parity that spares the newest intact copy.
   */
  static long nextSequence(long newestIntact, long highestSeen) {
    long next = newestIntact + 1;
    return next > highestSeen ? next : next + (highestSeen - next) / 2 * 2 + 2;
  }

  /** The newest content, durable or not; its sequence means nothing until it is written. */
  public Superblock current() {
    return current;
  }

  /**
   * Asks that this content becomes durable.
   *
   * @return a version; the content is durable once {@link #durableVersion} has reached it
   */
  public long write(Superblock content) {
    amend(content);
    return writeAgain();
  }

  /** The same for the present content, with the last batch that is durable. */
  long writeAgain() {
    requested++;
    writeNext();
    return requested;
  }

  /** Changes the content without a write: the next copy that is written anyway will have it. */
  void amend(Superblock content) {
    Check.that(
        content.level() >= current.level(), "a directory's level never falls", content.level());
    current = content.withSequence(current.sequence());
  }

  /** The log is durable up to this batch; the next copy that is written anyway will say so. */
  public void logDurable(long batchSequence) {
    logSequence = batchSequence;
  }

  /** That batch, if no copy has been begun with it; else 0. */
  long unnotedBatch() {
    return logSequence > current.durableSequence() ? logSequence : 0;
  }

  /** Everything up to this version is durable. */
  public long durableVersion() {
    return durableVersion;
  }

  /**
   * The level that the disk has reached. A level counts only when both slots have it, because the
   * offline tools of an older program would fall back to the older slot.
   */
  public int durableLevel() {
    return durableLevel;
  }

  /** See {@link SuperblockPair#check}. */
  void check(Runnable then) {
    files.check(then);
  }

  private void writeNext() {
    if (requested > durableVersion && files.isReady()) {
      writing = requested;
      writingLevel = current.level();
      current = files.write(current.next(logSequence));
    }
  }

  @Override
  public void written() {
    Check.that(writing > durableVersion, "one superblock write is in flight", writing);
    durableVersion = writing;
    durableLevel = writtenLevel;
    writtenLevel = writingLevel;
    requested += durableLevel < writtenLevel ? 1 : 0;
    writeNext();
    durable.run();
  }

  @Override
  public void resume(boolean wantsCopy) {
    requested += wantsCopy ? 1 : 0;
    writeNext();
  }
}
