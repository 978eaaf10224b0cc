/**
 * Plain keys. {@code RequestGenerator} decides what a client does next. A {@code SessionClient}
 * asks through the core of the Java client, and a {@code RawClient} pipelines on one connection. A
 * {@code Hoarder} keeps opening sessions, which others must not notice.
 */
package io.apexkv.sim.feature.plain;
