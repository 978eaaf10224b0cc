package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import java.util.Arrays;

/**
 * The groups of a node, by id and by place.
 *
 * <p>An id means one group for ever. A <em>place</em> is a small number from 0, which sets, timers
 * and arrays know a group by.
 */
final class GroupRegistry {

  private final LongLongMap places = new LongLongMap(-1);
  private @Nullable Group[] byPlace = new @Nullable Group[1];
  private final GroupSet all = new GroupSet();

  /** The places of all groups; not to be changed. */
  GroupSet all() {
    return all;
  }

  /** The place that the next group gets: the lowest that is free. */
  int freePlace() {
    return all.firstAbsent();
  }

  void add(Group group) {
    int place = group.place();
    if (place >= byPlace.length) {
      byPlace = Arrays.copyOf(byPlace, 2 * place);
    }
    Check.that(places.put(group.view().group(), place) < 0, "a group is made once", place);
    byPlace[place] = group;
    all.add(place);
  }

  void remove(Group group) {
    places.remove(group.view().group());
    byPlace[group.place()] = null;
    all.remove(group.place());
  }

  /** The group with an id, or null if there is none. */
  @Nullable
  Group find(long id) {
    int place = (int) places.get(id);
    return place < 0 ? null : byPlace[place];
  }

  /** The group at a place, where there is one. */
  Group at(int place) {
    Group group = byPlace[place];
    if (group == null) {
      throw new InvariantViolation("a set of groups has those that exist");
    }
    return group;
  }
}
