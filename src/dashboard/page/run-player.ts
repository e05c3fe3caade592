/** The script in the report of a run. It moves the picture that it stands in through time. */
import type { Recording } from '../../lab/reports/core/picture/recording.ts';
import { Player } from './player.ts';

const picture = document.currentScript?.parentElement as Element;
const recording = JSON.parse(picture.querySelector('.recording')?.textContent ?? '') as Recording;
new Player(picture, recording).listen();
