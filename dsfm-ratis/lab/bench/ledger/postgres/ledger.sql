-- The rules of TableLedger.java. A row in transfers is both the event and the idempotency key.
CREATE TABLE accounts (id bigint PRIMARY KEY, cents bigint NOT NULL CHECK (cents >= 0)) WITH (fillfactor = 90);
CREATE TABLE transfers (id bigint PRIMARY KEY, payer bigint, payee bigint, cents bigint, CHECK (cents > 0 AND payer <> payee));

CREATE PROCEDURE transfer(transfer_id bigint, payer bigint, payee bigint, amount bigint) LANGUAGE plpgsql AS $$
DECLARE
    change bigint := CASE WHEN payee > payer THEN amount ELSE -amount END;
BEGIN
    INSERT INTO transfers VALUES (transfer_id, payer, payee, amount); -- a repeated id fails here
    -- The descending order prevents deadlocks, and locks the hot account last.
    UPDATE accounts SET cents = cents + change WHERE id = greatest(payer, payee);
    IF NOT FOUND THEN RAISE 'no such account'; END IF;
    UPDATE accounts SET cents = cents - change WHERE id = least(payer, payee);
    IF NOT FOUND THEN RAISE 'no such account'; END IF;
END $$;

INSERT INTO accounts SELECT generate_series(1, :accounts), 1000000000;
VACUUM ANALYZE accounts;
SELECT format('PostgreSQL %s, standbys: %s', current_setting('server_version'), string_agg(sync_state, ', ')) FROM pg_stat_replication;
