CREATE TABLE notes (id text PRIMARY KEY, body text NOT NULL, words integer);
GRANT ALL ON notes TO notes;
