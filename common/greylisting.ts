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

/** A server normally greylists only once it knows the sender. */
const senderStages = ['mail', 'rcpt', 'data', 'accept']
/** Some do at once. But a status of the mail system (RFC 3463) then says that it takes no mail at all. */
const openingStages = ['connect', 'banner', 'ehlo']
const systemStatus = /^4\d\d[ -]4\.3\./

/**
 * Whether a deferral gives no reason that we know. Only time tells greylisting from a dead filter then.
 * Greylisting is meant for strangers, so after a login the server itself is taken to be at fault.
 */
export const isUnexplained = (deferral: string, stage: string, isAfterLogin = false): boolean =>
  !isAfterLogin &&
  (senderStages.includes(stage) || (openingStages.includes(stage) && !systemStatus.test(deferral))) &&
  !namesGreylisting(deferral) &&
  !serverError.test(deferral) &&
  !deadMilter.test(deferral)

export const fitsGreylisting = (deferral: string, stage: string, isAfterLogin = false): boolean =>
  namesGreylisting(deferral) || isUnexplained(deferral, stage, isAfterLogin)

/** The default delay of postgrey, Rspamd and most others. */
export const usualGreylistingS = 300

/** An unexplained deferral is no greylisting if a retry this much later is deferred too. */
export const deferralLastsMs = (usualGreylistingS + 60) * 1000
