/** RFC 3463: the server's own storage, configuration or network. postscreen uses 4.3.2 to greylist. */
const serverError = /^452\b|\b4\.(3\.[015]|4\.\d|2\.2)\b/

export const namesGreylisting = (response: string): boolean => /gr[ae]y.?list/i.test(response)

/** A server normally greylists only once it knows the recipient. */
const recipientStages = ['rcpt', 'data', 'accept']

/**
 * Greylisting has no code of its own, so any deferral of a recipient or message may be greylisting unless it
 * names another cause.
 */
export const fitsGreylisting = (deferral: string, stage: string): boolean =>
  namesGreylisting(deferral) || (recipientStages.includes(stage) && !serverError.test(deferral))
