package io.apexkv.server.net;

import io.apexkv.server.access.FairShareTracker;
import io.apexkv.server.log.NodeLogger;
import java.util.Objects;
import org.slf4j.Logger;

/**
 * Limits the number of connections. Each client has a <em>place</em>. If all places are taken, a
 * new connection is still accepted for a short time and <em>stands</em>: it may be another server,
 * and a client must be told that there is no place. Only a few may stand at a time.
 *
 * <p>A client that is idle keeps its place until another one needs it. So does a caller that has
 * more than its {@linkplain FairShareTracker share}.
 */
final class Places {

  private static final Logger LOG = NodeLogger.of(Places.class);

  /** Clients looked at when a place is needed, and closed when the process is out of files. */
  private static final int ASKED_AT_ONCE = 16;

  private final int mostSeated;
  private final int mostStanding;
  private final long idleNanos;

  /** Ordered by when something last came in. */
  private final LongestFirst<Link> seated = new LongestFirst<>();

  /** The same ones by their callers. */
  private final FairShareTracker<Link> seats = new FairShareTracker<>();

  private final FairShareTracker<Link> standing = new FairShareTracker<>();

  Places(NetBounds bounds) {
    this.mostSeated = bounds.connections();
    this.mostStanding = bounds.standing();
    this.idleNanos = bounds.idleNanos();
  }

  /**
   * Somebody calls: if many stand, the caller with most of them loses its oldest.
   *
   * @return how many may be accepted now, at least 1
   */
  int makeAcceptable() {
    while (standing.size() > mostStanding / 2) {
      closeStanding(Objects.requireNonNull(standing.oldestOfLargest()));
    }
    return mostSeated - seated.size() + mostStanding - standing.size();
  }

  private void closeStanding(Link link) {
    if (link.role() instanceof Client) { // the kernel has to hear of it
      leave(link);
      link.fail("it has not logged in, and all places are taken");
      return;
    }
    if (link.role() instanceof Newcomer) {
      LOG.atInfo()
          .addKeyValue("remote", link.remote())
          .log("closed a connection that had said nothing yet: all places are taken");
    }
    link.close();
  }

  /** Somebody was accepted. */
  void arrive(Link link) {
    if (seated.size() < mostSeated) {
      sit(link);
    } else {
      stand(link);
    }
  }

  /** It needs no place any more, only time to hear why. */
  void stand(Link link) {
    if (!standing.has(link) && !link.isClosed()) {
      leave(link);
      standing.add(link.caller(), link, 1);
    }
  }

  /** It neither sits nor stands any more. */
  void leave(Link link) {
    link.place.leave();
    seats.remove(link);
    standing.remove(link);
  }

  private void sit(Link link) {
    standing.remove(link);
    seated.toEnd(link.place);
    seats.add(link.caller(), link, 1);
  }

  /** Something came in. */
  void gotOn(Link link) {
    if (link.place.isIn(seated)) {
      seated.toEnd(link.place);
    }
  }

  boolean isSeated(Link link) {
    return link.place.isIn(seated);
  }

  /**
   * A client needs a place, unless it has one already. If none is free, the client that has been
   * idle for longest gives up its own, or else the caller with the largest share.
   *
   * @return false if nobody has to give way
   */
  boolean seat(Link link, long nowNanos) {
    boolean hasPlace =
        isSeated(link) || seated.size() < mostSeated || freePlace(nowNanos) || displaceFor(link);
    if (hasPlace) {
      sit(link); // its caller may have a name by now
    }
    return hasPlace;
  }

  private boolean displaceFor(Link link) {
    Link other = seats.victimFor(link.caller(), 1);
    if (other == null) {
      return false;
    }
    leave(other);
    other.fail("another client needs its place, and this caller has the most connections");
    return true;
  }

  private boolean freePlace(long nowNanos) {
    for (int i = 0; i < ASKED_AT_ONCE; i++) {
      Link longest = seated.first();
      if (longest == null || nowNanos - longest.receivedNanos() <= idleNanos) {
        return false;
      }
      if (closeIfIdle(longest, "another client needs its place")) {
        return true;
      }
    }
    return false;
  }

  /** The process can open no more files: some idle clients are closed, the longest idle first. */
  void makeRoom() {
    for (int i = Math.min(ASKED_AT_ONCE, seated.size()); i > 0; i--) {
      Link longest = seated.first();
      if (longest != null) {
        closeIfIdle(longest, "this process can open no more files");
      }
    }
  }

  /** One that is not idle but waits for its answer goes to the end: the next one is asked next. */
  private boolean closeIfIdle(Link link, String reason) {
    if (!link.role().isIdle()) {
      seated.toEnd(link.place);
      return false;
    }
    leave(link);
    link.fail(reason + ", and this one was idle for longest");
    return true;
  }
}
