-- The demo has these accounts already. On a cluster of your own, run this once.
CREATE DATABASE IF NOT EXISTS bank;
CREATE TABLE bank.accounts (id INT8 PRIMARY KEY, note STRING, balance INT8);
INSERT INTO bank.accounts VALUES (1, 'first', 500000), (2, 'second', 300000), (3, 'third', 200000);
