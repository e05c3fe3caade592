/** An actor that competes in the election `chief`, and passes requests to a replica without the store client. */
import { ignoreElements } from 'rxjs';
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ actor, leadership$ }) => ({
  run: () => leadership$('chief').pipe(ignoreElements()),
  asks: { pass: (request: object) => actor('master-0/store').ask('request', request) },
}));
