# The stages of CI. Each installs what it needs, and runs its steps where only this machine can be reached. All use
# the machine's Node.js, which must be version 26. A long stage has parts, such as `threads:2/4`.

commit_stages=(check package platform clusters judges search)
stages=(
  "${commit_stages[@]}"
  cores simulated:{1..3}/3 threads:{1..4}/4 external:{1..3}/3 browser differential manual:{1..2}/2
  postgres isolation redis redissuite nodejs buildkit porcupine launchers published variants layouts:{1..4}/4 imitations
  files soak properties scenarios workloads cluster fuzz score mutants counts bugs:{1..12}/12
)
# These read no Markdown, so a change of the manual does not outdate their results.
code_stages=(search differential isolation redissuite nodejs buildkit porcupine launchers soak scenarios workloads cluster fuzz score mutants counts bugs)

cpus=.ci/imitations/cpus
quick=(! -name '*.slow.test.ts')
beside_sources=(test ! -path 'test/clusters/*' ! -path 'test/external/*')
integration=(test -name '*.integration.*')

need_programs() {
  need kubectl:kubernetes-client etcd:etcd-server etcdctl:etcd-client curl:curl chromium:chromium runc:runc nft:nftables \
    /usr/lib/cni/bridge:containernetworking-plugins redis-cli:redis-tools nginx:nginx h2load:nghttp2-client \
    pg_createcluster:postgresql redis-server:redis-server cc:build-essential tini:tini dumb-init:dumb-init \
    python3:python3
  # Tests copy busybox into an image, so it must be static.
  if ! command -v busybox > /dev/null || ldd "$(command -v busybox)" &> /dev/null; then install_packages busybox-static; fi
  need_peers kubernetes helm
}

need_peers() {
  PEERS=$(.ci/peers "$@")
  export PEERS PEER_ASSETS=$PEERS/kubernetes/bin
}

need_published() {
  export PUBLISHED=$scratch/published
  step_with_network .ci/published "$PUBLISHED"
}

stage_prepare() {
  need ip:iproute2
  step_with_network npm ci
}

# The stages of each commit.

stage_check() {
  # The linters and the rules of the repository read all tests.
  reads_tests test
  step npm run typecheck
  step npm run lint
  step npm test
  step $cpus 4 npm start -- --once
}

stage_package() {
  need_programs
  step_with_network npm run manual -- README.md
  step_with_network env RUN_WITHIN="$PWD/.ci/alone" npm run package
}

stage_platform() {
  need_programs
  # One of these proves that the stages leave out no test.
  reads_tests test
  tests "${integration[@]}" "${quick[@]}"
}

stage_clusters() {
  need_programs
  PROPERTY_SEED=$seed tests test/clusters/simulated "${quick[@]}"
  IMITATED_CPUS=2 tests test/clusters/threads "${quick[@]}"
}

stage_judges() {
  need_programs
  tests test/external ! -path '*/browser/*' "${quick[@]}"
  # Chromium takes both CPUs, which would starve the clusters of other tests.
  tests test/external/browser "${quick[@]}"
  step npm run differential -- --requests 500 --seconds 30 --tries 0
}

stage_search() {
  for scenario in store cluster workloads; do
    step npm run sim -- --from "$seed" --scenario "$scenario" --seeds 4
  done
}

# All test files, with all of their variants.

stage_cores() {
  need_programs
  export PROPERTY_SEED=$seed SECOND_RUNS=yes
  tests "${beside_sources[@]}" '(' -name '*.integration.*' -o -name '*.slow.test.ts' ')'
}

stage_simulated() {
  need_programs
  need_published
  PROPERTY_SEED=$seed SECOND_RUNS=yes tests test/clusters/simulated
}

stage_threads() {
  need_programs
  IMITATED_CPUS=2 SECOND_RUNS=yes tests test/clusters/threads
}

stage_external() {
  need_programs
  need_peers python java
  export SECOND_RUNS=yes REDIS_SENTINEL=yes
  tests test/external ! -path '*/browser/*' ! -path '*/nodejs/*' ! -path '*/postgres/*' ! -path '*/redis/*' \
    ! -path '*/buildkit/*' ! -path '*/porcupine/*' ! -path '*/shells/*' ! -name 'published.*'
}

stage_browser() {
  need_programs
  SECOND_RUNS=yes tests test/external/browser
}

stage_postgres() {
  need_programs
  need_published
  tests test/external/postgres ! -name 'isolation.*'
  step_with_network micromamba create --yes --quiet --prefix "$scratch/postgres" --channel conda-forge postgresql
  PG_CONFIG=$scratch/postgres/bin/pg_config SECOND_RUNS=yes tests test/external/postgres ! -name 'isolation.*'
}

stage_isolation() {
  need_copy ISOLATION_SPECS "the isolation specs of this machine's PostgreSQL"
  need_programs
  tests test/external/postgres -name 'isolation.*'
}

stage_redis() {
  need_programs
  need_published
  SECOND_RUNS=yes tests test/external/redis ! -name 'suite.*'
  for server in redis valkey; do
    step_with_network micromamba create --yes --quiet --prefix "$scratch/$server" --channel conda-forge "$server-server"
    PATH=$scratch/$server/bin:$PATH tests test/external/redis ! -name 'suite.*'
  done
}

stage_redissuite() {
  need_copy REDIS_TESTS "the sources of this machine's Redis"
  need_programs
  need tclsh:tcl
  tests test/external/redis -name 'suite.*'
}

stage_nodejs() {
  need_copy NODE_TESTS 'the tests of Node.js'
  tests test/external/nodejs
}

stage_buildkit() {
  need_copy BUILDKIT 'moby/buildkit'
  need_copy PATTERNMATCHER 'moby/patternmatcher'
  tests test/external/buildkit
}

stage_porcupine() {
  need_copy PORCUPINE 'anishathalye/porcupine'
  tests test/external/porcupine
}

stage_launchers() {
  need_programs
  step_with_network npm install --global --ignore-scripts --no-audit --no-fund --prefix "$scratch/managers" \
    npm@11.19.1 pnpm@10.34.11 yarn@1.22.22
  PATH=$scratch/managers/bin:$PATH PROPERTY_SEED=$seed tests test/external/shells
}

stage_published() {
  need_published
  tests test/external -name 'published.*'
}

stage_differential() {
  need_programs
  step npm run differential -- --requests 5800 --seconds 120 --tries 0
  step npm run differential:controllers -- --only refusals --scenarios 8
  step npm run differential:controllers -- --scenarios 44
  step npm run differential:agreement -- --seed "$seed"
}

stage_manual() {
  need_commit
  need_programs
  if [ "$part" = 1/2 ]; then
    step_with_network npm run manual -- --jobs 2
    step_with_network env SECOND_RUNS=yes RUN_WITHIN="$PWD/.ci/alone" npm run package
  else
    step_with_network npm run manual -- --slow --jobs 2
  fi
}

# The same tests under other conditions.

stage_variants() {
  need_programs
  export SECOND_RUNS=yes
  reads_tests test
  step env VITEST_MAX_WORKERS="$(nproc)" $cpus 4 npm test
  KUBECTL_VERSIONS=oldest tests test/external/kubectl '(' -name 'commands.*' -o -name 'kubectl.*' ')'
  TEST_ETCD=yes tests test/external/kubectl test/clusters/threads \
    '(' -name 'workloads.*' -o -name 'client-node.*' -o -name 'services.*' ')'
  # With these, glibc overwrites all freed memory, so that its use crashes the process.
  MALLOC_PERTURB_=165 GLIBC_TUNABLES=glibc.malloc.tcache_count=0 tests test/clusters/simulated test/{platform/nodejs,additions/node-pods/simulated-nodejs} \
    '(' -path '*/pods/*' -o -path '*/probes/*' -o -name 'own-service.*' ')'
}

# Clusters have other threads on large machines than on small ones.
stage_layouts() {
  need_programs
  IMITATED_CPUS=4 SECOND_RUNS=yes tests test/clusters/threads ! -path '*/examples/*' ! -path '*/files/*'
}

stage_imitations() {
  need_commit
  step_with_network .ci/imitations/install "$scratch/windows"
  # These tests depend most on the system.
  step_with_network .ci/imitations/check "$scratch/windows" \
    test/platform/system test/additions/containers/image-store/link-copies test/repository/system \
    test/platform/data-directory/process-{lock,identity} test/additions/containers/port/{portable-pods,runtime-process} \
    test/clusters/threads/services
}

# Searches with new seeds.

stage_files() {
  IMITATED_CPUS=4 FILE_FAULTS_SWEEP=$seed tests test/clusters/threads/files
}

stage_soak() {
  step env THREAD_ENDS_MINUTES=4 npm run soak
}

stage_properties() {
  need_programs
  export PROPERTY_SEED=$seed SECOND_RUNS=yes
  ETCD_REQUESTS=3000 tests test/external/etcd -name 'differential.*'
  FUZZ_REQUESTS=20000 tests test -type f -exec grep --quiet 'fc\.assert' {} ';'
}

stage_scenarios() {
  step npm run sim -- search --from "$seed"
  step npm run sim -- checks --from "$seed"
}

# These two scenarios find the most bugs for their time.
stage_workloads() {
  step npm run sim -- --from "$seed" --scenario workloads --seeds 250
}

stage_cluster() {
  step npm run sim -- --from "$seed" --scenario cluster --seeds 350
}

stage_fuzz() {
  step node dist/command.js lab fuzz --seed "$seed" --minutes 4
  OWN_CODE_RUNS=100 SECOND_RUNS=yes tests test/clusters/simulated/lab -name 'own-code.*'
}

# How well the lab finds bugs, and at what cost.

stage_score() {
  step node dist/command.js lab score
}

stage_mutants() {
  reads_tests "${beside_sources[@]}" "${quick[@]}" ! -name '*.integration.*'
  step npm run mutants -- --seed "$seed" --count 14 --cpu-seconds 60 --percent-min 20
}

stage_counts() {
  step npm run bench -- counts
}

stage_bugs() {
  need_programs
  need_published
  reads_record benchmarks/user-bugs.tsv
  # The runs of a seed can differ between releases of Node.js, for example with their `fetch`. Record them again then.
  step env USER_BUGS_BASELINE=no USER_BUGS_RECORD=check npm run bench -- user-bugs \
    $(basename --suffix .fixed.mjs benchmarks/user-bugs/*.fixed.mjs | this_part)
}
