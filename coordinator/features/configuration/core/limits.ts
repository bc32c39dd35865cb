export const configBytesMax = 10 * 2 ** 20
/** Customers, monitors, contacts and so on, together. */
export const configEntriesMax = 20_000

/** Validation stops here. Nobody would read more errors, and they usually share a cause. */
export const configErrorsMax = 200

export const configTooLarge = `The file must be at most ${configBytesMax / 2 ** 20} MiB: split it by customer`
