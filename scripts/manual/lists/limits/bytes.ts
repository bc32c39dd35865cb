import { amount } from '../../../../coordinator/core/text/numbers.ts'

export const bytes = (value: number): string =>
  value >= 2 ** 20 ? `${amount(value / 2 ** 20)} MiB` : `${amount(value / 2 ** 10)} KiB`
