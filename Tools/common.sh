# What the scripts of this folder share: where the tree is, how they speak, how they find Swift.
# Sourced, never run. A script that sources it has `set -euo pipefail`.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tools="$root/.tools"
export MARQUEE_PEERS
MARQUEE_PEERS=$(realpath -m "${MARQUEE_PEERS:-$root/../shared/peers}")
# The demo uses benchmarks, and both use the harness.
export PYTHONPATH="$root/Cluster/Harness:$root/Cluster/Benchmarks"

say() { printf '%s\n' "$*"; }
step() { printf '\n== %s\n' "$*"; }
fail() {
  printf '\n%s: %s\n' "$(basename "$0")" "$*" >&2
  exit 1
}

# Puts the Swift toolchain on PATH: the one that is there, else the places where people put one.
find_swift() {
  command -v swift >/dev/null 2>&1 && return 0
  local folder
  for folder in "${SWIFTLY_BIN_DIR:-}" "$HOME/.local/share/swiftly/bin" "$HOME/.swiftly/bin" /opt/swift/usr/bin \
    /opt/swift/bin /usr/local/swift/usr/bin /usr/share/swift/usr/bin; do
    if [ -n "$folder" ] && [ -x "$folder/swift" ]; then
      PATH="$folder:$PATH"
      export PATH
      return 0
    fi
  done
  return 1
}

# The build system is named, since its default changes between toolchains.
swift_flags=(--build-system native --explicit-target-dependency-import-check error)

# A test tier sets up and builds once, and tells the scripts that it calls so with MARQUEE_IS_PREPARED.
set_up() {
  [ -n "${MARQUEE_IS_PREPARED:-}" ] || "$root/Tools/setup" "$@"
  find_swift || fail "no Swift toolchain: Tools/setup says how to get one"
}
build_release() { [ -n "${MARQUEE_IS_PREPARED:-}" ] || "$root/Tools/build"; }

# Runs a command that compiles Swift. The compiler spends much of its time in malloc, and jemalloc's is faster.
compile() {
  local jemalloc
  jemalloc=$(gcc -print-file-name=libjemalloc.so.2)
  if [ -f "$jemalloc" ]; then LD_PRELOAD=$jemalloc MALLOC_CONF=thp:always "$@"; else "$@"; fi
}

# cached BUILD PRODUCT... -- COMMAND...: compiles, unless the build cache has the products.
cached() { compile python3 "$root/Tools/testing/cached_build.py" "$@"; }

# Filters the output of `swift build`. SwiftPM's own counter grows as it goes, so it cannot tell how much is left.
# show_build_progress MODULES
show_build_progress() {
  local line count=0
  while IFS= read -r line; do
    if [[ $line =~ ^\[[0-9]+/[0-9]+\]\ Compiling\ ([A-Za-z]+)\ .*\.swift$ ]]; then
      # SwiftPM's own modules have a line for each file.
      [[ ${BASH_REMATCH[1]} != marqueePackage* ]] || continue
      count=$((count + 1))
      printf -v line 'build: %d:%02d  module %d of about %d, %s' $((SECONDS / 60)) $((SECONDS % 60)) "$count" "$1" \
        "${BASH_REMATCH[1]}"
      if [ -t 1 ]; then printf '\033[K%s\r' "$line"; elif [ $((count % 10)) = 0 ]; then say "$line"; fi
    elif ! [[ $line =~ ^\[[0-9]+/[0-9]+\]|^remark:\ Incremental\ compilation ]]; then
      [ ! -t 1 ] || printf '\033[K'
      say "$line"
    fi
  done
}
count_modules() { sed -n '/^let modules/,/^]/p' "$root/Package.swift" | grep -cE '"(Sources|Cluster)/'; }

# link_tools FOLDER: a node looks for its tools beside its binary.
link_tools() {
  local tool
  for tool in ffmpeg ffprobe packager; do
    [ ! -e "$tools/$tool" ] || ln -sfn "$tools/$tool" "$1/$tool"
  done
}

# Downloads the model for search by meaning once on a machine, for the slow tests. It needs the release binary.
fetch_search_model() {
  [ -d "$tools/marquee/tools/search-model" ] ||
    XDG_DATA_HOME=$tools "$root/.build/release/marquee" tools install --search-model
}

# Builds the commit in Cluster/last-release once on a machine, and names its binary in $MARQUEE_LAST_RELEASE.
build_last_release() {
  local release old
  release=$(grep -v '^#' "$root/Cluster/last-release")
  old="$tools/release-${release:0:12}"
  export MARQUEE_LAST_RELEASE="$old/.build/release/marquee"
  [ ! -x "$MARQUEE_LAST_RELEASE" ] || return 0
  step "the last release"
  rm -rf "$old"
  git clone --quiet "$root" "$old"
  git -C "$old" checkout --quiet "$release"
  ln -s "$tools" "$old/.tools"
  find_swift || fail "no Swift toolchain: Tools/setup says how to get one"
  cached last-release "$MARQUEE_LAST_RELEASE" -- \
    env -u MARQUEE_ONLY -u MARQUEE_ONLY_SIMULATES -u MARQUEE_RECORDS_PROFILE -u MARQUEE_WITHOUT_PROFILE \
    -u MARQUEE_WARNINGS_ARE_ERRORS -u MARQUEE_DEBUG_INFO MARQUEE_BUILD_CACHE=off "$old/Tools/build"
  link_tools "$old/.build/release"
}
