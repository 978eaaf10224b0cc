package io.apexkv.tools.dist;

import java.util.Set;

/** A system that a release is made for. */
enum ReleasePlatform {
  X86_64("linux-x86_64", "x86_64", "amd64"),
  ARM64("linux-arm64", "aarch64", "arm64");

  private final String label;
  private final Set<String> processors;

  ReleasePlatform(String label, String processor, String otherName) {
    this.label = label;
    this.processors = Set.of(processor, otherName);
  }

  /** Whether a JDK runs here, by {@code OS_NAME} and {@code OS_ARCH} of its file "release". */
  boolean runs(String system, String processor) {
    return system.equals("Linux") && processors.contains(processor);
  }

  /** As in the names of archives, and in {@code --platform}. */
  @Override
  public String toString() {
    return label;
  }
}
