package io.apexkv.kernel.state;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.state.EntryMachine.Outcome;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.LeaseEnd;
import io.apexkv.kernel.store.LeaseLink;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LeaseStep;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;

/** Applies the entries of {@link LeaseStep}s. Each is idempotent. */
record LeaseStepEntries(
    long group, Engine engine, LeaseKeys leaseKeys, TransactionWorkspace workspace)
    implements EntryHandler {

  @Override
  public boolean prepare(CurrentEntry entry) {
    if (TxnStep.step(entry.buffer, entry.payload()) == LeaseStep.LINK) {
      int nameBytes = entry.payloadBytes() - TxnStep.BODY;
      entry.ticket =
          engine.prefetch(
              entry.buffer, entry.payload() + TxnStep.BODY, nameBytes, /* needsValue= */ false);
    }
    return entry.ticket == Engine.READY;
  }

  @Override
  public Outcome apply(CurrentEntry entry) {
    long lease = TxnStep.id(entry.buffer, entry.payload());
    ByteBuffer body =
        entry.buffer.slice(entry.payload() + TxnStep.BODY, entry.payloadBytes() - TxnStep.BODY);
    return switch (TxnStep.step(entry.buffer, entry.payload())) {
      case LeaseStep.LINK -> link(entry, lease, body);
      case LeaseStep.PROXY -> proxy(entry, LeaseLink.decode(body, 0));
      case LeaseStep.POLL -> poll(entry, body);
      default -> end(entry, lease);
    };
  }

  private Outcome link(CurrentEntry entry, long named, ByteBuffer name) {
    ValueRef item = new ValueRef();
    long nowMillis = entry.logTimeMillis();
    if (!engine.get(engine.hash(name, 0, name.capacity()), name, 0, name.capacity(), item)
        || item.expiresAtMillis() <= nowMillis
        || item.lease() <= Items.NO_LEASE
        || (named != 0 && named != item.lease())) {
      return Outcome.NOT_FOUND;
    }
    long lease = item.lease();
    long end = item.expiryField();
    long keptMillis = LeaseEnd.timeToLiveMillis(end);
    LeaseLink link =
        new LeaseLink(
            LeaseLink.proxyOf(group, lease),
            Placement.hash(name, 0, name.capacity()),
            keptMillis > 0 ? keptMillis : item.expiresAtMillis() - nowMillis);
    if (LeaseLink.find(engine, lease, nowMillis, item)) {
      link = LeaseLink.of(item); // after a restore, its proxies may have another group's number
    } else {
      store(link.item(lease, end, entry.version()));
    }
    workspace.results = link.encode();
    return Outcome.RESULTS;
  }

  private Outcome proxy(CurrentEntry entry, LeaseLink link) {
    ValueRef stored = new ValueRef();
    if (!LeaseLink.find(engine, link.proxy(), entry.logTimeMillis(), stored)) {
      store(link.item(link.proxy(), link.proxyEnd(), entry.version()));
      workspace.mayHaveProxies = true;
      return Outcome.OK;
    }
    return stored.expiryField() == link.proxyEnd()
        ? Outcome.OK
        : change(entry, link.proxy(), stored, link.proxyEnd());
  }

  private Outcome poll(CurrentEntry entry, ByteBuffer proxies) {
    ValueRef item = new ValueRef();
    workspace.results = ByteBuffer.allocate(proxies.capacity());
    while (proxies.hasRemaining()) {
      workspace.results.putLong(
          LeaseLink.poll(engine, proxies.getLong(), entry.logTimeMillis(), item));
    }
    return Outcome.RESULTS;
  }

  private Outcome end(CurrentEntry entry, long proxy) {
    ValueRef link = new ValueRef();
    return LeaseLink.find(engine, proxy, entry.logTimeMillis(), link)
        ? change(entry, proxy, link, DraftLeases.REVOKED)
        : Outcome.OK;
  }

  private Outcome change(CurrentEntry entry, long proxy, ValueRef link, long end) {
    Check.that(link.lease() == proxy, "a proxy's link is one of its keys", proxy);
    return entry.run(leaseKeys.change(proxy, link.expiresAtMillis(), end))
        ? Outcome.OK
        : Outcome.WAITS;
  }

  @Override
  public Outcome finish(CurrentEntry entry) {
    return Outcome.OK;
  }

  private void store(ByteBuffer item) {
    engine.store(engine.hash(item, Items.HEADER_BYTES, HiddenKeys.BYTES), item, 0);
  }
}
