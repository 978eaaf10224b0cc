/**
 * Role-based access control: the {@link io.apexkv.kernel.users.UserTable} that group 0 stores, and
 * its encoding. The host authenticates clients. The kernel authorizes each request against {@link
 * io.apexkv.kernel.users.Permissions}.
 */
package io.apexkv.kernel.users;
