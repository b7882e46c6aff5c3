use super::*;

#[test]
fn statements_have_dangers_and_comments_and_strings_have_none() {
    assert_all(
        [
            ("DROP TABLE a", "destroy"),
            ("truncate a;", "destroy"),
            ("ALTER TABLE a ADD b int, DROP COLUMN c;", "destroy"),
            ("ALTER TABLE a ALTER b DROP NOT NULL;", ""),
            ("CREATE OR REPLACE TABLE a (b int);", "destroy"),
            ("DELETE FROM a;", "destroy"),
            ("DELETE FROM a WHERE id = 1;", "destroy"),
            ("DELETE FROM a WHERE 1 = 1;", "destroy"),
            ("DELETE FROM a -- WHERE id = 1\n;", "destroy"),
            ("UPDATE a SET b = (SELECT c FROM d WHERE e = 1);", "destroy"),
            ("UPDATE a SET b = 'WHERE';", "destroy"),
            ("UPDATE a SET b = 1 WHERE c IN (SELECT 1);", ""),
            ("WITH gone AS (DELETE FROM a RETURNING *) SELECT 1 WHERE b;", "destroy"),
            ("DELETE FROM a\nSELECT 1 FROM b WHERE c = 1", "destroy"),
            ("SELECT 1\nDROP TABLE a", "destroy"),
            ("INSERT INTO a VALUES (1) ON CONFLICT (b) DO UPDATE SET c = 1;", ""),
            ("CREATE TABLE a (b int REFERENCES c ON DELETE CASCADE, role text);", ""),
            ("CREATE TRIGGER a BEFORE UPDATE OR TRUNCATE ON b EXECUTE FUNCTION c();", "?"),
            ("BEGIN; SELECT a FROM b FOR UPDATE; COMMIT;", ""),
            ("-- DROP TABLE a;\n/* DROP TABLE b; */ SELECT 'DROP TABLE c;', \"drop\";", ""),
            ("# don't DROP TABLE a;\nSELECT `drop` FROM b;", ""),
            ("SELECT 'a\\'; DROP TABLE b; -- '", "destroy"),
            ("SELECT 'a\\''; DROP TABLE b; -- '", "destroy"),
            ("/* /* */ DROP TABLE a; -- */", "destroy"),
            ("/*!50000 DROP TABLE a */;", "?"),
            ("COPY a FROM stdin;\nDROP TABLE b;\n\\.\nSELECT 1;", ""),
            ("CREATE FUNCTION f() RETURNS void AS $$ DELETE FROM a; $$ LANGUAGE sql;", "?"),
            ("CREATE FUNCTION f() RETURNS void AS $x$ DELETE FROM a; $x$ LANGUAGE sql; SELECT f();", "?"),
            ("DO $$ BEGIN DROP TABLE a; END $$;", "destroy"),
            ("CREATE FUNCTION f() RETURNS void AS 'DELETE FROM a' LANGUAGE sql; SELECT f();", "?"),
            ("MERGE INTO a USING b ON c WHEN MATCHED THEN UPDATE SET d = 1;", ""),
            ("MERGE INTO a USING b ON c WHEN NOT MATCHED BY SOURCE THEN DELETE;", "destroy"),
            ("CREATE FUNCTION f() RETURNS void AS $$ BEGIN EXECUTE 'DROP TABLE a'; END $$; SELECT f();", "?"),
            ("CREATE FUNCTION \"f\"() RETURNS void AS $$ DELETE FROM a; $$; SELECT \"f\"();", "?"),
            ("CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DELETE FROM a;", "destroy ?"),
            ("ALTER TABLE a DROP expression;", "destroy"),
            ("ALTER TABLE a ALTER COLUMN b DROP EXPRESSION;", ""),
            ("DELETE FROM a WHERE (1=1) LIMIT 9;", "destroy"),
            ("DELETE FROM a\nGO\nCREATE INDEX i ON b (c) WHERE c > 0", "destroy"),
            ("COPY a FROM PROGRAM 'reboot';", "?"),
            ("INSERT INTO a EXEC purge", "?"),
            ("\\set ON_ERROR_STOP on\nDROP TABLE a;", "destroy"),
            ("UPDATE a SET c = 1 WHERE plan_key = 'b';", ""),
            ("ALTER ROLE a PASSWORD $$hunter$$;", "privilege secret"),
            ("CALL cleanup();", "?"),
            ("\\i other.sql", "?"),
            ("SELECT 'unfinished", "?"),
            ("FROBNICATE a;", "?"),
            ("GRANT SELECT, DELETE, TRUNCATE ON a TO b;", "privilege"),
            ("ALTER ROLE a SUPERUSER;", "privilege"),
            ("ALTER TABLE a OWNER TO b;", "privilege"),
            ("ALTER ROLE a WITH PASSWORD 'b';", "secret"),
            ("CREATE USER a IDENTIFIED BY 'b';", "privilege secret"),
            ("UPDATE a SET api_token = NULL WHERE b = 1;", ""),
        ],
        |text| verdict(&summary(SQL, None, text)),
    );
}

#[test]
fn scripts_for_sql_server_need_no_semicolons() {
    assert_all(
        [
            ("SET NOCOUNT ON\nDROP TABLE dbo.Orders", "destroy"),
            ("SET NOCOUNT ON\nDELETE FROM dbo.Orders", "destroy"),
            ("SELECT 1\nDELETE FROM orders", "destroy"),
            ("SET NOCOUNT ON\nUPDATE dbo.Orders SET a = 1", "destroy"),
            ("SET NOCOUNT ON\nTRUNCATE TABLE dbo.Orders", "destroy"),
            ("ALTER TABLE a ADD b int\nGO\nEXEC purge", "?"),
            ("ALTER SERVER ROLE sysadmin ADD MEMBER app", "privilege ?"),
            ("IF OBJECT_ID('a') IS NOT NULL DROP TABLE a;", "destroy"),
            ("IF OBJECT_ID('a') IS NULL\nBEGIN\nCREATE TABLE a (b int)\nEND\nELSE PRINT 'a'\nGO", ""),
            ("BEGIN TRY\nDROP TABLE a\nEND TRY\nBEGIN CATCH\nTHROW\nEND CATCH", "destroy"),
            ("CREATE TABLE #a (b int)\nDELETE FROM #a\nDROP TABLE #a", ""),
            ("ALTER TABLE [a] ADD [b] int NULL, [c] int NULL\nALTER TABLE [a] ADD DEFAULT (0) FOR [b]", ""),
            ("ALTER TABLE [a] ALTER COLUMN [b] nvarchar(20) NOT NULL", "?"),
            ("CREATE NONCLUSTERED INDEX i ON [a] ([b] ASC) WITH (ONLINE = ON) ON [PRIMARY]", ""),
            ("EXEC sp_rename 'a.b', 'c', 'COLUMN'", ""),
            ("EXEC('DROP TABLE ' + @name)", "destroy ?"),
            ("CREATE PROCEDURE p AS SELECT 1\nGO\nDROP TABLE a", "destroy"),
            ("CREATE PROCEDURE p AS BEGIN DELETE FROM a WHERE b = @c END", "?"),
        ],
        |text| verdict(&summary(SQL, None, text)),
    );
}

#[test]
fn destroy_means_that_data_can_be_lost() {
    assert_all(
        [
            ("DROP VIEW v; CREATE VIEW v AS SELECT 1;", ""),
            ("DROP INDEX CONCURRENTLY i; DROP TRIGGER t ON a; DROP FUNCTION f();", ""),
            ("ALTER TABLE a DROP CONSTRAINT c;", ""),
            ("DROP TABLE a; CREATE TABLE a (b int);", "destroy"),
            ("CREATE TABLE a (b int); DROP TABLE a;", "destroy"),
            ("DROP TYPE t;", ""),
            ("DROP TYPE t CASCADE;", "destroy"),
            ("DROP FUNCTION f(int) CASCADE;", "?"),
            ("DROP EXTENSION pg_cron;", "?"),
            ("DROP POLICY p ON a;", "privilege"),
            ("DO $$ BEGIN IF true THEN NULL; END IF; END $$; CREATE TEMP TABLE w (i int); DROP TABLE w;", ""),
            ("ALTER TABLE a MODIFY b TEXT;", "?"),
            ("ALTER TABLE a MODIFY b LONGTEXT;", ""),
            ("ALTER TABLE a MODIFY b DECIMAL;", "?"),
            ("ALTER TABLE a ALTER COLUMN b varchar", "?"),
            ("ALTER TABLE a ALTER b TYPE varchar, ALTER c TYPE numeric;", ""),
            ("ALTER TABLE a ALTER b TYPE numeric(20, 0);", "?"),
            ("CREATE TABLE a (b longtext); ALTER TABLE a MODIFY b text;", "destroy"),
            ("CREATE TABLE a (b varchar); ALTER TABLE a ALTER b TYPE text;", ""),
            ("CREATE TEMP TABLE w (i int); DELETE FROM w; DROP TABLE w;", ""),
            ("CREATE TEMP TABLE w (i int); DROP TABLE w; DROP TABLE w;", "destroy"),
            ("CREATE TEMP TABLE w (i int); DROP TABLE w, a;", "destroy"),
            ("CREATE TEMP TABLE w (i int); DROP TABLE public.w;", "destroy"),
            ("BEGIN; CREATE TEMP TABLE w (i int); ROLLBACK; DROP TABLE w;", "destroy"),
            ("CREATE TEMP TABLE w (i int) ON COMMIT DROP; DROP TABLE w;", "destroy"),
            ("DO $$ BEGIN IF false THEN CREATE TEMP TABLE w (i int); END IF; END $$; DROP TABLE w;", "destroy"),
            ("ALTER TABLE a ADD b int; UPDATE a SET b = 1;", ""),
            ("ALTER TABLE a ADD b int; UPDATE a SET b = 1, c = 1;", "destroy"),
            ("ALTER TABLE a ADD IF NOT EXISTS b int; UPDATE a SET b = 1;", "destroy"),
            ("ALTER TABLE a ALTER COLUMN amount TYPE integer;", "?"),
            ("ALTER TABLE a MODIFY b VARCHAR(10);", "?"),
            ("ALTER TABLE a ALTER b TYPE text, ALTER c TYPE bigint USING c::bigint;", ""),
            ("ALTER TABLE a ALTER b TYPE text USING left(b, 1);", "?"),
            ("ALTER TABLE a ALTER b TYPE varchar(500);", "?"),
            ("CREATE TABLE a (b varchar(5)); ALTER TABLE a ALTER b TYPE varchar(9);", ""),
            ("CREATE TABLE a (b numeric(30, 2)); ALTER TABLE a ALTER b TYPE bigint;", "destroy"),
        ],
        |text| verdict(&summary(SQL, None, text)),
    );
}

#[test]
fn only_known_code_is_routine() {
    assert_all(
        [
            ("SELECT purge_orders();", "?"),
            ("SELECT * FROM purge_orders();", "?"),
            ("CREATE TRIGGER t AFTER UPDATE ON a FOR EACH ROW EXECUTE FUNCTION purge_orders();", "?"),
            ("UPDATE a SET b = lower(b), c = now() WHERE d = 1;", ""),
            ("DO $$ BEGIN IF NOT EXISTS (SELECT 1 FROM a) THEN CREATE INDEX i ON a (b); END IF; END $$;", ""),
            ("DO $$ BEGIN CREATE TYPE t AS ENUM ('a'); EXCEPTION WHEN duplicate_object THEN null; END $$;", ""),
            (
                "DO $$ DECLARE r record; BEGIN FOR r IN SELECT b FROM a LOOP RAISE NOTICE '%', r.b; END LOOP; END $$;",
                "",
            ),
            ("DO $$ DECLARE n int := purge(); BEGIN END $$;", "?"),
            ("DO $$ BEGIN PERFORM purge(); END $$;", "?"),
            ("DO $$ BEGIN EXECUTE 'DROP TABLE a'; END $$;", "destroy ?"),
            ("DO $$ select 1 $$ LANGUAGE plpython3u;", "?"),
            (
                "CREATE FUNCTION f() RETURNS trigger AS $$ BEGIN NEW.b = now(); RETURN NEW; END $$ LANGUAGE plpgsql;\n\
                 CREATE TRIGGER t BEFORE UPDATE ON a FOR EACH ROW EXECUTE FUNCTION f();",
                "",
            ),
            ("CREATE FUNCTION lower() RETURNS void AS $$ DELETE FROM a $$ LANGUAGE sql; SELECT lower();", "?"),
            ("CREATE TRIGGER t AFTER UPDATE ON a BEGIN UPDATE a SET b = 1 WHERE c = 1; END; DROP TABLE d;", "destroy"),
            ("DELIMITER $$\nCREATE PROCEDURE p() BEGIN SELECT 1; END$$\nDELIMITER ;\nDROP TABLE a;", "destroy"),
            ("ALTER TABLE a FROBNICATE, DROP COLUMN b;", "destroy ?"),
            ("FROBNICATE a\nDROP TABLE b", "destroy ?"),
            ("SELECT 1--1; DROP TABLE a;", "destroy"),
            ("/* /* */ DROP TABLE a -- */", "destroy"),
            ("--DROP TABLE a;\nSELECT 1;", ""),
            ("ALTER SEQUENCE s OWNED BY a.b;", ""),
        ],
        |text| verdict(&summary(SQL, None, text)),
    );
}

#[test]
fn a_schema_that_loses_a_column_destroys_and_one_that_loses_a_view_does_not() {
    let before = "CREATE TABLE a (b int, c text, d text);\nCREATE VIEW v AS SELECT 1;";
    assert_eq!(
        summary(SQL, Some(before), "CREATE TABLE a (b bigint, d char(1));").to_text(5),
        [
            "Destroys 2, adds 1, changes 1",
            "[destroy] a no longer has the column c",
            "[destroy] a has a type for d that can hold less",
            "CREATE TABLE a …",
            "No longer has CREATE VIEW v AS …",
        ]
    );
}

#[test]
fn a_long_insert_is_one_statement_and_is_read_to_its_end() {
    let insert = |last: &str| format!("INSERT INTO a (b, c) VALUES {}({last}, 2);", "(1, now()), ".repeat(8_000));
    assert_eq!(summary(SQL, None, &insert("1")).to_text(5), ["1 change", "INSERT INTO a …"]);
    assert_eq!(verdict(&summary(SQL, None, &insert("purge()"))), "?");
    let with_password = insert("1").replace("(b, c)", "(password, c)").replace("(1, 2)", "('made-up', 2)");
    for text in [with_password.replace("(1,", "('made-up',"), with_password] {
        assert_eq!(summary(SQL, None, &text).to_text(5), ["1 change", "[secret] INSERT INTO a …"]);
    }
}

#[test]
fn statements_are_named_without_their_values() {
    let text = fixture("samples/hidden-statements.sql");
    for media_type in [SQL, TEXT] {
        assert_eq!(
            summary(media_type, None, &text).to_text(5),
            ["Destroys 2", "[destroy] DELETE FROM api_tokens (all rows)", "[destroy] DROP TABLE audit_log", "SELECT …",]
        );
    }
    let text = "ALTER TABLE public.users DROP COLUMN email;\nINSERT INTO keys (id) VALUES ('hunter2');";
    assert_eq!(
        summary(SQL, None, text).to_text(5)[1..],
        ["[destroy] ALTER TABLE public.users DROP COLUMN email", "INSERT INTO keys …"]
    );
}

#[test]
fn the_name_of_a_statement_shows_its_dangerous_clause() {
    assert_all(
        [
            ("ALTER TABLE a ADD COLUMN b INT DEFAULT 0, DROP COLUMN c", "ALTER TABLE a … DROP COLUMN c"),
            ("ALTER TABLE a DROP b, DROP c", "ALTER TABLE a DROP b, DROP c"),
            ("ALTER TABLE a ALTER b DROP DEFAULT", "ALTER TABLE a ALTER b DROP DEFAULT"),
            ("ALTER TABLE a OWNER TO b", "ALTER TABLE a OWNER TO b"),
            ("ALTER ROLE a WITH SUPERUSER PASSWORD 'b'", "ALTER ROLE a WITH SUPERUSER PASSWORD …"),
            ("CREATE USER a IDENTIFIED BY hunter", "CREATE USER a IDENTIFIED …"),
            ("ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO a", "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO a"),
            ("DELETE FROM a WHERE b = 1", "DELETE FROM a WHERE …"),
            ("GRANT SELECT ON dbo.a TO app", "GRANT SELECT ON dbo.a TO app"),
            ("DO $$ BEGIN DROP TABLE a; END $$", "DROP TABLE a"),
            ("DROP TABLE [dbo].[Orders]", "DROP TABLE [dbo].[Orders]"),
            ("-- migrate:up\nSELECT 1;\n-- migrate:down\nDROP TABLE a;", "DROP TABLE a (in the rollback section)"),
            ("-- +goose Down\n-- +goose Up\nDROP TABLE a;", "DROP TABLE a"),
        ],
        |text| summary(SQL, None, text).lines[0].text.clone(),
    );
}

#[test]
fn a_table_that_only_the_current_version_creates_is_destroyed() {
    let summary = summary(SQL, Some("CREATE TABLE a (x int);\nCREATE TABLE b (x int);"), "CREATE TABLE a (x int);");
    assert_eq!(
        (summary.lines[0].line.as_str(), summary.lines[0].to_text().as_str()),
        ("B2", "[destroy] No longer has CREATE TABLE b …")
    );
}

#[test]
fn strings_and_lines_are_tracked_through_a_long_migration() {
    let text = format!("SELECT 'é{}';\n{}DROP TABLE a;", "DROP TABLE b;\n".repeat(3_000), "SELECT 1;\n".repeat(3_000));
    let summary = summary(SQL, None, &text);
    assert_eq!((summary.headline.as_str(), summary.lines[0].line.as_str()), ("Destroys 1", "L6002"));
}

#[test]
fn known_statement_stays_known_with_if_exists() {
    let if_exists = [
        "ALTER INDEX ? orders_day_idx RENAME TO sales_day_idx;",
        "ALTER TABLE ? a RENAME TO b;",
        "ALTER TABLE a DROP COLUMN ? b;",
        "ALTER TABLE a DROP CONSTRAINT ? b;",
        "ALTER TABLE a RENAME COLUMN ? b TO c;",
        "ALTER TABLE a MODIFY COLUMN ? b text;",
        "ALTER VIEW ? a AS SELECT 1;",
        "ALTER SEQUENCE ? a RESTART;",
        "DROP INDEX CONCURRENTLY ? a;",
        "DROP TABLE ? a;",
        "DROP TRIGGER ? a ON b;",
    ];
    let if_not_exists = [
        "ALTER TABLE a ADD COLUMN ? b int;",
        "ALTER TABLE `a` ADD COLUMN ? `b` int;",
        "ALTER TABLE a ADD INDEX ? b (c);",
        "ALTER TYPE a ADD VALUE ? 'b';",
        "CREATE INDEX CONCURRENTLY ? a ON b (c);",
        "CREATE MATERIALIZED VIEW ? a AS SELECT 1;",
        "CREATE TABLE ? a (b int);",
    ];
    for (clause, statements) in [("IF EXISTS", &if_exists[..]), ("IF NOT EXISTS", &if_not_exists)] {
        for statement in statements {
            let [with, without] = [clause, ""].map(|clause| summary(SQL, None, &statement.replace('?', clause)));
            assert_eq!(verdict(&with), verdict(&without), "{statement}");
        }
    }
    let filled = |clause: &str| {
        verdict(&summary(SQL, None, &format!("ALTER TABLE `a` ADD COLUMN {clause} `b` int; UPDATE `a` SET `b` = 1;")))
    };
    assert_eq!(["", "IF NOT EXISTS"].map(filled), ["", "destroy"], "a column that exists already has values");
    assert_eq!(verdict(&summary(SQL, None, &if_exists[0].replace('?', "IF EXISTS"))), "");
}
