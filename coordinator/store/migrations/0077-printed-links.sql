-- Each start prints a sign-in link without canceling the earlier ones, and using one of them cancels them all.
-- The link with which `mailscout doctor` signs in is not printed, and cancels nothing.
alter table sign_in_links add column is_printed boolean not null default false;
