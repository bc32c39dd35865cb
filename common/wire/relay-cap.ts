/** How many messages an hour a probe relays for one customer. Also assumed if it reports no cap. */
export const relayPerHourDefault = 60
