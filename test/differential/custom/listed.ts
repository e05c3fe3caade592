/** The listed differences that concern only custom kinds. */
import type { ListedDifference } from '../listed.ts';
import { isBranch, patchTypes, type Tree } from '../request.ts';

/** How the messages of generated rules begin. */
const ruleMessages = 'failed rule|is not allowed|padded|computed|1 of a';

export const customDifferences: readonly ListedDifference[] = [
  {
    title: 'The wording of 1.36',
    reason: 'Since 1.35, a broken CEL rule shows the value instead of its type.',
    rewrites: [
      [new RegExp(`Invalid value: (?:(?:\\\\?"[^"]*"|[^ "]+): )?(?=${ruleMessages})`, 'g'), 'Invalid value: '],
      [/Duplicate value(: (\\?"[^"]*"|[\w.-]+))?(?=$|"$)/g, 'Duplicate value'],
    ],
  },
  {
    title: 'Custom kinds follow 1.36',
    reason: 'Since 1.35, formats are checked for all types, and an apply leaves an emptied object empty, not null.',
    matches: ({ request, place, real, ours, responses }) =>
      (place === 'warning' && /unrecognized format/.test(ours)) ||
      (place === 'cause' &&
        /(Checked|boundary) value must be|must be of type (int32|int64|float|double)/.test(
          responses.ours.body.message,
        )) ||
      (request.headers?.['Content-Type'] === patchTypes.apply &&
        ((place === 'cause' &&
          /must be of type [\w,]+: "null"/.test(responses.real.body.message) &&
          !JSON.stringify(request.body).includes('null')) ||
          (real === null && isBranch(ours) && Object.keys(ours).length === 0))),
  },
  {
    title: 'Managed fields of custom resources',
    reason: 'A write to the scale always owns the replicas. An invalid status that is dropped costs no entries.',
    adjust(real, ours) {
      for (const { body } of [real, ours]) {
        for (const object of body?.items ?? body?.rows?.map((row: Tree) => row.object) ?? [body]) dropScaler(object);
        // Kubernetes lists the managers of conflicts in a random order.
        if (body?.details?.causes?.[0]?.reason !== 'FieldManagerConflict') continue;
        body.details.causes.sort((left: Tree, right: Tree) =>
          (left.message + left.field).localeCompare(right.message + right.field),
        );
        body.message = body.message.split(/\n|conflicts: /).sort();
      }
    },
    matches: ({ request, place, real }) =>
      place === '.metadata.managedFields' &&
      real === undefined &&
      /example\.com\/v/.test(request.path) &&
      /status/.test(JSON.stringify([request.body, request.edits])),
  },
  {
    title: 'Errors of the CEL compiler',
    reason: 'Only the first error of an expression is reported, and syntax errors and object types have other words.',
    rewrites: [
      [/selfType\d+[\w.@-]*?(?=\.\(|[,')])/g, 'object'],
      [/\nERROR: <input>.*/gs, ''],
      [/Syntax error: .*/g, 'Syntax error'],
      [/(undeclared reference to|found no matching overload for) 'sign'.*/g, 'no method sign'],
      [/no such overload: size/g, 'no such overload'],
    ],
  },
  {
    title: 'Unknown fields',
    reason: 'Kubernetes drops them without a warning below items and additionalProperties of a schema.',
    matches: ({ place, ours }) => place === 'warning' && /openAPIV3Schema.*\.(items|additionalProperties)\./.test(ours),
  },
  {
    title: 'Misleading errors about definitions',
    reason: 'Kubernetes swaps the name and the namespace of a webhook service, and has errors that follow from others.',
    rewrites: [
      [/(webhookClientConfig\.service\.name)space/g, '$1'],
      [/may not be more than -1 bytes/g, 'value is too long'],
    ],
    matches: ({ real, responses }) =>
      /uncorrelatable/.test(real) && /map-type: Unsupported/.test(responses.ours.body.message),
  },
];

function dropScaler(object: Tree): void {
  if (!/example\.com/.test(object?.metadata?.managedFields?.[0]?.apiVersion)) return;
  const { metadata } = object;
  metadata.managedFields = metadata.managedFields.filter(({ subresource }: Tree) => subresource !== 'scale');
  if (metadata.managedFields.length === 0) delete metadata.managedFields;
}
