package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.apexkv.rules.offending.Offenders;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The etcd services run in the simulator, so they take their time from their scheduler. */
@Tag("check")
class EtcdClockTest {

  private static List<String> clockCalls(JavaClasses classes) throws Exception {
    return ForbiddenCalls.in(classes).stream()
        .filter(line -> line.contains("time arrives with each input"))
        .toList();
  }

  @Test
  void theyReadNoSystemClock() throws Exception {
    JavaClasses services =
        Modules.ALL.that(JavaClass.Predicates.resideInAPackage("io.apexkv.etcd.service"));
    assertFalse(services.isEmpty());
    assertEquals(List.of(), clockCalls(services));
    assertFalse(clockCalls(Modules.only(Offenders.ReadsClock.class)).isEmpty());
  }
}
