/** The rows in which we differ from the real programs, by `scenario: row`. docs/profiles.md shows the reasons. */
export const listedRows: Readonly<Record<string, string>> = {};
