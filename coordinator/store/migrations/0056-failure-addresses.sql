-- Many customers' names may lead to one server, whose outage says nothing about the probe.
alter table probe_failures add column address text;
