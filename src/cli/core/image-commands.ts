/** `threemaster image`: moves images between archives and the registry of a cluster. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Common } from './member-commands.ts';

export type ImageRequest =
  /** `as` is the name for an archive with a single image. Null for the name in the archive. */
  | { readonly type: 'load'; readonly file: string; readonly as: string | null }
  | { readonly type: 'save'; readonly image: string; readonly file: string }
  | { readonly type: 'list' }
  | {
      readonly type: 'build';
      readonly image: string;
      readonly directory: string;
      /** Null for `Dockerfile` in the directory. */
      readonly dockerfile: string | null;
      readonly arguments: Readonly<Record<string, string>>;
      /** The stage that becomes the image. Null for the last one. */
      readonly target: string | null;
      readonly network: 'host' | 'none';
      readonly usesCache: boolean;
    };

interface BuildFlags {
  readonly tag: string;
  readonly file?: string;
  readonly buildArg?: Readonly<Record<string, string>>;
  readonly target?: string;
  readonly network: 'host' | 'none';
  readonly cache: boolean;
}

/** Collects the values of a repeated option. */
function buildArgument(text: string, former: BuildFlags['buildArg'] = {}): Readonly<Record<string, string>> {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Must be NAME=VALUE.');
  return { ...former, [text.slice(0, at)]: text.slice(at + 1) };
}

/** `common` adds the options that all commands for a cluster have. */
export function addImageCommands(
  program: Command,
  common: (command: Command) => Command,
  take: (options: Common, request: ImageRequest) => void,
): void {
  const image = program.command('image').description("manage the images in the cluster's registry");
  common(image.command('load'))
    .description("copy the images of an archive to the cluster's registry, and print their names for pods")
    .argument('<file>', 'an archive of `docker save` or `podman save`, optionally gzipped')
    .option('--as <image>', 'the name to give the image of a single-image archive, such as shop/web:v1')
    .action((file: string, options: Common & { as?: string }) =>
      take(options, { type: 'load', file, as: options.as ?? null }),
    );
  common(image.command('save'))
    .description('save an image as an archive for `docker load`, `podman load` and `threemaster image load`')
    .argument('<image>', 'a name that `image list` prints, with or without the registry')
    .argument('<file>', 'the archive to write')
    .action((name: string, file: string, options: Common) => take(options, { type: 'save', image: name, file }));
  common(image.command('build'))
    .description('build an image from a Dockerfile, and push it to a registry')
    .argument('<folder>', 'the folder with the Dockerfile and the files for COPY')
    .requiredOption('-t, --tag <image>', "the name, such as shop/web:v1 in the cluster's registry")
    .option('-f, --file <file>', 'the Dockerfile (default: Dockerfile in the folder)')
    .option('--build-arg <name=value>', 'the value of an ARG; can be repeated', buildArgument)
    .option('--target <stage>', 'the stage that becomes the image (default: the last one)')
    .addOption(
      new Option('--network <network>', 'the network for RUN steps: the host network, or loopback only')
        .choices(['host', 'none'])
        .default('host'),
    )
    .option('--no-cache', 'do not use the build cache')
    .action((directory: string, options: Common & BuildFlags) => {
      const { tag, file = null, buildArg = {}, target = null, network, cache } = options;
      const built = { dockerfile: file, arguments: buildArg, target, network, usesCache: cache };
      take(options, { type: 'build', image: tag, directory, ...built });
    });
  common(image.command('list'))
    .description("list the images in the cluster's registry, with their digests and sizes")
    .action((options: Common) => take(options, { type: 'list' }));
}
