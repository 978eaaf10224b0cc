package io.apexkv.kernel.session;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.LongLongMap;

/**
 * Quota accounting for the results that sessions cache: bytes per owner, across a node's groups.
 */
public final class CachedResultUsage {

  private final LongLongMap bytesByQuotaKey = new LongLongMap(0);

  /** The bytes cached for a {@link Principal#quotaKey}. */
  public long bytesOf(int quotaKey) {
    return bytesByQuotaKey.get(quotaKey);
  }

  /** Charges bytes to a session's owner; negative bytes release them. */
  void add(long session, int bytes) {
    int quotaKey = Principal.quotaKeyOf(session);
    long sum = bytesOf(quotaKey) + bytes;
    if (sum == 0) {
      bytesByQuotaKey.remove(quotaKey);
    } else {
      bytesByQuotaKey.put(quotaKey, sum);
    }
  }

  /** Whether both charge each owner the same bytes. */
  public boolean agreesWith(CachedResultUsage other) {
    return bytesByQuotaKey.hasSameEntries(other.bytesByQuotaKey);
  }
}
