#!/bin/sh
# Uses a running node as the cache of Django and of Spring. It deletes ALL keys of the cluster.
#
#   clients/redis/caches.sh PORT
#
# A cluster with several partitions needs cross-partition transactions, or --redis-atomic partition.
# It needs Java 25, and a Python with Django 4 or later, django-redis and redis-py. PYTHON names another one than
# python3. It fetches Spring's jars with Maven.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../..
port=${1:?give the port of a node whose keys may all be deleted}
jars=$root/target/redis-caches.classpath

"${PYTHON:-python3}" "$here/caches/django_caches.py" "$port"

[ -s "$jars" ] ||
  "$root/mvnw" -q -f "$here/caches/pom.xml" dependency:build-classpath -Dmdep.outputFile="$jars"
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$(cat "$jars")" "$here/caches/SpringCaches.java" "$port"
