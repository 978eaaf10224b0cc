package io.apexkv.kernel.users;

import java.util.List;

/** A role in the user table: a named list of grants. */
public record RoleRow(String name, List<Grant> grants, List<RangeGrant> ranges) {

  public RoleRow {
    grants = List.copyOf(grants);
    ranges = List.copyOf(ranges);
  }

  public RoleRow(String name, List<Grant> grants) {
    this(name, grants, List.of());
  }

  public RoleRow withGrants(List<Grant> others) {
    return new RoleRow(name, others, ranges);
  }
}
