-- Run on a new schemaless graph: braid mutate g --as ann --file make.sql
CREATE TABLE notes (id INT PRIMARY KEY, old TEXT, price DECIMAL(9, 2));
INSERT INTO notes VALUES (1, 'a', 1.25), (2, 'b', NULL);
ALTER TABLE notes DROP old;
ALTER TABLE notes ADD tag TEXT DEFAULT 'new';
