/** Makes a case as small as possible, while it still shows its difference. */
import { allPaths, type Case, edited, type Request } from './request.ts';

/** Tries at most `triesMax` smaller cases. */
export async function reduce(start: Case, shows: (smaller: Case) => Promise<boolean>, triesMax: number): Promise<Case> {
  let smallest = start;
  let candidates = smallerCases(smallest);
  let [index, hasShrunk] = [0, false];
  for (let tries = 0; tries < triesMax; tries += 1) {
    if (index >= candidates.length) {
      if (!hasShrunk || candidates.length === 0) break;
      [index, hasShrunk] = [0, false];
    }
    const candidate = candidates[index] as Case;
    if (await shows(candidate)) [smallest, candidates, hasShrunk] = [candidate, smallerCases(candidate), true];
    else index += 1;
  }
  return smallest;
}

/** Large steps come first: whole requests, then their parts. What a later request waits for has to stay as it is. */
function smallerCases(requests: Case): Case[] {
  const first = requests.findLastIndex(({ until }) => until !== undefined) + 1;
  const places = [...requests.keys()].slice(first);
  const withoutRuns = (length: number): Case[] =>
    places
      .filter((index) => (index - first) % length === 0 && index + length < requests.length)
      .map((index) => requests.toSpliced(index, length));
  return [
    ...[16, 4, 1].flatMap(withoutRuns),
    ...places.flatMap((index) =>
      smallerRequests(requests[index] as Request).map((smaller) => requests.with(index, smaller)),
    ),
  ];
}

function smallerRequests(request: Request): Request[] {
  const { body, edits = [], query = {}, headers = {} } = request;
  const without = (fields: object, name: string) => edited(fields, [{ path: [name] }]);
  return [
    ...edits.map((_, index) => ({ ...request, edits: edits.toSpliced(index, 1) })),
    ...Object.keys(query)
      .filter((name) => name !== 'timeoutSeconds')
      .map((name) => ({ ...request, query: without(query, name) })),
    ...Object.keys(headers).map((name) => ({ ...request, headers: without(headers, name) })),
    ...allPaths(body).map((path) => ({ ...request, body: edited(body, [{ path }]) })),
    ...edits.flatMap((edit, index) =>
      allPaths(edit.value).map((path) => ({
        ...request,
        edits: edits.with(index, { ...edit, value: edited(edit.value, [{ path }]) }),
      })),
    ),
  ];
}
