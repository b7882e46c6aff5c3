//! The dangers that a doubt can concern, and the changes that raise none.

use super::*;
use governance::payloads::danger::{Danger, Dangers};

/// Returns the dangers whose policies apply to the payload, with `?` after those that are only possible.
fn possible(media_type: &str, before: Option<&str>, text: &str) -> String {
    let changes = read_changes(&payload(media_type, before, text));
    let assessment = changes.summary().assessment();
    let applies = |danger: &Danger| assessment.ruling_out(changes.ruled_out()).meets((*danger).into());
    let word =
        |danger: Danger| format!("{}{}", danger.into_str(), if assessment.dangers.contains(danger) { "" } else { "?" });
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

#[test]
fn unseen_value_of_a_field_with_a_rule_leaves_its_danger_possible() {
    assert_all(
        [
            ("~ deletion_protection = true -> (known after apply)", "destroy?"),
            ("~ deletion_protection = (sensitive value)", "destroy? secret"),
            ("~ publicly_accessible = (sensitive value)", "exposure? secret"),
            ("~ publicly_accessible = false -> (known after apply)", "exposure?"),
            ("~ deletion_protection = false -> (known after apply)", ""),
            ("~ engine_version_actual = \"16.1\" -> (known after apply)", ""),
        ],
        |line| possible(TEXT, None, &database_plan("~", line)),
    );
    assert_eq!(possible(TEXT, None, &database_plan("+", "+ publicly_accessible = (known after apply)")), "");

    let change = r#"{"format_version": "1.2", "terraform_version": "1.11.4", "resource_changes": [{
        "address": "aws_db_instance.a", "mode": "managed", "type": "aws_db_instance", "name": "a",
        "change": {"actions": ["update"], "before": {"deletion_protection": true}, "after": {},
            "after_unknown": {"deletion_protection": true}}}]}"#;
    assert_eq!(possible(JSON, None, change), "destroy?");
    assert!(serde_json::to_string(&summary(JSON, None, change)).unwrap().contains("new value of deletion_protection"));
}

fn database_plan(sign: &str, line: &str) -> String {
    let (verb, add, change) = if sign == "+" { ("created", 1, 0) } else { ("updated in-place", 0, 1) };
    let resource = format!(
        "  # aws_db_instance.a will be {verb}\n  {sign} resource \"aws_db_instance\" \"a\" {{\n      {line}\n    }}\n"
    );
    format!("{resource}\nPlan: {add} to add, {change} to change, 0 to destroy.\n")
}
