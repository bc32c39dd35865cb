/** The words that somebody who monitors only their own mail should never meet. */
export const providerWords = /customer|operator|coordinator|service level|quorum/i
