package io.apexkv.rules;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.lang.syntax.elements.GivenClassesConjunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only the store knows whether a key is in the memtable or in a table. */
@Tag("check")
class StoreBoundaryTest {

  private static final String STORE = "io.apexkv.kernel.store.";

  @Test
  void nothingOutsideTheStoreNamesATier() {
    callers()
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName(STORE + "DiskTier")
        .orShould()
        .accessTargetWhere(target(nameMatching("diskTier|memtable")))
        .check(Modules.ALL);
  }

  /** Code that iterates over the memtable works only until the data outgrows it. */
  @Test
  void iterationUsesCursors() {
    callers()
        .and()
        .doNotHaveSimpleName("DraftLeases") // LeaseKeys counts first, if that may wait
        .and()
        .doNotHaveSimpleName("MvccKey") // MVCC metadata and leases are never flushed
        .and()
        .doNotHaveSimpleName("KeyCursor") // nor are hints
        .and()
        .doNotHaveSimpleName("TxnRecords") // nor hidden keys, which cursors skip
        .and()
        .doNotHaveSimpleName("SortedKeyCache") // continues with the secondary index
        .and()
        .doNotHaveSimpleName("LeaseKeys") // only estimates work
        .and()
        .doNotHaveSimpleName("KeyspaceAudit") // with tables, it checks only lower bounds
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName(STORE + "ResidentKeys")
        .check(Modules.ALL);
  }

  private static GivenClassesConjunction callers() {
    return noClasses()
        .that()
        .resideInAPackage("io.apexkv.kernel..")
        .and()
        .resideOutsideOfPackage(STORE + ".");
  }
}
