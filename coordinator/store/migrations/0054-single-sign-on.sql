-- A key with a subject stands for a person of the identity provider (manage/people.ts).
alter table api_keys add column subject text;
create unique index api_keys_by_subject on api_keys (subject) where revoked_at is null;
