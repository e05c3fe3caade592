/** The number of rows that the timeline of a dashboard keeps. The oldest are dropped first. */
export const timelineRowsKept = 500;
/** Streams that all open pages of a dashboard can have together. */
export const pageStreamsMax = 64;
/** Pairs of actors whose messages are listed. All other pairs are counted together. */
export const ratePairsMax = 30;
/** Objects in one table of a dashboard. */
export const tableRowsMax = 500;
/** Lines and bytes of a container's log that a page receives. */
export const logLinesMax = 1_000;
export const logBytesMax = 500_000;
/** How far back the dashboard's chart of Raft roles, logs and faults goes. */
export const recordingKeptMs = 120_000;
/** Nodes that a page draws at once, and whose pods it receives by name. */
export const nodesShownMax = 60;
/** Pods of one node that a page receives by name. */
export const podMarksMax = 24;
/** Actors in the tree of a dashboard. */
export const actorRowsMax = 1_000;
