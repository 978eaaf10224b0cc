package io.apexkv.kernel.quorum;

import java.nio.ByteBuffer;

/** Hears how calls end. Each ends once, in a flush. */
public interface CallListener {
  /**
   * Enough servers have answered.
   *
   * @param op at the beginning of this buffer, with the stamp that was written or read. Only that
   *     of a read has the client's value. Valid during the call
   * @param isSloppy whether they were no quorum of copies
   */
  void succeeded(int cookie, ByteBuffer op, boolean isSloppy);

  /**
   * The call was given up.
   *
   * @param error the whole message of an error for a client
   */
  void failed(int cookie, String error);
}
