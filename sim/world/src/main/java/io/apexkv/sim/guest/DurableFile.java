package io.apexkv.sim.guest;

/**
 * The one file of a node. It has a fixed size, and is full of zeros at first.
 *
 * <p>A crash keeps or loses each sector of 512 bytes that was written and not synced. So a write
 * within one sector is atomic, and a longer one may be torn. Bytes that a new process reads are not
 * always durable: until the next sync, a loss of power can still take them. If the disk reports an
 * error, the process ends.
 */
public interface DurableFile {

  /** The size: {@link Simulation#fileBytes}. */
  int sizeBytes();

  /**
   * Reads bytes, with all writes of this process so far.
   *
   * @throws IndexOutOfBoundsException if they are not all inside the file
   */
  byte[] read(int offset, int length);

  /**
   * Writes a copy of the bytes. They are not durable yet.
   *
   * @throws IndexOutOfBoundsException if they are not all inside the file
   */
  void write(int offset, byte[] bytes);

  /** Runs an action when all that can be read now is durable. Actions run in the order of calls. */
  void sync(Runnable then);
}
