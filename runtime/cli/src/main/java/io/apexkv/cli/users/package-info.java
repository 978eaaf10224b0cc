/** {@code apex user} and {@code apex role}. */
package io.apexkv.cli.users;
