//! The dangers that a doubt can concern, and the changes that raise none.

use super::*;
use governance::payloads::danger::{Danger, Dangers};

/// Returns the dangers whose policies apply to the payload, with `?` after those that are only possible.
fn possible(media_type: &str, before: Option<&str>, text: &str) -> String {
    let changes = read_changes(&payload(media_type, before, text));
    let assessment = changes.summary().assessment();
    let applies = |danger: &Danger| assessment.ruling_out(changes.ruled_out()).meets((*danger).into());
    let word =
        |danger: Danger| format!("{}{}", danger.word(), if assessment.dangers.contains(danger) { "" } else { "?" });
    Vec::from_iter(Dangers::ALL.iter().filter(applies).map(word)).join(" ")
}

const ALL: &str = "destroy? privilege? exposure? secret?";

#[test]
fn doubt_about_sql_names_its_kind() {
    assert_all(
        [
            ("ALTER TABLE a MODIFY name VARCHAR(255) NOT NULL;", "destroy?"),
            ("ALTER TABLE a MODIFY owner_id INT NULL;", "destroy?"),
            ("ALTER TABLE a ALTER b TYPE text USING left(b, 1); GRANT SELECT ON a TO c;", "destroy? privilege"),
            ("CALL clean_up();", "destroy? privilege? secret?"),
            ("ALTER TABLE a MODIFY b INT; CALL clean_up();", "destroy? privilege? secret?"),
            ("CREATE TABLE a (b int);", ""),
            ("kind: Service\nspec: {type: LoadBalancer}\n", ALL),
        ],
        |text| possible(SQL, None, text),
    );
}

#[test]
fn variables_in_values_are_routine_and_switches_are_not() {
    assert_all(
        [
            ("env: {RETRIES: 3}|env: {RETRIES: 4}", ""),
            ("api: {extraEnv: [{name: RETRIES, value: '3'}]}|api: {extraEnv: [{name: RETRIES, value: '4'}]}", ""),
            ("env: {API_TOKEN: made-up-1}|env: {API_TOKEN: made-up-2}", "secret"),
            ("env: {production: {enabled: true}}|env: {production: {enabled: false}}", ALL),
            ("env: {PROD: {persistence: {enabled: true}}}|env: {PROD: {persistence: {enabled: false}}}", ALL),
            ("env: [{name: RETENTION_DAYS, value: '365'}]|env: [{name: RETENTION_DAYS, value: '1'}]", "destroy"),
            ("postgresql: {enabled: true}|postgresql: {enabled: false}", ALL),
            ("mode: a|mode: b", ALL),
        ],
        |case| {
            let (old, new) = case.split_once('|').unwrap();
            possible(YAML, Some(old), new)
        },
    );
}

#[test]
fn file_without_an_extension_is_read_by_its_content() {
    let diff = |lines: &str| format!("diff --git a/api b/api\n--- a/api\n+++ b/api\n@@ -1 +1 @@\n{lines}\n");
    assert_all(
        [
            ("-image_tag: v1\n+image_tag: v2", ""),
            ("-replicas: 2\n+replicas: 0", "destroy"),
            ("-echo a\n+rm -r /data", ALL),
        ],
        |lines| possible(DIFF, None, &diff(lines)),
    );
}

#[test]
fn new_migration_in_a_diff_has_the_doubt_of_its_statements() {
    let diff = "--- /dev/null\n+++ b/1.sql\n@@ -0,0 +1 @@\n+ALTER TABLE a MODIFY b INT NULL;\n";
    assert_eq!(possible(DIFF, None, diff), "destroy?");
}
