//! Tests for the change summaries in email and chat.

use super::payload;
use governance::Payload;
use reader::read_changes;
use serde_json::{Value, json};

/// Returns the lines of a message, without the note that the effect of plain values is unknown.
fn message(payload: &Payload) -> Vec<String> {
    let lines = read_changes(payload).summary().to_text(5).into_iter();
    lines.filter(|line| !line.starts_with("The effect depends on the program")).collect()
}

fn summary(media_type: &str, before: Option<&str>, text: &str) -> Vec<String> {
    message(&payload(media_type, before, text))
}

fn yaml_summary(before: &str, after: &str) -> Vec<String> {
    summary("application/yaml", Some(before), after)
}

fn json_summary(before: Value, after: Value) -> Vec<String> {
    message(&Payload::Json { json: after.into(), before: Some(before.into()) })
}

#[test]
fn new_values_come_first_and_labels_last() {
    let deployment = |version: &str, replicas: u32, env: &str| {
        format!(
            "metadata:\n  labels:\n    app.kubernetes.io/version: {version}\nspec:\n  replicas: {replicas}\n  \
             containers:\n    - image: registry.example:5000/api:{version}\n{env}"
        )
    };
    let region = "      env:\n        - REGION: eu\n";
    assert_eq!(
        yaml_summary(&deployment("1.5.0", 3, ""), &deployment("1.5.1", 5, region)),
        ["1.5.0 → 1.5.1, and 2 other changes", "image 1.5.0 → 1.5.1", "replicas 3 → 5", "added env.REGION"]
    );
    let other_label = deployment("1.5.0", 5, "").replace("version: 1.5.0", "version: 1.6.0");
    assert_eq!(
        yaml_summary(&deployment("1.5.0", 3, ""), &other_label),
        ["replicas 3 → 5", "app.kubernetes.io/version 1.5.0 → 1.6.0"]
    );
}

#[test]
fn repeated_keys_are_disambiguated() {
    assert_eq!(
        yaml_summary("- image: api:1\n- image: log:1\n", "- image: api:2\n- image: log:3\n"),
        ["image 1 → 2", "image 1 → 3"]
    );
    assert_eq!(yaml_summary("port: '80'\nhost:  a\n", "port: 80\nhost: a\n"), ["port '80' → 80"]);
    assert_eq!(yaml_summary("- cpu: 1\n- cpu: 1\n", "- cpu: 2\n- cpu: 2\n"), ["cpu 1 → 2 (2 times)"]);
    let flags = |a: bool| format!("checkout:\n  enabled: {a}\nsearch:\n  enabled: {}\n", !a);
    assert_eq!(
        yaml_summary(&flags(true), &flags(false)),
        ["checkout.enabled true → false", "search.enabled false → true"]
    );
    let env = |port: u32| format!("env:\n- value: '{port}'\n  name: PORT\n");
    assert_eq!(yaml_summary(&env(8080), &env(9090)), ["PORT 8080 → 9090"]);
}

#[test]
fn json_is_compared_by_its_values_in_any_order() {
    let before = json!({ "image": "shop:5.11.3", "env": { "CURRENCY": "EUR" }, "jobs": [] });
    let after = json!({ "env": { "CURRENCY": "EUR", "REGION": "eu" }, "image": "shop:5.12.1", "jobs": ["a1"] });
    assert_eq!(
        json_summary(before, after),
        ["5.11.3 → 5.12.1, and 2 other changes", "image 5.11.3 → 5.12.1", "added REGION", "added an item to jobs"]
    );
}

/// Payload templates with a secret at `@`, in forms that a denylist of key names would miss.
const SECRET_TEMPLATES: [&str; 28] = [
    "kind: Secret\nstringData:\n  config.json: '{\"db\":\"@\"}'\n",
    "kind: Secret # note\nstringData:\n  login: \"$@\"\n",
    "metadata:\n  annotations:\n    last-applied-configuration: |\n      {\"stringData\":{\"dsn\":\"@\"}}\n",
    "data:\n  port: @\n",
    "  D_DSN: @\n",
    "ALTER ROLE app WITH PASSWORD '@';\n",
    "CREATE USER app IDENTIFIED BY '@';\n",
    "DB_PASS=@\n",
    "MYSQL_PWD=@\n",
    "STRIPE=ab&@\n",
    "- value: @\n  name: DOOR\n",
    "args:\n- --token\n- @\n",
    "args:\n- --password=@\n",
    "Authorization: Bearer @\n",
    "<password>@</password>\n",
    "url: postgres://api:@/x@db/api\n",
    "image: ci:@@registry.example/api:1\n",
    "{\"connection\":\"Server=db;Password=@;\"}\n",
    "users: |\n  @: admin\n",
    "notes: first\n  @: second\n",
    "key: |\n  @==\n",
    "@\n",
    "@=\n",
    "# was @\n",
    "users:\n  admin: @\n",
    "bankAccount: @\n",
    "apiKeys:\n  @: billing\n",
    "passwords:\n- @=Rain\n",
];

#[test]
fn no_value_is_shown_unless_it_is_known_to_be_harmless() {
    for (old, new) in [("hunter", "swordfish"), ("Zq7xK2pW9", "Yt4mB8vN3"), ("481516", "234269")] {
        for template in SECRET_TEMPLATES {
            let (before, after) = (template.replacen('@', old, 1), template.replacen('@', new, 1));
            let signed =
                |sign: char, text: &str| text.lines().map(|line| format!("{sign}{line}\n")).collect::<String>();
            let lines = template.lines().count();
            let diff =
                format!("--- a\n+++ b\n@@ -1,{lines} +1,{lines} @@\n{}{}", signed('-', &before), signed('+', &after));
            let summaries = [
                yaml_summary(&before, &after),
                yaml_summary("", &after),
                summary("text/plain", Some(&before), &after),
                summary("text/x-diff", None, &diff),
            ];
            for summary in summaries.map(|lines| lines.join("; ")) {
                assert!(!summary.contains(old) && !summary.contains(new), "{template}: {summary}");
            }
        }
    }
}

#[test]
fn changed_secret_is_named_without_its_value() {
    assert_eq!(
        yaml_summary("password: hunter2\npin: 123\n", "password: hunter3\npin: 124\n"),
        ["[secret] password changed", "pin changed"]
    );
    assert_eq!(yaml_summary("user: a\n", "user: a\napiToken: abc\n"), ["[secret] added apiToken"]);
    assert_eq!(yaml_summary("requireToken: True\n", "requireToken: False\n"), ["requireToken True → False"]);
    assert_eq!(yaml_summary("id-token: none\n", "id-token: write\n"), ["id-token none → write"]);
    assert_eq!(yaml_summary("ghp_A1b2C3d4E5f6: a\n", "ghp_A1b2C3d4E5f6: b\n"), ["Changes 1 value"]);
}

#[test]
fn every_change_is_described_or_counted() {
    let role = |version: u32, more: &str| {
        format!("image: api:{version}\nrules:\n- resources:\n  - pods\n{more}  verbs:\n  - get\n{more}")
    };
    assert_eq!(
        yaml_summary(&role(1, ""), &role(2, "  - '*'\n")),
        ["[privilege] added * to resources", "[privilege] added * to verbs", "image 1 → 2"]
    );
    assert_eq!(
        json_summary(json!({ "Action": ["s3:Get"] }), json!({ "Action": ["s3:Get", "*"] })),
        ["[privilege] added * to Action"]
    );
    assert_eq!(yaml_summary("ingress: []\n", "ingress:\n- {}\n"), ["added {} to ingress"]);
    assert_eq!(yaml_summary("allow: null\n", "allow: []\n"), ["allow null → []"]);
    assert_eq!(
        yaml_summary("a:\n  b: 1\n  debug: true\n", "a:\n  b: 1\ndebug: true\n"),
        ["added debug: true", "removed a.debug: true"]
    );
    assert_eq!(yaml_summary("a: [1, 2]\n", "a: [2, 1]\n"), ["a reordered"]);
    let many = |value: u32| (0..9).map(|index| format!("n{index}: {value}\n")).collect::<String>();
    let lines = yaml_summary(&many(1), &many(2));
    assert_eq!((lines.len(), lines[4].as_str(), lines[5].as_str()), (6, "n4 1 → 2", "and 4 more"));
}

#[test]
fn long_image_names_are_truncated_around_the_difference() {
    let same = "x".repeat(100);
    assert_eq!(
        yaml_summary(&format!("image: {same}1\n"), &format!("image: {same}2\n")),
        ["image …xxxxxxxx1 → …xxxxxxxx2"]
    );
}
