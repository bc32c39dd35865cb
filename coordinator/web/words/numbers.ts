/** `10,000`: nobody counts five digits in a row. */
export const amount = (count: number): string => count.toLocaleString('en')

export const several = (count: number, one: string): string =>
  `${amount(count)} ${one}${count === 1 ? '' : 's'}`
