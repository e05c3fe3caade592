# The functions of .ci/run. They install programs, run steps, and print a table of the steps at the end.

# expand_stages NAME...: prints the stages with these names. A name without a part stands for all of its parts.
expand_stages() {
  local name each found
  for name in "$@"; do
    found=
    for each in "${stages[@]}"; do
      if [ "$name" = "$each" ] || [ "$name" = "${each%:*}" ]; then found+="$each "; fi
    done
    if [ -z "$found" ]; then
      echo "expected \"all\" or the stages $(printf '%s\n' "${stages[@]%:*}" | uniq | xargs), but got \"$name\"" >&2
      return 2
    fi
    echo "$found"
  done
}

begin() {
  scratch=$(mktemp -d)
  # Some tests run Node.js from here as another user.
  chmod 755 "$scratch"
  touch "$scratch/steps" "$scratch/failed"
  trap finish EXIT
  # A missing program fails its tests, which would otherwise be skipped.
  export CI=true REQUIRE_PROGRAMS=yes
  # Tests start the CLI hundreds of times. This saves a third of each start.
  export NODE_COMPILE_CACHE=$scratch/compiled
  # They start kubectl even more often, which then needs a quarter less CPU time.
  export GOGC=400
}

finish() {
  local code=$?
  if grep --quiet 'NOT RUN' "$scratch/steps"; then code=3; fi
  if grep --quiet FAILED "$scratch/steps"; then code=1; fi
  repeat_failures
  printf '\n%-16s %7s  %-7s  %s\n' STAGE SECONDS RESULT STEP
  cat "$scratch/steps"
  echo "$SECONDS seconds with SEED=$seed on Node.js $(node --version)"
  rm -rf "$scratch"
  exit "$code"
}

# Prints the end of each failed step again, and the names of its failed tests. Long logs are often cut from the top.
repeat_failures() {
  local log text
  while read -r log text; do
    printf '\nFAILED: %.120s\n' "$text"
    sed --in-place --regexp-extended 's/\x1b\[[0-9;]*m//g; /^\s*$/d' "$log"
    { tail --lines 50 "$log"; sed --quiet '/^ *FAIL /{N;p}' "$log" | tail --lines 20; } | cut --bytes -300
  done < "$scratch/failed"
}

# note START RESULT TEXT: adds a row to the table.
note() {
  printf '%-16s %7d  %-7s  %.120s\n' "$stage" $((SECONDS - $1)) "$2" "$3" >> "$scratch/steps"
}

# step_with_network COMMAND...: runs a command and notes its result. After a failure, the next step runs all the same.
step_with_network() {
  local start=$SECONDS result=passed text="$*" log
  log=$(mktemp --tmpdir="$scratch")
  text=${text#.ci/alone }
  echo "+ $text"
  # The step ends with an interrupted run, and tee must outlive it, because timeout prints before it passes a signal on.
  # A pipeline would wait for each process that the step leaves behind.
  setpriv --pdeathsig TERM "$@" &> >(trap '' INT TERM; exec tee "$log") || result=FAILED
  [ "$result" = passed ] || echo "$log $text" >> "$scratch/failed"
  note "$start" "$result" "$text"
}

# step COMMAND...: does the same where only this machine can be reached.
step() {
  step_with_network .ci/alone "$@"
}

# this_part: of the lines of its input, prints those that belong to this part of the stage.
this_part() {
  LC_ALL=C sort | sed --quiet "${part%/*}~${part#*/}p"
}

# test_files FIND_ARGUMENT...: prints the test files that `find` selects.
test_files() {
  find "$@" -name '*.test.ts' -print
}

# tests FIND_ARGUMENT...: runs this part of those files. IMITATED_CPUS chooses the threads of their clusters.
tests() {
  local files
  files=$(test_files "$@" | this_part)
  # Without a file, Vitest would run all of them.
  step ${IMITATED_CPUS:+.ci/imitations/cpus "$IMITATED_CPUS"} npx vitest run ${files:?no test file matches $*}
}

# reads_tests FIND_ARGUMENT...: says that a step reads or runs these test files, although no command names them.
reads_tests() { :; }

# reads_record FILE: says that a step of a stage in `code_stages` reads this record of a benchmark.
reads_record() { :; }

# commands_of STAGE: prints the commands of a stage and the npm scripts that they run, without running anything.
commands_of() (
  for each in need_programs need_peers need_copy need_commit need; do eval "$each() { :; }"; done
  reads_tests() { test_files "$@"; }
  reads_record() { echo "$1"; }
  step_with_network() {
    echo "$@"
    if [[ "$*" =~ npm\ run\ ([^ ]+) ]]; then grep --fixed-strings "\"${BASH_REMATCH[1]}\":" package.json | tr '"' ' '; fi
  }
  note() { echo "$stage: ${*:2}" >&2; exit 2; }
  seed=1 scratch=scratch
  run_stage "$1"
)

# run_stage STAGE: it has a subshell, so that its variables end with it.
run_stage() {
  local stage=$1 part=1/1 start=$SECONDS code
  if [[ $stage == *:* ]]; then part=${stage#*:}; fi
  # A subshell that is part of a condition would ignore errors.
  set +e
  (set -e; "stage_${stage%:*}")
  code=$?
  set -e
  [ "$code" = 0 ] || note "$start" FAILED 'the preparation of its steps'
}

# not_run REMEDY: ends the stage.
not_run() {
  note "$SECONDS" 'NOT RUN' "$1"
  exit 0
}

# need_copy VARIABLE WHAT: the variable must name a folder.
need_copy() {
  [ -d "${!1:-}" ] || not_run "set $1 to a folder with $2"
}

# need_commit: for a stage that clones the repository, and so would not see other changes.
need_commit() {
  [ -z "$(git status --porcelain -- . ':!.ci/results.tsv')" ] || not_run 'commit your changes first'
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
