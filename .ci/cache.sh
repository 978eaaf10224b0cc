# shellcheck shell=bash
# The folder that all clones share: builds of releases by commit, and lint results by content. It may be deleted.
cache=${APEX_CI_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/apexkv}
mkdir -p "$cache" 2>/dev/null || { cache=$PWD/target/cache && mkdir -p "$cache"; }
