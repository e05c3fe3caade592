/** The picture of the last minutes. It follows the cluster while its slider is at the end. */
import { playerHtml, playerStyle } from '../../lab/reports/core/picture/picture.ts';
import type { Recording } from '../../lab/reports/core/picture/recording.ts';
import { byId } from './dom.ts';
import { Player } from './player.ts';
import { readJson } from './requests.ts';

const refreshMs = 500;

export async function followRun(): Promise<void> {
  // The page's security policy allows no element `style`.
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(playerStyle);
  document.adoptedStyleSheets = [sheet];
  const first = await readJson<Recording>('/recording');
  // The marks have all strings escaped.
  byId('run').innerHTML = playerHtml(first, first.lastedMs);
  const player = new Player(byId('run'), first);
  player.load(first);
  player.listen();
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, refreshMs));
    if (document.hidden || !player.isAtEnd) continue;
    // The header tells of a lost connection.
    const recording = await readJson<Recording>('/recording').catch(() => null);
    if (recording !== null && player.isAtEnd) player.load(recording);
  }
}
