package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.PendingTtlReset;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ExpiryCondition;
import io.apexkv.kernel.wire.ExpiryDate;
import io.apexkv.kernel.wire.LockQueue;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;

/**
 * What a transaction would do: its results, and the new item of each key that it changes. Making a
 * draft changes nothing. All groups of a node share one, so it is valid until the next is made.
 */
final class Draft {

  /** In the place of an item: the key is absent. */
  static final int ABSENT = -1;

  /** In the place of an item: the key is as the engine has it. */
  private static final int UNCHANGED = -2;

  /** From this size of all its items on, a draft changes them in place. */
  private static final int REUSE_BYTES = 16 << 10;

  private final Clauses clauses;
  private long[] hashes;

  /** By clause: where its key's item is after it, in {@link #items}. */
  private int[] itemAfter;

  /** By clause: the clause that made that item, or removed the key. */
  private int[] writer;

  /** By clause: whether it is the last one that changes its key. */
  private boolean[] isFinal;

  private final ValueRef current = new ValueRef();
  private final DraftResults results = new DraftResults();
  private final DraftLeases leases = new DraftLeases();
  private final LockQueue queue = new LockQueue();
  private ByteBuffer items = ByteBuffer.allocate(0);
  private int itemsEnd;
  private int entryEnd;
  private int failedClause;
  private long version;
  private long logTimeMillis;
  private long dateOffsetMillis;
  private PendingTtlReset pendingReset = PendingTtlReset.NONE;
  private boolean isOutgrown;

  /** Whether a snapshot has the old items of this draft, and the draft is not committed yet. */
  private boolean isReserved;

  /** The bound of all values of a {@link LongTxnEvaluator}; -1 if an entry has the bounds. */
  private int longValueBytes;

  /** Null unless items change in place. */
  private @Nullable ItemSlots slots;

  Draft(Clauses clauses) {
    this.clauses = clauses;
    allocate();
  }

  private void allocate() {
    hashes = new long[clauses.capacity()];
    itemAfter = new int[clauses.capacity()];
    writer = new int[clauses.capacity()];
    isFinal = new boolean[clauses.capacity()];
  }

  /** Begins a new instance that will {@link #take} clauses. The caller sets the status. */
  void beginLong(long entryVersion, long entryMillis, int maxValueBytes) {
    version = entryVersion;
    logTimeMillis = entryMillis;
    longValueBytes = maxValueBytes;
    results.begin(Integer.MAX_VALUE);
  }

  /** Lets the parsed clauses of a long transaction change their items in place. */
  void reuseItems() {
    slots = new ItemSlots(clauses, longValueBytes);
  }

  /** Runs one clause; false if it does not hold, or if the transaction must not change anything. */
  boolean take(Engine engine, int clause) {
    hashes[clause] =
        engine.hash(clauses.buffer(), clauses.keyOffset(clause), clauses.keyLength(clause));
    boolean isPresent = find(engine, clause);
    return clauses.kind(clause).compares()
        ? holds(clause, isPresent)
        : run(engine, clause, isPresent);
  }

  /** Whether a clause needs its key's whole stored item, for itself or for the engine. */
  static boolean needsValue(Engine engine, ClauseKind kind) {
    return kind.readsValue() || (kind.writes() && engine.needsOldValues());
  }

  /** Begins a read-only transaction on a state of this log time. The caller sets the status. */
  void beginRead(long stateMillis, int maxResultBytes) {
    logTimeMillis = stateMillis;
    results.begin(maxResultBytes);
  }

  /** Sets what a read subtracts from an expiry time to get its {@link ExpiryDate}. */
  void setDateOffset(long millis) {
    dateOffsetMillis = millis;
  }

  /** Like {@link #take}, for a clause that only reads; its stored item is null if absent. */
  boolean read(Engine engine, int clause, @Nullable ValueRef stored) {
    current.set(stored == null ? current : stored);
    boolean isLive = stored != null && stored.expiresAtMillis() > logTimeMillis;
    return clauses.kind(clause).compares() ? holds(clause, isLive) : run(engine, clause, isLive);
  }

  /** Like {@link #read}, but a comparison also adds a result; false if the result does not fit. */
  boolean readAsResult(Engine engine, int clause, @Nullable ValueRef stored) {
    boolean outcome = read(engine, clause, stored);
    return clauses.kind(clause).compares() ? results.addFound(outcome) : outcome;
  }

  /** Takes up the payload of an entry that {@link TransactionEntry} has made. */
  Clauses parse(ByteBuffer entry, int payload, int length) {
    entryEnd = payload + length;
    int bytes = TransactionEntry.clausesBytes(entry, entryEnd);
    String refusal =
        clauses.parse(entry, payload + LogEntry.OPERATION_PARTS, bytes, Integer.MAX_VALUE);
    Check.that(refusal == null, "a transaction in the log is well formed");
    if (hashes.length < clauses.count()) {
      allocate();
    }
    return clauses;
  }

  /**
   * Runs the parsed transaction as the entry with this version and log time. Its keys are resident.
   */
  void make(Engine engine, long entryVersion, long entryMillis, PendingTtlReset reset) {
    makeSection(engine, Clauses.IF, entryVersion, entryMillis, reset);
    int status = results.buffer().get(0);
    if (!ResultCodes.isAbort(status)) {
      runBranch(engine, ResultCodes.branchOf(status));
    }
  }

  /** Like {@link #make}, but evaluates only the comparisons, or only one branch. */
  void makeSection(
      Engine engine, int section, long entryVersion, long entryMillis, PendingTtlReset reset) {
    pendingReset = reset;
    version = entryVersion;
    logTimeMillis = entryMillis;
    begin(engine);
    if (section == Clauses.IF) {
      compare(engine);
    } else {
      results.setBranch(section == Clauses.THEN);
      runBranch(engine, section);
    }
  }

  private void compare(Engine engine) {
    for (int i = 0; i < clauses.count() && clauses.section(i) == Clauses.IF; i++) {
      if (clauses.kind(i).guards() && !guard(i, find(engine, i))) {
        return;
      }
    }
    boolean holds = true;
    for (int i = 0; holds && i < clauses.count() && clauses.section(i) == Clauses.IF; i++) {
      holds = holds(i, find(engine, i));
    }
    results.setBranch(holds);
  }

  private void runBranch(Engine engine, int branch) {
    for (int i = 0; i < clauses.count(); i++) {
      if (clauses.section(i) == branch && !run(engine, i, find(engine, i))) {
        forgetChanges();
        return;
      }
    }
  }

  private void begin(Engine engine) {
    long itemBytes = 0;
    for (int i = 0; i < clauses.count(); i++) {
      hashes[i] = engine.hash(clauses.buffer(), clauses.keyOffset(i), clauses.keyLength(i));
      itemAfter[i] = UNCHANGED; // nothing of the last draft may count: replicas differ in that
      writer[i] = i;
      itemBytes +=
          clauses.kind(i).stores() ? TransactionEntry.mostSlotBytes(clauses, i, valueBound(i)) : 0;
    }
    boolean reuses = clauses.count() > 1 && itemBytes >= REUSE_BYTES;
    slots = reuses ? new ItemSlots(clauses, ClientFrame.MAX_PAYLOAD_BYTES) : null;
    results.begin(resultsBound());
    itemsEnd = 0;
    longValueBytes = -1;
    isOutgrown = false;
    isReserved = false;
    leases.begin();
    forgetChanges();
  }

  private void forgetChanges() {
    leases.forgetChange();
    for (int i = 0; i < clauses.count(); i++) {
      isFinal[i] = false;
    }
  }

  /**
   * Points {@link #current} at a clause's key as earlier clauses left it; false if it is absent.
   */
  private boolean find(Engine engine, int clause) {
    int previous = clauses.previous(clause, hashes);
    int item = previous < 0 ? UNCHANGED : itemAfter[previous];
    itemAfter[clause] = item;
    writer[clause] = previous < 0 ? clause : writer[previous];
    if (item == UNCHANGED) {
      int key = clauses.keyOffset(clause);
      boolean isLive =
          engine.get(hashes[clause], clauses.buffer(), key, clauses.keyLength(clause), current)
              && current.expiresAtMillis() > logTimeMillis;
      boolean lacksValue = isLive && current.isTruncated() && clauses.kind(clause).readsValue();
      Check.that(!lacksValue, "a clause that reads a value has fetched all of it", clause);
      return isLive;
    }
    if (item != ABSENT) {
      current.set(items, item);
    }
    return item != ABSENT;
  }

  /** Checks a guard; false if the transaction must not change anything. */
  private boolean guard(int clause, boolean isPresent) {
    long named = clauses.number(clause);
    if (clauses.kind(clause) == ClauseKind.FENCE) {
      return (readQueue(isPresent) && queue.holder() == named) || abort(ResultCodes.FENCED, clause);
    }
    boolean lives = leases.guard(named, reachedLease(isPresent), keptExpiry(isPresent));
    return lives || abort(ResultCodes.LEASE_ENDED, clause);
  }

  private boolean holds(int clause, boolean isPresent) {
    return switch (clauses.kind(clause)) {
      case FENCE, LEASE -> true;
      case ABSENT -> !isPresent;
      case PRESENT -> isPresent;
      case VERSION -> isPresent && current.changed() == clauses.number(clause);
      case VALUE ->
          isPresent
              && current.length() == clauses.valueLength(clause)
              && Bytes.equal(
                  current.buffer(),
                  current.offset(),
                  clauses.buffer(),
                  clauses.valueOffset(clause),
                  current.length());
      default -> throw new IllegalStateException("clause " + clause + " is no comparison");
    };
  }

  /** Runs an operation; false if the transaction must not change anything. */
  private boolean run(Engine engine, int clause, boolean isPresent) {
    return switch (clauses.kind(clause)) {
      case GET -> isPresent ? results.addItem(current) : results.addFound(false);
      case PUT -> write(clause, isPresent, 0, newExpiry(clause), Items.NO_LEASE);
      case PUT_KEEP_TTL -> write(clause, isPresent, 0, keptExpiry(isPresent), keptLease(isPresent));
      case APPEND -> {
        int keptBytes = isPresent ? current.length() : 0;
        yield (isPresent && isAlreadyApplied(engine, clause))
            ? results.addNumber(version, keptBytes)
            : write(clause, isPresent, keptBytes, keptExpiry(isPresent), keptLease(isPresent));
      }
      case GRANT ->
          (isPresent && !current.isLeaseName())
              ? abort(ResultCodes.NAME_TAKEN, clause)
              : write(clause, isPresent, 0, newLeaseEnd(clause), version);
      case PUT_LEASED -> putLeased(engine, clause, isPresent);
      case RENEW -> changeLease(isPresent, newLeaseEnd(clause));
      case REVOKE -> changeLease(isPresent, DraftLeases.REVOKED);
      case LOCK, RENEW_LOCK, UNLOCK ->
          readQueue(isPresent)
              ? changeLock(clause, isPresent)
              : abort(ResultCodes.NOT_A_LOCK, clause);
      case EXPIRE, PERSIST ->
          isPresent ? setExpiry(clause, newExpiry(clause)) : results.addFound(false);
      case EXPIRE_IF -> isPresent ? expireIf(clause) : results.addFound(false);
      case TTL -> isPresent ? addMetadata(clause) : results.addFound(false);
      case INCR -> increment(engine, clause, isPresent);
      case DEL -> delete(clause, isPresent);
      default -> throw new IllegalStateException("clause " + clause + " is no operation");
    };
  }

  /**
   * Whether the stored item already has this entry's effect. A salvage may keep SSTables that are
   * newer than its snapshot, and an increment or append must not apply twice.
   */
  private boolean isAlreadyApplied(Engine engine, int clause) {
    return itemAfter[clause] == UNCHANGED
        && current.changed() >= version
        && engine.isSalvagingSnapshot();
  }

  /** The new value is so many bytes of the old one, and then the clause's. */
  private boolean write(
      int clause, boolean isPresent, int keptBytes, long expiresAtMillis, long lease) {
    int ownBytes = clauses.valueLength(clause);
    if (!newItem(clause, isPresent, keptBytes + ownBytes, expiresAtMillis, lease)) {
      return false;
    }
    int value = Items.valueOffset(items, itemAfter[clause]);
    keep(value, keptBytes);
    Bytes.copy(clauses.buffer(), clauses.valueOffset(clause), items, value + keptBytes, ownBytes);
    return results.addNumber(version, keptBytes + ownBytes);
  }

  /** Copies the start of the current value, unless its item has changed in place. */
  @SuppressWarnings("ReferenceEquality")
  private void keep(int value, int bytes) {
    if (bytes > 0 && (current.buffer() != items || current.offset() != value)) {
      Bytes.copy(current.buffer(), current.offset(), items, value, bytes);
    }
  }

  private long newExpiry(int clause) {
    return clauses.number(clause) == 0 ? Items.NEVER : logTimeMillis + clauses.number(clause);
  }

  private long newLeaseEnd(int clause) {
    return leases.newEnd(newExpiry(clause), clauses.number(clause));
  }

  private long keptExpiry(boolean isPresent) {
    return isPresent ? current.expiryField() : Items.NEVER;
  }

  private long reportedExpiry() {
    return LeaseEnd.reportedMillis(current.expiresAtMillis(), logTimeMillis);
  }

  private long keptLease(boolean isPresent) {
    return isPresent ? current.lease() : Items.NO_LEASE;
  }

  private long reachedLease(boolean isPresent) {
    return isPresent ? leases.reachedBy(current) : Items.NO_LEASE;
  }

  private boolean putLeased(Engine engine, int clause, boolean isPresent) {
    long linked = clauses.number(clause);
    if (linked != 0 && !leases.guardByLink(engine, linked, logTimeMillis)) {
      return abort(ResultCodes.LEASE_ENDED, clause);
    }
    if (keptLease(isPresent) != leases.guarded() && !leases.join(engine)) {
      return abort(ResultCodes.LEASE_FULL, clause);
    }
    return write(clause, isPresent, 0, leases.guardedEndMillis(), leases.guarded());
  }

  private boolean changeLease(boolean isPresent, long endMillis) {
    leases.change(reachedLease(isPresent), keptExpiry(isPresent), endMillis);
    return results.addFound(leases.changed() != Items.NO_LEASE);
  }

  /** False if the key is no lock. */
  private boolean readQueue(boolean isPresent) {
    if (isPresent && !pendingReset.isEmpty() && TtlReset.readLock(current, queue)) {
      pendingReset.applyTo(queue); // a ticket may expire before the reset reaches its key
      queue.advanceTo(logTimeMillis);
      return true;
    }
    queue.clear(logTimeMillis);
    return !isPresent
        || queue.read(current.buffer(), current.offset(), current.length(), logTimeMillis);
  }

  private boolean changeLock(int clause, boolean isPresent) {
    ClauseKind kind = clauses.kind(clause);
    long token = kind == ClauseKind.LOCK ? version : clauses.number(clause);
    int place = queue.placeOf(token);
    if (place < 0 && kind == ClauseKind.LOCK) {
      place = queue.add(token, clauses.number(clause));
    }
    if (place < 0) {
      return kind == ClauseKind.LOCK
          ? abort(ResultCodes.LOCK_FULL, clause)
          : results.addFound(false);
    }
    if (kind == ClauseKind.UNLOCK) {
      queue.remove(place);
      return writeQueue(clause, isPresent) && results.addFound(true);
    }
    if (!leases.isCommit() || !queue.outlastsRenewal(place)) {
      queue.renew(place);
    }
    return writeQueue(clause, isPresent) && results.addNumber(token, queue.waitMillis(place));
  }

  private boolean writeQueue(int clause, boolean isPresent) {
    if (queue.isEmpty()) {
      change(clause, ABSENT);
      return true;
    }
    if (!newItem(clause, isPresent, queue.bytes(), queue.expiresAtMillis(), Items.NO_LEASE)) {
      return false;
    }
    queue.write(items, Items.valueOffset(items, itemAfter[clause]));
    return true;
  }

  private boolean delete(int clause, boolean isPresent) {
    change(clause, ABSENT);
    return results.addFound(isPresent);
  }

  private boolean expireIf(int clause) {
    long newMillis = logTimeMillis + ExpiryCondition.timeToLiveMillis(clauses.number(clause));
    int keysCase = ExpiryCondition.caseOf(reportedExpiry(), newMillis);
    if ((ExpiryCondition.cases(clauses.number(clause)) & keysCase) == 0) {
      return results.addFound(false);
    }
    return newMillis == logTimeMillis ? delete(clause, true) : setExpiry(clause, newMillis);
  }

  /** The value and its version stay. The key leaves its lease. */
  private boolean setExpiry(int clause, long expiresAtMillis) {
    long changed = current.changed();
    if (!newItem(clause, true, current.length(), expiresAtMillis, Items.NO_LEASE)) {
      return false;
    }
    int item = itemAfter[clause];
    Items.setHistory(items, item, current.created(), changed);
    keep(Items.valueOffset(items, item), current.length());
    return results.addFound(true);
  }

  private boolean addMetadata(int clause) {
    if (clauses.number(clause) == ClauseKind.LENGTH) {
      return results.addNumber(current.changed(), current.fullLength());
    }
    long expiresAtMillis = reportedExpiry();
    long number =
        clauses.number(clause) == ExpiryDate.FLAG
            ? ExpiryDate.FLAG + expiresAtMillis - dateOffsetMillis
            : expiresAtMillis - logTimeMillis;
    return results.addNumber(
        current.changed(), expiresAtMillis == Items.NEVER ? ResultCodes.NO_EXPIRY : number);
  }

  private boolean increment(Engine engine, int clause, boolean isPresent) {
    if (isPresent && !Decimal.isValid(current.buffer(), current.offset(), current.length())) {
      return abort(ResultCodes.NOT_A_NUMBER, clause);
    }
    long old = isPresent ? Decimal.parse(current.buffer(), current.offset(), current.length()) : 0;
    if (isPresent && isAlreadyApplied(engine, clause)) {
      return results.addNumber(version, old);
    }
    long sum = old + clauses.number(clause);
    if ((sum < old) != (clauses.number(clause) < 0)) {
      return abort(ResultCodes.OVERFLOW, clause);
    }
    if (!newItem(
        clause, isPresent, Decimal.length(sum), keptExpiry(isPresent), keptLease(isPresent))) {
      return false;
    }
    Decimal.write(sum, items, Items.valueOffset(items, itemAfter[clause]));
    return results.addNumber(version, sum);
  }

  /** Makes a clause's item, but for the bytes of its value; false if these are too many. */
  private boolean newItem(
      int clause, boolean isPresent, int valueLength, long expiresAtMillis, long lease) {
    isOutgrown = valueLength > valueBound(clause);
    if (isOutgrown) {
      return false;
    }
    long created = isPresent ? current.created() : version;
    int trailerBytes =
        lease != Items.NO_LEASE ? 2 * Long.BYTES : expiresAtMillis != Items.NEVER ? Long.BYTES : 0;
    int item = place(clause, Items.bytes(clauses.keyLength(clause), valueLength) + trailerBytes);
    int key = clauses.keyOffset(clause);
    Items.begin(items, item, clauses.buffer(), key, clauses.keyLength(clause), valueLength);
    Items.setHistory(items, item, created, version);
    if (lease == Items.NO_LEASE) {
      Items.setExpiry(items, item, expiresAtMillis);
    } else {
      Items.setLease(items, item, lease, expiresAtMillis);
    }
    Check.that(item + Items.bytes(items, item) <= itemsEnd, "an item stays in its place");
    change(clause, item);
    return true;
  }

  /**
   * Where a clause's item of this size begins: over its key's last one if it fits, or at the end.
   */
  private int place(int clause, int bytes) {
    int item = itemAfter[clause];
    if (slots == null || item < 0 || !slots.reuse(writer[clause], clause, item + bytes)) {
      item = itemsEnd;
      itemsEnd = slots == null ? item + bytes : slots.add(clause, item + bytes);
      items = DraftResults.atLeast(items, itemsEnd);
    }
    return item;
  }

  private void change(int clause, int item) {
    isFinal[writer[clause]] = false;
    isFinal[clause] = true;
    writer[clause] = clause;
    itemAfter[clause] = item;
  }

  private boolean abort(int status, int clause) {
    results.abort(status, clause);
    failedClause = clause;
    return false;
  }

  private int valueBound(int clause) {
    return longValueBytes < 0
        ? TransactionEntry.valueBound(clauses.buffer(), entryEnd, clause)
        : longValueBytes;
  }

  /** No snapshot needs the items that this draft changes any more. */
  void reserve() {
    isReserved = true;
  }

  /** The draft is committed, which cannot wait. */
  void consume() {
    Check.that(isReserved, "a draft is given to a snapshot before it is committed, once");
    isReserved = false;
  }

  Clauses clauses() {
    return clauses;
  }

  /** Whether it would exceed a bound of its entry. Then it has no changes and no results. */
  boolean isOutgrown() {
    return isOutgrown || results.isOutgrown();
  }

  /** Whether a clause makes the last change of its key. */
  boolean changes(int clause) {
    return isFinal[clause];
  }

  /** Whether a clause has changed its key, even if a later one changes it again. */
  boolean hasWritten(int clause) {
    return writer[clause] == clause && itemAfter[clause] != UNCHANGED;
  }

  DraftLeases leases() {
    return leases;
  }

  /** The engine's hash of a clause's key. */
  long hash(int clause) {
    return hashes[clause];
  }

  /** Where the item of a clause that {@link #changes} is in {@link #items}, or {@link #ABSENT}. */
  int item(int clause) {
    return itemAfter[clause];
  }

  ByteBuffer items() {
    return items;
  }

  /** The payload of RESULTS, from 0 to {@link #resultsLength}. */
  ByteBuffer results() {
    return results.buffer();
  }

  int resultsLength() {
    return results.length();
  }

  /** After an abort: the clause that has caused it. */
  int failedClause() {
    return failedClause;
  }

  int resultsBound() {
    return TransactionEntry.resultsBound(clauses.buffer(), entryEnd);
  }

  /** Bytes that were copied or looked at to make it. */
  int workBytes() {
    return itemsEnd + resultsLength() + leases.countedKeys() * Items.HEADER_BYTES;
  }
}
