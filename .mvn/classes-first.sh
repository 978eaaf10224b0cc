# What the environment's APEX_CLASSES_FIRST puts in front of ApexKV's own classes; sourced by ./apex and
# apex-maelstrom (POSIX sh). Sets classes_first to a class path that ends in a colon, or to nothing.

classes_first=
apexkv_rest=${APEX_CLASSES_FIRST:-}
while [ -n "$apexkv_rest" ]; do
  apexkv_place=${apexkv_rest%%:*}
  case $apexkv_rest in
  *:*) apexkv_rest=${apexkv_rest#*:} ;;
  *) apexkv_rest= ;;
  esac
  if [ ! -e "$apexkv_place" ]; then # Java would pass it over in silence
    echo "apex: APEX_CLASSES_FIRST names '$apexkv_place', which is not there; expected a folder of classes, as './apex mutants --emit' makes." >&2
    exit 64
  fi
  # Nodes start in directories of their own.
  case $apexkv_place in
  /*) ;;
  *) apexkv_place=$PWD/$apexkv_place ;;
  esac
  classes_first=$classes_first$apexkv_place:
done
if [ -n "$classes_first" ]; then
  echo "apex: warning: by APEX_CLASSES_FIRST these come before ApexKV's own classes: ${classes_first%:}" >&2
fi

# Fails for a jar that an older release left in the folder. A release lists its own in apexkv_jars.
is_current_jar() {
  case ${apexkv_jars:-} in '' | *" ${1##*/} "*) ;; *) return 1 ;; esac
}
