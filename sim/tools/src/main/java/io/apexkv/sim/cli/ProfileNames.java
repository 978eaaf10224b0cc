package io.apexkv.sim.cli;

import io.apexkv.sim.plan.Profile;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** The values of {@code --focus}, for its help. */
final class ProfileNames implements Iterable<String> {
  static final List<String> ALL = Stream.of(Profile.values()).map(Profile::label).sorted().toList();

  @Override
  public Iterator<String> iterator() {
    return ALL.iterator();
  }
}
