/** The form of the tag in a customer's forward address. The database draws it (`customers.forward_tag`). */

const digits = 15

export const isForwardTag = (name: string): boolean => name.length === digits && /^[0-9a-f]+$/.test(name)

/** For trying a plus address. It never changes, because a server may create a folder for each tag. */
export const testTag = '0'.repeat(digits)
