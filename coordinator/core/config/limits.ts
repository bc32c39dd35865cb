/** The size of a configuration that is applied at once. */

export const configBytesMax = 10 * 2 ** 20
/** Customers, monitors, contacts and so on, together. */
export const configEntriesMax = 20_000

/** More errors would not be read, and they mostly have the same cause. No more are looked for. */
export const configErrorsMax = 200

export const configTooLarge = `The file must be at most ${configBytesMax / 2 ** 20} MiB: split it by customer`
