package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("check")
class PackageDirectionTest {

  private static final String OFFENDING = "io.apexkv.rules.offending";

  @Test
  void noPackagesFormACycle() {
    PackageDirection.under("io.apexkv").check(Modules.ALL);
  }

  @Test
  void aPackageThatIsUsedByOneOfItsPartsAndUsesItIsReported() {
    JavaClasses tree = new ClassFileImporter().importPackages(OFFENDING + ".circle");
    String report = PackageDirection.under(OFFENDING).evaluate(tree).getFailureReport().toString();
    assertTrue(report.contains("Cycle detected"), report);
    assertTrue(report.contains("PartKnowsWhole"), report);
    assertFalse(report.contains("Bystander"), report);
  }
}
