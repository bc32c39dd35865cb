/**
 * RFC 3463: the server's own storage, configuration or network. postscreen uses 4.3.2 to greylist. Exim has
 * no status codes, and says the last two when it cannot go on.
 */
const serverError = /^452\b|\b4\.(3\.[015]|4\.\d|2\.2)\b|Unexpected failure|Local configuration error/

/** What Postfix says when a milter does not answer. A milter that greylists has its own text. */
const deadMilter = /\b4\.7\.1 Service unavailable - try again later/i

/** The response blames the server itself, and not the recipient's mailbox. */
export const isServerError = (response: string): boolean =>
  (serverError.test(response) || deadMilter.test(response)) && !/\b4\.[12]\.\d|quota|mailbox/i.test(response)

export const namesGreylisting = (response: string): boolean => /gr[ae]y.?list/i.test(response)

/** A server normally greylists only once it knows the recipient. */
const recipientStages = ['rcpt', 'data', 'accept']

/**
 * Greylisting has no code of its own, so any deferral of a recipient or message may be greylisting unless it
 * names another cause. It is meant for strangers, so after a login it has to be named.
 */
export const fitsGreylisting = (deferral: string, stage: string, isAfterLogin = false): boolean =>
  namesGreylisting(deferral) ||
  (!isAfterLogin &&
    recipientStages.includes(stage) &&
    !serverError.test(deferral) &&
    !deadMilter.test(deferral))
