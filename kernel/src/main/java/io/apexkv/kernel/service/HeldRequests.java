package io.apexkv.kernel.service;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Groups;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Requests that wait while this node hands their group over. Afterwards they are handled in the
 * order in which they came: they learn of the next leader, or this node serves them after all.
 *
 * <p>A refusal would not do: it promises a peer that this node accepts nothing more in this term
 * ({@link ForwardLine}), but a hand-over may fail. Requests without flags wait in {@link Forwards}.
 */
final class HeldRequests {

  private final ServiceContext context;
  private final Groups groups;
  private final KeptFrames kept;
  private final ByteBuffer scratch;

  /** By group; no line is empty. */
  private final LongMap<ArrayDeque<ForwardedRequest>> lines = new LongMap<>();

  private final ArrayDeque<ForwardedRequest> free = new ArrayDeque<>();

  /**
   * @param scratch where a frame is put together again
   */
  HeldRequests(ServiceContext context, Groups groups, KeptFrames kept, ByteBuffer scratch) {
    this.context = context;
    this.groups = groups;
    this.kept = kept;
    this.scratch = scratch;
  }

  /** Whether a new request must wait, for a hand-over or behind those that waited for it. */
  boolean holds(GroupService group) {
    return group.raft().leadershipTransfer().holdsRequests()
        || (!lines.isEmpty() && lines.get(group.number()) != null);
  }

  void add(Request request, long group, boolean read, ByteBuffer frame, int offset, int length) {
    int copy = kept.isNearlyFull() ? KeptFrames.NONE : kept.add(frame, offset, length);
    if (copy == KeptFrames.NONE) {
      context.answers.error(request, "BUSY: too many requests wait for a leader");
      return;
    }
    ArrayDeque<ForwardedRequest> line = lines.get(group);
    if (line == null) {
      line = new ArrayDeque<>();
      lines.put(group, line);
    }
    ForwardedRequest held = free.isEmpty() ? new ForwardedRequest() : free.removeLast();
    held.begin(request, group, read, copy);
    line.addLast(held);
    context.admission.admit(request);
    context.admission.keep(request.origin, kept.memoryBytes(copy));
  }

  /** Handles the requests of groups whose hand-over has ended. */
  void flush(Requests here) {
    for (int i = lines.first(); i >= 0; i = lines.next(i)) {
      Group group = groups.find(lines.keyAt(i));
      if (group == null || !group.leadershipTransfer().holdsRequests()) {
        ArrayDeque<ForwardedRequest> line = lines.valueAt(i);
        lines.remove(lines.keyAt(i));
        while (!line.isEmpty()) {
          release(line.removeFirst(), here);
        }
      }
    }
  }

  private void release(ForwardedRequest held, Requests here) {
    int length = kept.length(held.frame);
    kept.copy(held.frame, scratch, 0);
    context.admission.keep(held.request.origin, -kept.memoryBytes(held.frame));
    context.admission.finish(held.request);
    kept.remove(held.frame);
    here.again(held.request, scratch, length);
    free.addLast(held);
  }
}
