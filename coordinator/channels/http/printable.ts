/**
 * For a terminal or a log: without control characters and marks that reverse the reading direction. Names
 * come from customers and answers from gateways, and neither may send escape sequences to a terminal.
 */
export const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, ' ')
