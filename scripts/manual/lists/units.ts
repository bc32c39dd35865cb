/** Numbers from the code, as the manual writes them. */

export const amount = (value: number): string => value.toLocaleString('en-US')

export const bytes = (value: number): string =>
  value >= 2 ** 20 ? `${amount(value / 2 ** 20)} MiB` : `${amount(value / 2 ** 10)} KiB`
