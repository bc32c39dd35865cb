-- When the recipient answered the message through its own link, a reply or a key press. So it has arrived.
alter table pages add column answered_at timestamptz;
create index pages_answered on pages (address, answered_at) where answered_at is not null;
