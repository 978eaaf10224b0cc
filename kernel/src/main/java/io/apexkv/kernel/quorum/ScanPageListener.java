package io.apexkv.kernel.quorum;

import java.nio.ByteBuffer;

/** Receives the result of a quorum scan's page request, exactly once and during a flush. */
public interface ScanPageListener {
  /**
   * The page is complete.
   *
   * @param page the payload of PAGE, which fills this buffer
   */
  void paged(int cookie, ByteBuffer page);

  /**
   * The request has failed.
   *
   * @param error the complete error message for the client
   */
  void failed(int cookie, String error);
}
