#!/bin/sh
# image-root.sh RELEASE DIR: makes the files of the container image; run by the Dockerfile on Debian or Ubuntu.
# The image has the release with its ahead-of-time caches, BusyBox for the launcher and the health check, and the C libraries that these need.
set -eu
release=$1
root=$2

mkdir -p "$root/opt/apexkv" "$root/usr/bin" "$root/etc" "$root/tmp"
chmod 1777 "$root/tmp"
ln -s usr/bin "$root/bin"
tar xzf "$release" -C "$root/opt/apexkv" --strip-components 1
"$root/opt/apexkv/bin/apex" train || true # it may time out on an emulated processor; nodes then start more slowly
chmod -R a+rX "$root/opt/apexkv" # an archive may have been unpacked under a strict umask

cp /usr/bin/busybox "$root/usr/bin/"
for command in $(busybox --list); do
  [ -e "$root/usr/bin/$command" ] || ln -s busybox "$root/usr/bin/$command"
done

java=$root/opt/apexkv/runtime
ldd /usr/bin/busybox "$java/bin/java" "$java/lib/server/libjvm.so" "$java/lib/libjava.so" "$java/lib/libzip.so" |
  grep -o '[[:space:]]/[^ ]*' | grep -v "$root/" | sort -u | xargs cp --dereference --parents -t "$root"
# Java reads arguments and file names as UTF-8 only in such a locale.
cp -r --parents /usr/lib/locale/C.utf8 "$root"
cp --dereference --parents /usr/share/doc/busybox/copyright /usr/share/doc/libc6/copyright "$root"

echo 'apexkv:x:10001:10001::/data:/bin/sh' >"$root/etc/passwd"
echo 'apexkv:x:10001:' >"$root/etc/group"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
