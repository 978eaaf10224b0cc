/**
 * Reads credentials from files, for this client and for {@code apex}. {@link
 * io.apexkv.client.credentials.PemFile} parses certificates and keys, and {@link
 * io.apexkv.client.credentials.Reloading} follows their rotation. Applications need only {@code
 * ClientTls}.
 */
package io.apexkv.client.credentials;
