/** An actor that competes in the election `chief`. */
import { ignoreElements } from 'rxjs';
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ leadership$ }) => ({
  run: () => leadership$('chief').pipe(ignoreElements()),
}));
