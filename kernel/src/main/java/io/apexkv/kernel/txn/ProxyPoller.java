package io.apexkv.kernel.txn;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.LeaseStep;
import io.apexkv.kernel.wire.Placement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Lets proxies follow their leases: their time to live, and their end. It walks over the proxies of
 * the partitions that this node leads, a page at a time, and asks their homes. It keeps nothing
 * between two rounds, so the next round repeats whatever has failed.
 */
public final class ProxyPoller {

  private record Proxy(long group, LeaseLink link) {}

  private static final long ROUND_PAUSE_NANOS = 250_000_000;
  private static final long PAGE_PAUSE_NANOS = 5_000_000;

  /** No page begins while so many changes of proxies are in flight. */
  private static final int MAX_CHANGES = 1024;

  private final KernelClock clock;
  private final Lifecycle life;
  private final GroupServices groups;
  private final StepCalls calls;
  private final Placement placement;
  private final ValueRef item = new ValueRef();

  // Where the round continues. Group 0 means that none is in progress.
  private long group;
  private long nextProxy = Long.MIN_VALUE;

  private long nextPageNanos = Long.MIN_VALUE;
  private int changes;

  public ProxyPoller(
      Placement placement,
      KernelClock clock,
      Lifecycle life,
      GroupServices groups,
      StepCalls calls) {
    this.placement = placement;
    this.clock = clock;
    this.life = life;
    this.groups = groups;
    this.calls = calls;
  }

  public void flush() {
    if (clock.nowNanos() < nextDeadlineNanos()) {
      return;
    }
    if (group == 0) {
      group = 1;
      groups.workspace().mayHaveProxies = false; // until this round meets one
    }
    TreeMap<Long, List<Proxy>> byHome = new TreeMap<>();
    for (int left = changes < MAX_CHANGES ? LeaseStep.MAX_POLLED : 0; left > 0 && group > 0; ) {
      GroupService service = groups.get(group);
      boolean isFound = LeaseLink.seekProxy(service.state().engine(), nextProxy, item);
      groups.workspace().mayHaveProxies |= isFound;
      if (isFound && service.raft().leadsUpToDate()) {
        LeaseLink link = LeaseLink.of(item);
        byHome
            .computeIfAbsent(placement.groupOf(link.nameHash()), _ -> new ArrayList<>())
            .add(new Proxy(group, link));
        nextProxy = link.proxy() + 1;
        left--;
      } else {
        group = (group + 1) % (placement.partitions() + 1);
        nextProxy = Long.MIN_VALUE;
      }
    }
    byHome.forEach(this::poll);
    nextPageNanos = clock.nowNanos() + (group == 0 ? ROUND_PAUSE_NANOS : PAGE_PAUSE_NANOS);
  }

  private void poll(long home, List<Proxy> proxies) {
    ByteBuffer ids = ByteBuffer.allocate(Long.BYTES * proxies.size());
    for (Proxy proxy : proxies) {
      ids.putLong(proxy.link.proxy());
    }
    calls.send(
        LeaseStep.frame(LeaseStep.POLL, home, 0, ids),
        reply -> {
          for (int i = 0; reply.code() == ClientAnswer.RESULTS && i < proxies.size(); i++) {
            follow(proxies.get(i), reply.payload().getLong(i * Long.BYTES));
          }
        });
  }

  private void follow(Proxy proxy, long timeToLiveMillis) {
    LeaseLink link = proxy.link.withTimeToLive(timeToLiveMillis);
    if (timeToLiveMillis == 0) {
      change(LeaseStep.END, proxy, KeySpan.OPEN);
    } else if (link.proxyEnd() != proxy.link.proxyEnd()) {
      change(LeaseStep.PROXY, proxy, link.encode());
    }
  }

  private void change(int step, Proxy proxy, ByteBuffer body) {
    changes++;
    calls.send(LeaseStep.frame(step, proxy.group, proxy.link.proxy(), body), _ -> changes--);
  }

  public long nextDeadlineNanos() {
    return (group > 0 || groups.workspace().mayHaveProxies) && life.isServing()
        ? Math.max(nextPageNanos, clock.nowNanos())
        : Long.MAX_VALUE;
  }

  /** Checks that a proxy which this round will not meet has caused another round. */
  public void audit() {
    long end = group == 0 ? placement.partitions() + 1 : group;
    for (long passed = 1; passed < end && !groups.workspace().mayHaveProxies; passed++) {
      GroupService service = groups.get(passed);
      Check.that(
          service.raft().view().isLoading()
              || !LeaseLink.seekProxy(service.state().engine(), Long.MIN_VALUE, new ValueRef()),
          "a node with a proxy polls",
          passed);
    }
  }
}
