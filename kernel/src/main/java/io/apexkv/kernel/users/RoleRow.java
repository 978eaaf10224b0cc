package io.apexkv.kernel.users;

import java.util.List;

/** A role in the user table: a named list of grants. */
public record RoleRow(String name, List<Grant> grants) {

  public RoleRow {
    grants = List.copyOf(grants);
  }
}
