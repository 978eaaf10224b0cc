package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Mix;
import java.nio.ByteBuffer;

/**
 * A map from a number to a record of some bytes, in the memory that the engines of a node share:
 * what a group keeps besides its keys and values costs no heap, and counts.
 *
 * <p>A record has an <i>address</i>, which is good until it is removed or moved. Its length is
 * known to its owner alone, who tells it wherever it matters.
 */
public final class Records {

  /** No address. */
  public static final long NONE = Blocks.NONE;

  private final Slabs slabs;
  private final HashTable table;
  private int size;

  /** No records, and a page for their table: so the first one needs none when memory is full. */
  public Records(Slabs slabs) {
    this.slabs = slabs;
    this.table = new HashTable(slabs);
    table.prepare();
  }

  /** How many there are. */
  public int size() {
    return size;
  }

  /** The address of a number's record, or {@link #NONE}. */
  public long find(long number) {
    long location = table.find(Mix.mix64(number));
    return location < 0 ? NONE : table.addressAt(location);
  }

  /** The buffer that an address points into. */
  public ByteBuffer buffer(long address) {
    return slabs.buffer(address);
  }

  /** Where in its buffer a record begins. */
  public static int offset(long address) {
    return Blocks.offset(address);
  }

  /**
   * Makes a record under a number that has none.
   *
   * @return its address; its content is arbitrary
   */
  public long add(long number, int bytes) {
    long address = slabs.allocate(bytes);
    table.insert(Mix.mix64(number), address);
    size++;
    return address;
  }

  /**
   * Moves a number's record to where it has more bytes; what it holds comes first there.
   *
   * @return its new address
   */
  public long move(long number, int bytes, int newBytes) {
    long newAddress = slabs.allocate(newBytes);
    long location = table.find(Mix.mix64(number));
    long address = table.addressAt(location);
    Bytes.copy(buffer(address), offset(address), buffer(newAddress), offset(newAddress), bytes);
    table.setAddressAt(location, newAddress);
    slabs.free(address);
    return newAddress;
  }

  /** Gives back the last memory, when there are no records; none is added any more. */
  public void free() {
    table.freeLastPage();
  }

  /** Removes a number's record. */
  public void remove(long number) {
    long location = table.find(Mix.mix64(number));
    long address = table.addressAt(location);
    table.remove(location);
    slabs.free(address);
    size--;
  }
}
