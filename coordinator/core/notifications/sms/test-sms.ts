/**
 * One SMS in the GSM alphabet. The caller cannot change the text, as it may go to a mistyped number. It has a
 * domain as alerts do, so that a carrier that drops those also drops the test.
 */
export const testSmsText =
  'TEST: Mailscout monitors e-mail, as for example.com, and will send alerts to this phone. ' +
  'Nothing is wrong. Confirm receipt to your administrator.'

export const monthlyTestSmsText = 'TEST: the monthly test of Mailscout alerts. Nothing is wrong.'

/** One SMS with a link of up to 70 characters. */
export const linkedTestSmsText = (link: string): string =>
  `TEST: Mailscout will send e-mail outage alerts to this phone. Nothing is wrong. Confirm: ${link}`
