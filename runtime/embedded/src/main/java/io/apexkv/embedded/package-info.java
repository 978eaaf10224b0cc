/**
 * An ApexKV node inside a Java application. Start with {@link io.apexkv.embedded.ApexNode}; the
 * guide is {@code docs/guides/embedded.md}.
 */
package io.apexkv.embedded;
