# The functions of .ci/run: they install programs, run steps and stages, and print their times at the end.

scratch=$(mktemp -d)
# Some tests run Node.js from here as another user.
chmod 755 "$scratch"
touch "$scratch/times"

finish() {
  local code=$?
  cat "$scratch/times"
  printf '%5d s  in all, exit code %d\n' "$SECONDS" "$code"
  rm -rf "$scratch"
}
trap finish EXIT

# record START TEXT
record() {
  printf '%5d s  %s\n' $((SECONDS - $1)) "$2" >> "$scratch/times"
}

# timed COMMAND...: runs a command that needs the network.
timed() {
  local start=$SECONDS
  echo "+ $*"
  "$@" || { record "$start" "  FAILED with Node.js $(node --version): $*"; return 1; }
  record "$start" "  $*"
}

# step COMMAND...: runs a command without the network.
step() {
  timed .ci/alone "$@"
}

# run_stages STAGE...: each has a subshell, so that its variables and its version of Node.js end with it.
run_stages() {
  local name start
  for name in "$@"; do
    start=$SECONDS
    ("stage_$name")
    record "$start" "stage $name"
  done
}

install_packages() {
  apt-get update > /dev/null || echo 'The lists of packages could not all be updated.'
  DEBIAN_FRONTEND=noninteractive apt-get install --yes "$@" > /dev/null
}

# need PROGRAM:PACKAGE...: installs the packages of the missing programs.
need() {
  local pair missing=()
  for pair in "$@"; do command -v "${pair%:*}" > /dev/null || missing+=("${pair#*:}"); done
  [ ${#missing[@]} -eq 0 ] || install_packages "${missing[@]}"
}

# use_node MAJOR: the rest of the stage runs with this version.
use_node() {
  local folder=$scratch/node-$1
  [ -d "$folder" ] || install -D "$(npx --yes --package="node@$1" -c 'node --print process.execPath')" "$folder/node"
  PATH=$folder:$PATH
  echo "+ Node.js $(node --version)"
}
