package io.apexkv.tools.etcdsim;

import static io.apexkv.tools.etcdsim.Simulation.bytes;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that watch a prefix, read slowly at times, and resume at any endpoint. They must get each
 * change once and in order, except for those that a compaction was reported to have discarded.
 */
final class Watchers implements Workload {

  private final Simulation sim;
  private final List<Watcher> watchers = new ArrayList<>();

  Watchers(Simulation sim) {
    this.sim = sim;
    for (String prefix : List.of("", "", "data/", "data/1", "door/")) {
      watchers.add(new Watcher(prefix));
    }
    watchers.forEach(Watcher::resume);
    write();
  }

  static WatchRequest create(String prefix, long start) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(bytes(prefix + "~"))
                .setStartRevision(start)
                .setProgressNotify(true))
        .build();
  }

  static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  private void write() {
    if (!sim.isEnding) {
      PutRequest request = put("data/" + sim.random.nextInt(4), "at " + sim.now());
      sim.call(KVGrpc.getPutMethod(), Simulation.ROOT, request).withDeadline(sim.upTo(10_000));
      sim.within(2_000, this::write);
    }
  }

  @Override
  public void finish() {
    long last = sim.ask(KVGrpc.getPutMethod(), put("last", "")).getHeader().getRevision();
    sim.await("watch-progress", () -> watchers.stream().allMatch(each -> each.next > last));
    sim.await("audit", () -> watchers.stream().allMatch(w -> w.next <= sim.audit.revision + 1));
    watchers.forEach(Watcher::verify);
  }

  private record Gap(long from, long to) {}

  private final class Watcher {

    private final String prefix;
    private final List<String> events = new ArrayList<>();
    private final List<Gap> compacted = new ArrayList<>();
    private long next = 2;

    Watcher(String prefix) {
      this.prefix = prefix;
    }

    void resume() {
      var caller = sim.oneIn(2) ? Simulation.ROOT : Simulation.ROOT_NEEDING_LEADER;
      var call = sim.call(WatchGrpc.getWatchMethod(), caller, create(prefix, next));
      call.onReply = reply -> take(call, reply);
      call.onEnd = _ -> sim.within(2_000, this::resume);
    }

    private void take(SimulatedCall<WatchRequest, WatchResponse> call, WatchResponse reply) {
      if (reply.getCanceled()) {
        compacted.add(new Gap(next, reply.getCompactRevision()));
        sim.check(sim.audit.compactedUntil >= 0, "gapless-watch", reply);
        next = Math.max(next, reply.getCompactRevision());
        call.cancel();
      } else if (!reply.getCreated()) {
        for (Event event : reply.getEventsList()) {
          events.add(event.getKv().getModRevision() + " " + event.getKv().getKey().toStringUtf8());
        }
        // etcd's clients resume after the last event, or else after the header's revision.
        long revision =
            reply.getEventsCount() > 0
                ? reply.getEventsList().getLast().getKv().getModRevision()
                : reply.getHeader().getRevision();
        sim.check(revision >= next - 1, "gapless-watch", "it goes back to " + revision);
        next = revision + 1;
        disturb(call);
      }
    }

    private void disturb(SimulatedCall<WatchRequest, WatchResponse> call) {
      switch (sim.isEnding ? -1 : sim.random.nextInt(40)) {
        case 0 -> call.cancel();
        case 1 -> call.stall(sim.upTo(10_000));
        case 2 ->
            call.request(
                WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        default -> {}
      }
    }

    void verify() {
      List<String> expected =
          sim.audit.changes.stream()
              .filter(change -> change.keyText().startsWith(prefix) && isDue(change.revision()))
              .map(change -> change.revision() + " " + change.keyText())
              .toList();
      int same = 0;
      while (same < Math.min(events.size(), expected.size())
          && events.get(same).equals(expected.get(same))) {
        same++;
      }
      sim.check(
          events.equals(expected),
          "gapless-watch",
          "expected "
              + expected.stream().skip(same).limit(3).toList()
              + ", but got "
              + events.stream().skip(same).limit(3).toList());
    }

    private boolean isDue(long revision) {
      return revision < next
          && compacted.stream().noneMatch(gap -> gap.from <= revision && revision < gap.to);
    }
  }
}
