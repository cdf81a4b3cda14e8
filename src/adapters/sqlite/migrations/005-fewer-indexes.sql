-- Searches page through entries by id, whatever their filters.
drop index entry_by_size;
drop index entry_by_time;
