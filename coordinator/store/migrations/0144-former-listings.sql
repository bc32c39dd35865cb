-- The monitors that a page no longer shows, or not under that name (features/status-pages/core/listings.ts).
alter table status_pages add column former_listings jsonb not null default '[]';
