/** The largest message that the coordinator reads from a mailbox of the operator. */
export const mailboxMessageBytesMax = 20 * 2 ** 20
