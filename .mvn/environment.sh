# Takes back what the caller's shell, or the lack of one, may have put into the environment; sourced first by
# ./apex, ./mvnw and apex-maelstrom (POSIX sh). A service has no HOME, a container no locale, and everybody has
# something in their profile.

unset CDPATH GREP_OPTIONS IFS POSIXLY_CORRECT
PATH=${PATH:+$PATH:}/usr/local/bin:/usr/bin:/bin
export PATH
if [ -n "${TMPDIR:-}" ] && ! { [ -d "$TMPDIR" ] && [ -w "$TMPDIR" ]; }; then unset TMPDIR; fi

# The number of a closed stream would go to the next file that is opened, and what is printed into that.
if ! true 3<&0; then exec </dev/null; fi 2>/dev/null
if ! true 3>&1; then
  case ${1:-} in
  backup | export | user) exec 1</dev/null ;; # writes fail, so that no data vanishes
  *) exec >/dev/null ;;
  esac
fi 2>/dev/null
if ! true 3>&2; then exec 2>/dev/null; fi

if [ -z "${HOME:-}" ]; then
  apexkv_user=$(id -un 2>/dev/null) || apexkv_user=
  case $apexkv_user in
  '' | *[!A-Za-z0-9._-]*) HOME=/nonexistent ;;
  *) eval "HOME=~$apexkv_user" ;;
  esac
  export HOME
fi

# Java reads arguments and the names of files by the locale, and only one of UTF-8 keeps them as they are.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in
*[Uu][Tt][Ff]8* | *[Uu][Tt][Ff]-8*) apexkv_unicode=true ;; # what the terminal shows
*) apexkv_unicode=false ;;
esac
for apexkv_locale in C.UTF-8 "${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}" en_US.UTF-8; do
  apexkv_charmap=$({ LC_ALL=$apexkv_locale locale charmap; } 2>/dev/null) || apexkv_charmap=UTF-8 # musl has no other
  if [ "$apexkv_charmap" = UTF-8 ]; then
    export LC_ALL="$apexkv_locale"
    break
  fi
done

# Every Java would obey these, say so on standard error, and not start if they name another garbage collector than
# its own options do. Maven keeps their properties: a proxy, a trust store.
set -f
for apexkv_option in ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}; do
  case $apexkv_option in
  -D*) export MAVEN_OPTS="$apexkv_option ${MAVEN_OPTS:-}" ;;
  esac
done
set +f
unset JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS _JAVA_OPTIONS
