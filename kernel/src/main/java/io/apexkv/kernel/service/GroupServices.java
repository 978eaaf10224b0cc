package io.apexkv.kernel.service;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.Groups;
import java.util.Arrays;

/**
 * The services of all groups of a node but the local one, at the same places as the groups
 * themselves.
 */
final class GroupServices {

  private final Groups groups;
  private @Nullable GroupService[] byPlace = new @Nullable GroupService[1];

  GroupServices(Groups groups) {
    this.groups = groups;
  }

  void add(GroupService service) {
    int place = service.raft().place();
    if (place >= byPlace.length) {
      byPlace = Arrays.copyOf(byPlace, 2 * place);
    }
    byPlace[place] = service;
  }

  /** The places of all. */
  GroupSet all() {
    return groups.all();
  }

  /** The service at a place, where there is one. */
  GroupService at(int place) {
    GroupService service = byPlace[place];
    if (service == null) {
      throw new InvariantViolation("each group has a service");
    }
    return service;
  }

  /** The service of a group, or null if there is none. */
  @Nullable
  GroupService find(long group) {
    Group raft = group == Config.LOCAL_GROUP ? null : groups.find(group);
    return raft == null ? null : at(raft.place());
  }

  /** The service of a group that exists. */
  GroupService get(long group) {
    return at(groups.group(group).place());
  }
}
