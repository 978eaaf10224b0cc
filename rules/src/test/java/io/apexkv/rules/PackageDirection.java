package io.apexkv.rules;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.lang.ArchRule;

/**
 * Packages point one way: none uses another that leads back to it. A package and the packages below
 * it count as different ones. The rule has no exceptions.
 */
final class PackageDirection {

  private PackageDirection() {}

  /**
   * The rule for the packages under one root.
   *
   * @param root {@code io.apexkv}, or the root of a tree of offenders
   */
  static ArchRule under(String root) {
    return slices().matching(root + ".(**)").should().beFreeOfCycles();
  }
}
