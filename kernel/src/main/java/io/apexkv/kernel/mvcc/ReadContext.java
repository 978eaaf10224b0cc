package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.ValueRef;

/** The engine as one MVCC read uses it. Its work counts as visits of the response page. */
final class ReadContext implements ItemSource {

  /** A fetched item counts as one more visit for each so many bytes. */
  private static final int BYTES_PER_VISIT = 256;

  private final KeyspaceCursor cursor;
  private final PointReader reader;
  private final ResponsePage page;
  private boolean hasYielded;

  ReadContext(KeyspaceCursor cursor, PointReader reader, ResponsePage page) {
    this.cursor = cursor;
    this.reader = reader;
    this.page = page;
  }

  /** Whether a scan has stopped for its budget, rather than for the disk. */
  boolean hasYielded() {
    return hasYielded;
  }

  void renewBudget() {
    hasYielded = false;
    page.renewVisits();
    cursor.resume();
  }

  @Override
  public KeyspaceCursor cursor() {
    return cursor;
  }

  @Override
  public boolean hasItem() {
    boolean hasItem = cursor.peek() == State.ITEM;
    hasYielded = hasItem ? !page.mayVisit() : cursor.isPaused();
    return hasItem && !hasYielded;
  }

  @Override
  public boolean fetch(MvccKey key) {
    boolean isKnown = reader.fetch(key);
    ValueRef item = isKnown ? reader.item() : null;
    page.visit(item == null ? 0 : item.length() / BYTES_PER_VISIT);
    return isKnown;
  }

  @Override
  public @Nullable ValueRef item() {
    return reader.item();
  }

  @Override
  public boolean failMissing() {
    reader.fail();
    return true;
  }

  @Override
  public void readAhead(MvccKey key) {
    reader.readAhead(key);
  }

  @Override
  public void endStep() {
    page.visit();
  }
}
