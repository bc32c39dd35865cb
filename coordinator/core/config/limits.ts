/** The size of a configuration that is applied at once. */

export const configBytesMax = 10 * 2 ** 20
/** Customers, monitors, contacts and so on, together. */
export const configEntriesMax = 20_000

export const configTooLarge = `The file must be at most ${configBytesMax / 2 ** 20} MiB: split it by customer`
