/** Issues certificates, reads the cluster key and PEM files, and reloads changed files. */
package io.apexkv.admin.tls;
