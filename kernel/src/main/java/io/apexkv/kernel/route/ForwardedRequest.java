package io.apexkv.kernel.route;

import io.apexkv.kernel.KeptFrames;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.state.KeySet;

/** A client's request to a group that another node leads, or none; reused. */
final class ForwardedRequest {

  final Request request = new Request();

  /** The group that it is for. */
  long group;

  /** Whether it changes nothing. */
  boolean read;

  /** Its copy among the {@link KeptFrames}; {@link KeptFrames#NONE}: it can't be sent again. */
  int frame;

  /** Whether a leader got it: a write may have been applied. */
  boolean given;

  /** The number that the leader's answer will echo; 0 if none is awaited. */
  long number;

  /** That leader has answered that it did not do it, and another try may succeed. */
  boolean refused;

  /** That was a read for whose answer it had no room; also true while it waits to be sent again. */
  boolean hadNoRoom;

  /** It has its answer, and another one before it has not. */
  boolean answered;

  /** Of a held request: its keys, once they were needed. */
  @Nullable KeySet keys;

  /** Of a held request: false if it fails when it meets a locked key. */
  boolean waitsForKeys;

  /** Of a held PREPARE: whether its attempt has other intents. */
  boolean hasLocks;

  /** Of a held PREPARE: whether its attempt has an earlier slice in this partition. */
  boolean isLaterSlice;

  /** Of a held request: the lane in which it waits for keys. For a PREPARE, that is its attempt. */
  long keyLane;

  /** Of a held write: it waits only for the holds of reads that began by then. */
  long delayedSinceNanos;

  /** Begins anew. */
  void begin(Request from, long itsGroup, boolean isRead, int keptFrame) {
    from.copyTo(request);
    group = itsGroup;
    read = isRead;
    frame = keptFrame;
    answered = false;
    hadNoRoom = false;
    waits();
  }

  /** Nobody has it, and nobody has done it. */
  void waits() {
    given = false;
    number = 0;
    refused = false;
  }

  /** Whether it may have changed something. */
  boolean mayBeApplied() {
    return given && !read && !refused;
  }
}
