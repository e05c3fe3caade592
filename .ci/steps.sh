# The functions of .ci/run. They install programs, run steps, and print a table of the steps at the end.

scratch=$(mktemp -d)
# Some tests run Node.js from here as another user.
chmod 755 "$scratch"
touch "$scratch/steps" "$scratch/failed"
background=

finish() {
  local code=$?
  stop_background
  if grep --quiet FAILED "$scratch/steps"; then code=1; fi
  repeat_failures
  printf '\n%-12s %7s  %-6s  %-7s  %s\n' STAGE SECONDS RESULT NODE.JS STEP
  sort --stable --key 1,1 "$scratch/steps"
  record all 0 "$code" "SEED=$seed"
  tail --lines 1 "$scratch/steps"
  rm -rf "$scratch"
  exit "$code"
}
trap finish EXIT

# Prints the end of each failed step again, and the names of its failed tests. Long logs are often cut from the top.
repeat_failures() {
  local log text
  while read -r log text; do
    printf '\nFAILED: %.120s\n' "$text"
    sed --in-place --regexp-extended 's/\x1b\[[0-9;]*m//g; /^\s*$/d' "$log"
    { tail --lines 50 "$log"; sed --quiet '/^ *FAIL /{N;p}' "$log" | tail --lines 20; } | cut --bytes -300
  done < "$scratch/failed"
}

# record STAGE START EXIT_CODE TEXT
record() {
  local result=FAILED major
  if [ "$3" = 0 ]; then result=passed; fi
  major=$(node --print 'parseInt(process.versions.node)')
  printf '%-12s %7d  %-6s  %-7s  %.120s\n' "$1" $((SECONDS - $2)) "$result" "$major" "$4" >> "$scratch/steps"
}

# step_with_network COMMAND...: runs a command and records its result. After a failure, the next step runs all the same.
step_with_network() {
  local start=$SECONDS code=0 text="$*" log
  log=$(mktemp --tmpdir="$scratch")
  text=${text#.ci/alone }
  echo "+ $text"
  # The step ends with an interrupted run, and tee must outlive it, because timeout prints before it passes a signal on.
  # A pipeline would wait for each process that the step leaves behind.
  setpriv --pdeathsig TERM ${priority:-} "$@" &> >(trap '' INT TERM; exec tee "$log") || code=$?
  [ "$code" = 0 ] || echo "$log $text" >> "$scratch/failed"
  record "$stage" "$start" "$code" "$text"
}

# step COMMAND...: does the same where only this machine can be reached.
step() {
  step_with_network .ci/alone "$@"
}

# run_stages STAGE...: each has a subshell, so that its variables and its version of Node.js end with it. If a stage
# cannot install its programs, it ends as failed and the next one runs.
run_stages() {
  local start code
  for stage in "$@"; do
    start=$SECONDS
    # A subshell that is part of a condition would ignore errors.
    set +e
    (set -e; "stage_$stage")
    code=$?
    set -e
    [ "$code" = 0 ] || record "$stage" "$start" "$code" 'the installation of its programs'
  done
}

# start_in_background STAGE...: runs stages in order, in a copy of the checkout, because the others rebuild dist/. With
# priority=.ci/idle they only get the CPU time that the others leave, so they must not depend on real time.
start_in_background() {
  cp --archive . "$scratch/background"
  rm -rf "$scratch/background/test-results"
  # With job control, they get a process group, which an interrupted run can end.
  set -m
  (cd "$scratch/background"; run_stages "$@") < /dev/null &> "$scratch/background.log" &
  set +m
  background=$!
}

finish_background() {
  wait "$background"
  background=
  cat "$scratch/background.log"
  if [ -d "$scratch/background/test-results" ]; then cp --recursive "$scratch/background/test-results" .; fi
}

stop_background() {
  if [ -n "$background" ]; then kill -- "-$background" 2> /dev/null || true; fi
}

install_packages() {
  apt-get update > /dev/null || echo 'The lists of packages could not all be updated.'
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@" > /dev/null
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
}
