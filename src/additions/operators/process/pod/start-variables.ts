/**
 * Selects the environment variables of this process that the operator under test inherits. All others are withheld,
 * because they could contain the user's credentials for a real cloud, or a setting that the operator's manifest lacks.
 */

const names = [
  // The system and the shell.
  'PATH HOME USER LOGNAME SHELL TMPDIR LANG LC_\\w+ TZ XDG_CACHE_HOME (?:DY)?LD_LIBRARY_PATH',
  'SystemRoot SystemDrive windir ComSpec PATHEXT TEMP TMP USERPROFILE APPDATA LOCALAPPDATA',
  // What `go run`, `python`, `node`, `java`, `cargo run` and their version managers need to find their files.
  'GO(?:ROOT|PATH|CACHE|MODCACHE|FLAGS|TOOLCHAIN|WORK|ENV) CGO_ENABLED CC',
  'PYTHON(?:PATH|HOME) VIRTUAL_ENV CONDA_PREFIX PYENV_(?:ROOT|VERSION)',
  'NODE_(?:PATH|OPTIONS|COMPILE_CACHE) VOLTA_HOME (?:ASDF|MISE)_DATA_DIR',
  'JAVA_HOME CLASSPATH DOTNET_ROOT CARGO_(?:HOME|TARGET_DIR) RUSTUP_(?:HOME|TOOLCHAIN)',
];
/** Windows ignores the case of names. */
const needed = new RegExp(`^(?:${names.join(' ').replaceAll(' ', '|')})$`, 'i');

export function startVariables(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => needed.test(name)));
}
