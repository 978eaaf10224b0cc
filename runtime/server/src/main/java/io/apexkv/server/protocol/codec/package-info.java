/**
 * The interface between the transport and the client protocols, so that neither knows the other.
 */
package io.apexkv.server.protocol.codec;
