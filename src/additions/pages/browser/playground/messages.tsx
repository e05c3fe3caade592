/**
 * The playground's list of messages between actors. It shows those of the user's last single step or, without a step,
 * those of the last Raft election. A click on a message shows its fields.
 */
import type { VNode } from 'preact';
import { secondsText } from '../../../../lab/reports/core/format.ts';
import type { MessagesView } from '../../playground/core/message-history.ts';
import type { MessageView } from '../../playground/core/message-view.ts';

interface MessagesProps {
  readonly messages: MessagesView;
  readonly isPlaying: boolean;
}

export function Messages({ messages: { stepped, earlier, election }, isPlaying }: MessagesProps): VNode {
  const isStepping = stepped.length > 0;
  const lastVote = isStepping ? undefined : election.at(-1);
  return (
    <div class="card messages">
      {isStepping && <h3>Just sent</h3>}
      <div aria-live="polite">
        <MessageList label="Messages of the last step" messages={stepped} />
        {[...new Set(stepped.flatMap(({ rule }) => rule ?? []))].map((rule) => (
          <p class="rule">{rule}</p>
        ))}
      </div>
      {lastVote !== undefined && (
        <>
          <h3>The last election, at {secondsText(lastVote.atMs, 3)}</h3>
          <MessageList label="Messages of the last election" messages={election} />
        </>
      )}
      {!isStepping && (
        <p class="rule">
          Each heartbeat of the leader resets the election timers. A follower whose timer runs out starts a new term and
          requests votes, and a majority makes it the leader. <b>Next message</b> takes one step, and a click on a
          message shows its fields.
        </p>
      )}
      {!isPlaying && earlier.length > 0 && (
        <>
          <h3>Earlier, newest first</h3>
          <MessageList label="Earlier Raft messages" messages={earlier} />
        </>
      )}
    </div>
  );
}

function MessageList({
  label,
  messages,
}: {
  readonly label: string;
  readonly messages: readonly MessageView[];
}): VNode {
  return (
    <ul aria-label={label}>
      {messages.map(({ number, atMs, from, to, title, look, isCut, rule, fields }) => (
        <li key={number} class={look}>
          <details>
            <summary>
              {title} {isCut && <span class="trouble">link cut </span>}
              <small class="soft">
                {from} → {to}
              </small>
            </summary>
            <dl>
              {[...fields, ['sent at', secondsText(atMs, 4)]].map(([name, value]) => (
                <div>
                  <dt>{name}</dt> <dd>{value}</dd>
                </div>
              ))}
            </dl>
            {rule !== null && <p class="rule">{rule}</p>}
          </details>
        </li>
      ))}
    </ul>
  );
}
