/**
 * Users, roles and rights: the {@link io.apexkv.kernel.users.UserTable} that group 0 holds, and its
 * bytes. The host finds out who a client is. The kernel judges each request by {@link
 * io.apexkv.kernel.users.Rights}.
 */
package io.apexkv.kernel.users;
