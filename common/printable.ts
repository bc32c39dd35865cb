/**
 * Text from servers and customers is shown in terminals and logs, so it must not contain escape sequences,
 * line breaks or marks that reverse the reading direction.
 */
export const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, ' ')
