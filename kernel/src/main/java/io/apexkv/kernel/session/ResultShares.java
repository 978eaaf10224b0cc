package io.apexkv.kernel.session;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongLongMap;

/** How many bytes of results the sessions of each owner keep, in all groups of a node. */
public final class ResultShares {

  private final LongLongMap bytesByShare = new LongLongMap(0);

  /** Of a {@link Principal#share}. */
  public long bytesOf(int share) {
    return bytesByShare.get(share);
  }

  /** A session keeps more, or with negative bytes less. */
  void add(long session, int bytes) {
    int share = Principal.shareOf(session);
    long sum = bytesOf(share) + bytes;
    if (sum == 0) {
      bytesByShare.remove(share);
    } else {
      bytesByShare.put(share, sum);
    }
  }
}
