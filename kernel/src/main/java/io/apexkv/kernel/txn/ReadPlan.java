package io.apexkv.kernel.txn;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.watch.ReadSpan;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A read's clauses, split by partition. It merges their results as one partition would. */
final class ReadPlan {
  /** In ascending order of their groups. */
  final List<ReadPart> parts = new ArrayList<>();

  /** Not null in a cut, which has one result in each partition. */
  final @Nullable ReadSpan span;

  private record Place(ReadPart part, int position, int section) {
    byte[] result() {
      return part.result(position);
    }
  }

  /** By clause. */
  private final Place[] places;

  /**
   * @param id random; each part adds its group to get the id of its read set
   */
  ReadPlan(Clauses clauses, Placement placement, long id) {
    span = null;
    places = new Place[clauses.count()];
    TreeMap<Long, List<Integer>> byGroup = new TreeMap<>();
    for (int i = 0; i < places.length; i++) {
      long group = clauses.groupOf(i, placement);
      byGroup.computeIfAbsent(group, _ -> new ArrayList<>()).add(i);
    }
    byGroup.forEach(
        (group, chosen) -> {
          parts.add(new ReadPart(group, id + group, clauses.copy(chosen), chosen.size()));
          for (int i = 0; i < chosen.size(); i++) {
            places[chosen.get(i)] = new Place(parts.getLast(), i, clauses.section(chosen.get(i)));
          }
        });
  }

  ReadPlan(ReadSpan span, Placement placement, long id) {
    this.span = span;
    places = new Place[placement.partitions()];
    ByteBuffer text = span.encode();
    for (int i = 0; i < places.length; i++) {
      long group = placement.groupAt(i);
      parts.add(new ReadPart(group, id + group, text, 1));
      places[i] = new Place(parts.getLast(), 0, Clauses.THEN);
    }
  }

  int clauses() {
    return places.length;
  }

  /** How many clauses have a result, which may be outdated. */
  int collected() {
    int sum = 0;
    for (ReadPart part : parts) {
      sum += part.collected();
    }
    return sum;
  }

  /** Whether some parts have met an intent, and all others are complete. */
  boolean waitsOnlyForIntents() {
    for (ReadPart part : parts) {
      if (!part.isLocked && !part.isComplete()) {
        return false;
      }
    }
    return !isComplete();
  }

  boolean isComplete() {
    for (ReadPart part : parts) {
      if (!part.isComplete()) {
        return false;
      }
    }
    return true;
  }

  /** The payload of RESULTS, which fills its buffer. */
  ByteBuffer merge() {
    int status = ResultCodes.THEN_RAN;
    int bytes = 1;
    for (Place place : places) {
      if (place.section == Clauses.IF && place.result()[0] != ResultCodes.DONE) {
        status = ResultCodes.ELSE_RAN;
      }
      bytes += place.section == ResultCodes.branchOf(status) ? place.result().length : 0;
    }
    ByteBuffer all = ByteBuffer.allocate(bytes).put((byte) status);
    for (Place place : places) {
      if (place.section == ResultCodes.branchOf(status)) {
        all.put(place.result());
      }
    }
    return all.flip();
  }
}
