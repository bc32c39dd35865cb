export const groupHref = ({ customer_id, group }: { customer_id: string; group: string }): string =>
  `#/groups/${customer_id}/${encodeURIComponent(group)}`
