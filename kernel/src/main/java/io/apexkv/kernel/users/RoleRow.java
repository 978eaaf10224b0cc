package io.apexkv.kernel.users;

import java.util.List;

/** A name for some grants. */
public record RoleRow(String name, List<Grant> grants) {

  public RoleRow {
    grants = List.copyOf(grants);
  }
}
