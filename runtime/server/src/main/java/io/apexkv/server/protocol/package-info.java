/**
 * What clients speak: a codec for each protocol, between bytes and the kernel's requests.
 *
 * <ul>
 *   <li>{@link io.apexkv.server.protocol.Protocols}: the first byte of a connection tells its
 *       protocol.
 *   <li>{@link io.apexkv.server.protocol.codec.Codec}: what each protocol implements, for one
 *       connection.
 *   <li>{@code BinaryCodec}: the binary protocol, {@code docs/reference/wire-protocol.md}.
 *   <li>The package {@code redis}: RESP and text, {@code docs/reference/redis.md}.
 * </ul>
 */
package io.apexkv.server.protocol;
