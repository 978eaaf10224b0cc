package io.apexkv.kernel.session;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.store.Records;
import io.apexkv.kernel.store.Slabs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The open sessions of one group. Changed only by applying entries in log order.
 *
 * <p>A command is looked up before it is applied: {@link #admit} tells whether it is {@link #NEW},
 * or why it must not be applied. What {@link #remember} stores is what a repetition gets.
 *
 * <p><b>A full table</b> takes a new session in place of one that is <i>idle</i>, or not at all.
 * Idle is who never had a command applied and was opened a 120th of its time to live ago (5 seconds
 * of 10 minutes), and else who was not used for a tenth of it (a minute). So whoever opens sessions
 * without end soon has none but its own to replace, and who works keeps its session.
 *
 * <p>Sessions lie in the memory of the node's {@link Slabs}, and never leave it.
 */
public final class SessionTable {

  /** In the place of the most sessions: a new one must replace an idle one of its owner. */
  public static final int REPLACES_OWN = -1;

  /** The command was not applied before: apply it, then {@link #remember} its answer. */
  public static final int NEW = 0;

  /** No such session: never opened, closed, expired or replaced. */
  public static final int EXPIRED = -1;

  /** The client has declared this number answered. */
  public static final int FORGOTTEN = -2;

  /** The number is beyond the session's window. */
  public static final int BEYOND_WINDOW = -3;

  /** Bytes that a new session takes. */
  public static final int NEW_SESSION_BYTES = SessionRow.bytes(SessionRow.LEAST_ANSWER_BITS);

  private static final long NO_SESSION = 0;
  private static final int PURPOSE_DIGEST = 0x5E55;

  /** Parts of its time to live for which a session is safe: fresh ones, and those that worked. */
  private static final int FRESH_PARTS = 120;

  private static final int WORKED_PARTS = 10;

  private final Records records;
  private final KeptResults results;
  private final CachedResultUsage shares;
  private final Departures departures;

  /** Sessions under which no command was applied. */
  private final UseOrder fresh;

  /** All others. */
  private final UseOrder worked;

  /** The session that was looked up last: a command is looked up several times. */
  private final SessionRow row = new SessionRow();

  /** Its id, or {@link #NO_SESSION}. */
  private long rowId;

  private long logTimeMillis;

  private PendingTtlReset pendingTtlReset = PendingTtlReset.NONE;

  /** Told of every session that ends without its client's wish. */
  public interface Departures {
    /** A session expired by log time, or was evicted to make room. */
    void departed(long session, boolean evicted);
  }

  /** An empty table. */
  public SessionTable(Slabs slabs, Departures departures) {
    this(slabs, new CachedResultUsage(), departures);
  }

  /** The same, whose results count together with those of other groups. */
  public SessionTable(Slabs slabs, CachedResultUsage shares, Departures departures) {
    this.shares = shares;
    this.records = new Records(slabs);
    this.results = new KeptResults(slabs, shares);
    this.departures = departures;
    this.fresh = new UseOrder(records);
    this.worked = new UseOrder(records);
  }

  /** How long a session is safe before its first command. */
  public static long freshMillis(long timeToLiveMillis) {
    return timeToLiveMillis / FRESH_PARTS;
  }

  /** Open sessions. */
  public int size() {
    return records.size();
  }

  /** Those of one {@link Principal#quotaKey}. It looks at all. */
  public int sessionsOf(int share) {
    int count = 0;
    for (long next = firstToSave(); next != Records.NONE; next = nextToSave(row)) {
      row.pointAt(records, next);
      rowId = row.id();
      count += Principal.quotaKeyOf(rowId) == share ? 1 : 0;
    }
    return count;
  }

  public CachedResultUsage keptResults() {
    return shares;
  }

  /** The bytes of a session's results that a command with this lowest number would confirm. */
  public long keptBytesBelow(long id, long lowestUnanswered) {
    return find(id) ? results.bytesBelow(row, lowestUnanswered) : 0;
  }

  /** The bytes of all cached results. */
  public long resultBytes() {
    return results.resultBytes();
  }

  /** The idle sessions of a quota key that cache over {@code minBytes}, the longest idle first. */
  public List<Long> idleWithResults(
      int quotaKey, int minBytes, long timeToLiveMillis, long atMillis) {
    List<Long> ids = new ArrayList<>();
    SessionRow each = new SessionRow();
    for (long at = worked.oldest(); at != Records.NONE; at = each.newer()) {
      each.pointAt(records, at);
      if (atMillis - each.usedMillis() <= timeToLiveMillis / WORKED_PARTS) {
        break;
      }
      if (Principal.quotaKeyOf(each.id()) == quotaKey
          && results.bytesBelow(each, Long.MAX_VALUE) > minBytes) {
        ids.add(each.id());
      }
    }
    return ids;
  }

  /** Lets log time pass: ends the sessions whose time to live is over. */
  public void expire(long newLogTimeMillis) {
    logTimeMillis = newLogTimeMillis;
    expire(fresh);
    expire(worked);
  }

  private void expire(UseOrder order) {
    while (logTimeMillis > order.oldestLivesUntilMillis()) {
      depart(order, false);
    }
  }

  private void depart(UseOrder order, boolean evicted) {
    row.pointAt(records, order.oldest());
    long id = row.id();
    remove(id);
    departures.departed(id, evicted);
  }

  /** Gives back all memory; the table is not used any more. */
  public void free() {
    clear();
    records.free();
  }

  /** Ends all sessions. */
  public void clear() {
    clear(fresh);
    clear(worked);
  }

  private void clear(UseOrder order) {
    while (order.oldest() != Records.NONE) {
      row.pointAt(records, order.oldest());
      remove(row.id());
    }
  }

  /**
   * Whether a session would be opened at a log time, if no other entry came before.
   *
   * @param atMost sessions in a full table
   */
  public boolean hasPlace(int atMost, long timeToLiveMillis, long atMillis) {
    return size() < atMost || findIdlest(timeToLiveMillis, atMillis);
  }

  /** Whether a new session would replace one of a {@link Principal#quotaKey}, in a full table. */
  public boolean isIdlestOf(int share, long timeToLiveMillis, long atMillis) {
    return findIdlest(timeToLiveMillis, atMillis) && Principal.quotaKeyOf(rowId) == share;
  }

  private boolean findIdlest(long timeToLiveMillis, long atMillis) {
    return isIdle(fresh, freshMillis(timeToLiveMillis), atMillis)
        || isIdle(worked, timeToLiveMillis / WORKED_PARTS, atMillis);
  }

  private boolean isIdle(UseOrder order, long safeMillis, long atMillis) {
    if (order.oldest() == Records.NONE) {
      return false;
    }
    row.pointAt(records, order.oldest());
    rowId = row.id();
    return atMillis - row.usedMillis() > safeMillis;
  }

  /**
   * Opens a session at the present log time.
   *
   * @param id not 0, and no other session's
   * @param window answers to keep, at least 1
   * @param atMost sessions to keep: a new one replaces an idle one beyond it; or {@link
   *     #REPLACES_OWN}
   * @return false, and nothing has changed, if the table is full and nobody is idle, or if the id
   *     can't be used
   */
  public boolean open(long id, int window, long timeToLiveMillis, int atMost) {
    if (id == NO_SESSION || find(id)) {
      return false; // ids are mixed from 63 bits: nobody will see this
    }
    if (atMost == REPLACES_OWN
        && !isIdlestOf(Principal.quotaKeyOf(id), timeToLiveMillis, logTimeMillis)) {
      return false;
    }
    if (size() >= atMost) {
      if (isIdle(fresh, freshMillis(timeToLiveMillis), logTimeMillis)) {
        depart(fresh, true);
      } else if (isIdle(worked, timeToLiveMillis / WORKED_PARTS, logTimeMillis)) {
        depart(worked, true);
      } else {
        return false;
      }
    }
    long address = records.add(id, NEW_SESSION_BYTES);
    row.pointAt(records, address);
    rowId = id;
    row.begin(id, window, timeToLiveMillis, logTimeMillis);
    fresh.add(row);
    return true;
  }

  /** Ends a session at its client's wish; false if there was none. */
  public boolean close(long id) {
    boolean found = find(id);
    if (found) {
      remove(id);
    }
    return found;
  }

  /**
   * Bytes that a session has to grow to before the answer of a command can be kept, or 0 if it has
   * room, or none is needed. Until the command is applied it can't become more.
   */
  public int growthBytes(long id, long number, long lowestUnanswered) {
    int answerBits = find(id) ? neededAnswerBits(number, lowestUnanswered) : 0;
    return answerBits == 0 ? 0 : SessionRow.bytes(answerBits);
  }

  private int neededAnswerBits(long number, long lowestUnanswered) {
    long place = number - Math.max(row.lowest(), lowestUnanswered);
    boolean fits = place < 1L << row.answerBits();
    return fits || place >= row.window() ? 0 : Long.SIZE - Long.numberOfLeadingZeros(place);
  }

  /** Lets the session at {@link #row} grow, so that the answer of a command can be kept. */
  private void makeRoom(long id, long number) {
    int answerBits = neededAnswerBits(number, row.lowest());
    if (answerBits > 0) {
      int bytes = SessionRow.bytes(row.answerBits());
      row.pointAt(records, records.move(id, bytes, SessionRow.bytes(answerBits)));
      row.widen(answerBits);
      order().moved(row);
    }
  }

  /**
   * Admits a command for application at the present log time; it renews the session.
   *
   * @return {@link #NEW}, or the answer that an earlier application gave (above 0), or one of
   *     {@link #EXPIRED}, {@link #FORGOTTEN}, {@link #BEYOND_WINDOW}
   */
  public int admit(long id, long number, long lowestUnanswered) {
    if (!find(id)) {
      return EXPIRED;
    }
    results.freeBelow(row, lowestUnanswered);
    row.forgetBelow(lowestUnanswered);
    int answer =
        number < row.lowest()
            ? FORGOTTEN
            : number - row.lowest() >= row.window() ? BEYOND_WINDOW : row.answer(number);
    use(answer == NEW);
    return answer;
  }

  /** Within a millisecond of log time the order of use is that of the first use. */
  private void use(boolean works) {
    boolean begins = works && !row.hasWorked();
    if (begins || row.usedMillis() != logTimeMillis) {
      order().remove(row);
      row.setUsedMillis(logTimeMillis);
      if (begins) {
        row.setHasWorked();
      }
      order().add(row);
    }
  }

  /**
   * Looks a command up without applying anything: its answer if it has one already (above 0), else
   * {@link #NEW}. Lets a leader answer a repetition without a new entry.
   */
  public int answered(long id, long number) {
    return find(id) && number >= row.lowest() ? row.answer(number) : NEW;
  }

  /**
   * Keeps the answer of a command that {@link #admit} called new.
   *
   * @param answer 1 to 254
   * @param result what the answer says besides, for instance the version that a key got
   */
  public void remember(long id, long number, int answer, long result) {
    Check.that(find(id), "an answer is remembered right after admission", id);
    Check.that(number >= row.lowest() && row.answer(number) == NEW, "a command is applied once");
    makeRoom(id, number);
    Check.that(number - row.lowest() < 1L << row.answerBits(), "each answer has its own place");
    row.setAnswer(number, answer, result);
  }

  /** Keeps the results of a transaction that {@link #admit} called new. */
  public void rememberResults(long id, long number, ByteBuffer buffer, int length) {
    remember(id, number, KeptResults.SHORT, 0);
    results.keep(row, number, buffer, 0, length);
  }

  /** The results of a command whose answer {@linkplain KeptResults#areIn has some}. */
  public KeptResults results(long id, long number) {
    Check.that(find(id), "the session of an answer exists", id);
    results.pointAt(row, number);
    return results;
  }

  /** The result of a command that has an answer. */
  public long result(long id, long number) {
    Check.that(find(id), "the session of an answer exists", id);
    return row.result(number);
  }

  /** A digest of everything in the table: equal on all replicas at equal applied index. */
  public long digest() {
    return digest(worked, digest(fresh, pendingTtlReset.digest()));
  }

  private long digest(UseOrder order, long before) {
    long digest = before;
    rowId = NO_SESSION;
    for (long address = order.oldest(); address != Records.NONE; address = row.newer()) {
      row.pointAt(records, address);
      digest = Streams.draw(digest, PURPOSE_DIGEST, row.id(), row.lowest(), row.usedMillis());
      for (int i = 0; i < 1 << row.answerBits(); i++) {
        int answer = row.answer(row.lowest() + i);
        if (answer != 0) {
          long result = row.result(row.lowest() + i);
          result = answer == KeptResults.IN_SLOT ? results.digest(result) : result;
          digest = Streams.draw(digest, PURPOSE_DIGEST, i, answer, result);
        }
      }
    }
    return digest;
  }

  // Snapshots.

  /** The log time of the last entry applied. */
  public long logTimeMillis() {
    return logTimeMillis;
  }

  public PendingTtlReset pendingTtlReset() {
    return pendingTtlReset;
  }

  public void setPendingTtlReset(PendingTtlReset pending) {
    pendingTtlReset = pending;
  }

  /** At least the bytes of all sessions in a snapshot. */
  public long mostSavedBytes() {
    long bytes = results.savedBytes();
    bytes += (long) pendingTtlReset.outages().size() * SavedSession.FIXED_BYTES;
    for (long next = firstToSave(); next != Records.NONE; next = nextToSave(row)) {
      row.pointAt(records, next);
      rowId = row.id();
      bytes += SavedSession.FIXED_BYTES + (SessionRow.ANSWER_BYTES << row.answerBits());
    }
    return bytes;
  }

  /** The address of the first session to save, or {@link Records#NONE}. */
  long firstToSave() {
    return fresh.oldest() == Records.NONE ? worked.oldest() : fresh.oldest();
  }

  /** The address of the session to save after this one, or {@link Records#NONE}. */
  long nextToSave(SessionRow saved) {
    boolean endsFresh = saved.newer() == Records.NONE && !saved.hasWorked();
    return endsFresh ? worked.oldest() : saved.newer();
  }

  /** Adds a session or results that {@link SessionSweep} has written, in the order of writing. */
  public void load(ByteBuffer buffer, int offset) {
    if (SavedSession.isOutage(buffer, offset)) {
      pendingTtlReset = SavedSession.readOutage(buffer, offset, pendingTtlReset);
      return;
    }
    long id = SavedSession.id(buffer, offset);
    if (SavedSession.isResults(buffer, offset)) {
      Check.that(find(id), "a snapshot holds results behind their session", id);
      SavedSession.readResults(buffer, offset, row, results);
      return;
    }
    int answerBits = SavedSession.answerBits(buffer, offset);
    Check.that(!find(id), "a snapshot holds each session once", id);
    row.pointAt(records, records.add(id, SessionRow.bytes(answerBits)));
    rowId = id;
    SavedSession.read(buffer, offset, row);
    order().add(row);
  }

  Records records() {
    return records;
  }

  /** Points {@link #row} at a session; false if there is none with this id. */
  private boolean find(long id) {
    if (id == rowId || id == NO_SESSION) {
      return id != NO_SESSION;
    }
    long address = records.find(id);
    if (address == Records.NONE) {
      return false;
    }
    row.pointAt(records, address);
    rowId = id;
    return true;
  }

  /** The order that {@link #row} is in. */
  private UseOrder order() {
    return row.hasWorked() ? worked : fresh;
  }

  /** Removes the session that {@link #row} points at. */
  private void remove(long id) {
    results.freeAll(row);
    order().remove(row);
    records.remove(id);
    rowId = NO_SESSION;
  }

  /** Checks the eviction order and the totals against the sessions, and charges their results. */
  public void audit(CachedResultUsage usage) {
    SessionRow each = new SessionRow();
    int listed = 0;
    long savedBytes = 0;
    for (UseOrder list : List.of(fresh, worked)) {
      long previous = Records.NONE;
      long previousMillis = Long.MIN_VALUE;
      for (long at = list.oldest(); at != Records.NONE; previous = at, at = each.newer()) {
        each.pointAt(records, at);
        Check.that(records.find(each.id()) == at, "a listed session is in the table");
        Check.that(
            each.older() == previous && each.usedMillis() >= previousMillis,
            "sessions are listed in the order of their last use");
        Check.that(
            previous != Records.NONE || list.oldestLivesUntilMillis() == each.livesUntilMillis(),
            "the next expiry is that of the oldest session");
        previousMillis = each.usedMillis();
        Check.that(each.hasWorked() == list.equals(worked), "only a fresh session is listed so");
        Check.that(each.id() != rowId || row.address() == at, "the cached session has not moved");
        savedBytes += results.recount(each, usage);
        listed++;
      }
    }
    Check.that(listed == size(), "each session is listed", listed);
    Check.that(
        rowId == NO_SESSION || records.find(rowId) != Records.NONE, "the cached session exists");
    Check.that(savedBytes == results.savedBytes(), "cached results add up", savedBytes);
  }
}
