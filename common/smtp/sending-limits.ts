/** Recognizes responses and bounces in which a provider says that our account may not send. */

/** Only the sender's limits. A full mailbox is a quota too, but it is the customer's. */
const senderLimits: readonly RegExp[] = [
  // Gmail: "You have reached a limit for sending mail", "Daily user sending limit exceeded"
  /\blimit for sending\b/i,
  /\b(sending|submission|outbound|outgoing|relay)( (mail|message|rate))* (limit|quota)/i,
  // Microsoft 365: a restricted user, a tenant over its limits
  /\bSubmissionQuotaExceeded|\bbad outbound sender\b|\b5\.7\.(23[236]|50[12]|70[58]|750)\b|\b5\.1\.90\b/i,
  /\b(not|n't) recognized as a valid sender\b|\breached your (daily|24[- ]hour) limit\b/i,
  // cPanel: "Domain example.org has exceeded the max emails per hour"
  /\bexceeded the max (e-?mails|defers and failures) per (hour|day)\b/i,
  // Policy services in front of Postfix and Exim
  /\b(sender|user|account|daily|hourly) (has |is )?(exceeded|reached|over) (\w+ ){0,3}(messages|e-?mails) /i,
  /\b(daily|hourly) (message |e-?mail )?(limit|quota)\b|\btoo many (messages|e-?mails) sent\b/i,
  /\b(outgoing|outbound) (mail|e-?mail|messages)\b.{0,60}\b(suspended|disabled)\b/i,
]

export const isSendingLimit = (text: string): boolean => senderLimits.some((pattern) => pattern.test(text))
