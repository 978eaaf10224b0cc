package io.apexkv.kernel.quorum;

import java.nio.ByteBuffer;

/** Hears how the requests for pages of scans end. Each ends once, in a flush. */
public interface PageListener {
  /**
   * The page is whole.
   *
   * @param page the payload of PAGE, which fills this buffer
   */
  void paged(int cookie, ByteBuffer page);

  /**
   * The request was given up.
   *
   * @param error the whole message of an error for a client
   */
  void failed(int cookie, String error);
}
