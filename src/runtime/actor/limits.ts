/**
 * The limits of the actor runtime. A link connects two threads, and its window is the credit for messages that were
 * sent but not consumed yet. A turn is one pass of the loop that runs a thread's actors (host/host.ts).
 */

/** Messages and bytes that can be in transit on one link, in one direction between two threads. */
export const linkWindowMessages = 8_192;
export const linkWindowBytes = 16 * 1024 * 1024;

/**
 * Tells, asks and subscriptions that can wait at the sender while the window of a link is used up, and their bytes.
 * They have to wait, because a single large reply can use up the window.
 */
export const linkBacklogMessagesMax = 1_024;
export const linkBacklogBytesMax = 16 * 1024 * 1024;

/** Messages with the overflow policy `queue` that can wait in addition, and their bytes. */
export const linkQueueMessagesMax = 100_000;
export const linkQueueBytesMax = 64 * 1024 * 1024;

/** The time after which a dropped message of a reliable stream is sent again. */
export const retransmissionMs = 200;

/** Inputs that can wait for one actor. The windows of the links keep the number far below this limit. */
export const mailboxInputsMax = 131_072;

/** Bytes that can wait for one actor outside the windows of the links: while it is busy, paused or restarting. */
export const mailboxBytesMax = 128 * 1024 * 1024;

/** Inputs that one actor handles before other actors of its thread run. */
export const inputsPerShare = 128;

/** Inputs that a thread handles in one turn, before the event loop does its I/O. */
export const inputsPerTurn = 1_024;

/**
 * The time after which an actor yields to the other actors of its thread, and a thread checks for new messages and
 * timers. So a heartbeat waits for few steps of other actors, however slowly the thread runs on a busy machine.
 */
export const sliceMs = 10;

/** Dead letters and log entries that a host keeps for inspection. */
export const deadLettersKept = 64;
export const logEntriesKept = 256;

/** Log entries that an actor can write before it lets its host run. Further ones are dropped. */
export const logEntriesPerStepMax = 10_000;

/**
 * The number of permanently crashed actors whose last error a host keeps, to report it to the senders of later
 * requests.
 */
export const crashesKept = 1_000;

/** Silence of a watched thread before it gets a ping, and before it counts as unresponsive. */
export const livenessPingMs = 500;
export const livenessTimeoutMs = 2_000;

/** How long an actor may take to end after it was asked to stop. Then it is ended by force. */
export const stopGraceMs = 2_000;

/** A server sends a reply of up to this size at once. A larger one is made only when its `ReplyBudget` has room. */
export const smallReplyBytes = 64 * 1024;

/** Replies up to this size, such as single objects, have a budget of their own, so that they never wait for lists. */
export const mediumReplyBytes = 2 * 1024 * 1024;

/**
 * The number of unread reply bytes at which further replies wait, for a whole server and for one connection. The limits
 * apply separately to the budgets for medium and for large replies.
 */
export const unreadBytesMax = 64 * 1024 * 1024;
export const unreadBytesPerConnectionMax = 16 * 1024 * 1024;

/** A reply of which the client reads nothing for this time is aborted if other connections wait for its room. */
export const stalledReplyMs = 3_000;

/** The same timeout for the case that only other requests of the client's own connection are waiting. */
export const abandonedReplyMs = 30_000;

/**
 * When a request is retried with a reservation, it reserves its reply's size times this factor, because the reply can
 * grow in the meantime.
 */
export const replyMargin = 1.25;

/** The bytes of the large requests in progress at which a `RequestGate` lets further large ones wait. */
export const activeBytesMax = 4 * 1024 * 1024;
