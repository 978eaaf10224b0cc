/** Reads certificates and keys from PEM files, and reloads them when they change. */
package io.apexkv.admin.tls;
