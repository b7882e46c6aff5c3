use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use reader::{Language, find_secrets};
use serde_json::Value;

fn value() -> impl Strategy<Value = Value> {
    let keys = ["replicas", "image", "privileged", "type", "name", "password", "verbs", "spec", "a", "b"];
    let scalars = ["0", "1", "true", "\"*\"", "\"LoadBalancer\"", "\"api:1\"", "\"x\"", "null"];
    let leaf = prop::sample::select(scalars.to_vec()).prop_map(|text| serde_json::from_str(text).unwrap());
    leaf.prop_recursive(3, 24, 4, move |inner| {
        let entries = prop::collection::vec((prop::sample::select(keys.to_vec()), inner.clone()), 0..5);
        prop_oneof![prop::collection::vec(inner, 0..4).prop_map(Value::from), entries.prop_map(Value::from_iter)]
    })
}

fn manifests() -> impl Strategy<Value = Vec<Value>> {
    let kind = prop::sample::select(vec!["Deployment", "Role", "Secret", "NetworkPolicy"]);
    let manifest = (kind, 0..3, value()).prop_map(|(kind, name, spec)| serde_json::json!({ "kind": kind, "metadata": { "name": format!("n{name}") }, "spec": spec }));
    prop::collection::vec(manifest, 1..6)
}

/// Writes flow-style YAML, with the keys of each map rotated by `turn`.
fn write(value: &Value, turn: usize) -> String {
    match value {
        Value::Array(items) => {
            format!("[{}]", items.iter().map(|item| write(item, turn)).collect::<Vec<_>>().join(", "))
        }
        Value::Object(map) => {
            let mut entries: Vec<_> = map.iter().map(|(key, value)| format!("{key}: {}", write(value, turn))).collect();
            entries.rotate_left(turn % map.len().max(1));
            format!("{{{}}}", entries.join(",\n "))
        }
        scalar => scalar.to_string(),
    }
}

fn write_documents(documents: &[Value], turn: usize) -> String {
    let mut texts: Vec<_> = documents.iter().map(|document| write(document, turn)).collect();
    texts.rotate_left(turn % documents.len());
    texts.join("\n---\n")
}

const SAMPLES: [&str; 9] = [
    "samples/tofu-plan.txt",
    "samples/tofu-plan-sensitive.json",
    "samples/helm-diff.txt",
    "samples/coloured.diff",
    "samples/secret-new.yaml",
    "samples/app-new.env",
    "samples/hidden-statements.sql",
    "samples/role-new.sql",
    "kubectl/routine.diff",
];
const SPLINTERS: [&str; 28] = [
    "\n",
    "\r",
    " ",
    "\"",
    "'",
    "\\",
    "é",
    "{",
    "}",
    "[",
    "]",
    "$$",
    "$",
    "/*!",
    "/*",
    "--",
    "- ",
    "+",
    ": ",
    "=",
    " -> ",
    "<<-EOT\n",
    "\u{1b}[1m",
    "password=",
    "://",
    "&a ",
    "*a",
    "\n---\n",
];

/// Parts of scripts, which need not be valid. None of them opens a comment or a string.
const SQL_PARTS: [&str; 26] = [
    "SET NOCOUNT ON",
    "GO",
    "BEGIN",
    "END",
    "COMMIT",
    "SELECT 1",
    "SELECT a FROM b",
    "CREATE TABLE c AS SELECT 1",
    "SHOW a",
    "RETURN",
    "ALTER TABLE a ADD b int",
    "CREATE TABLE a (b int)",
    "CREATE TEMP TABLE w (b int)",
    "CREATE VIEW v AS SELECT 1",
    "INSERT INTO a VALUES (1)",
    "UPDATE a SET b = 1 WHERE c = 2",
    "IF 1 = 1",
    "ELSE",
    "PRINT 'a'",
    "DECLARE @a int",
    "CREATE PROCEDURE p AS",
    "ALTER SEQUENCE s RESTART",
    "REINDEX a",
    "EXEC sp_rename",
    "DO $$ BEGIN NULL; END $$",
    "-- migrate:down\n",
];
const LOSING_SQL: [&str; 7] = [
    "DROP TABLE orders",
    "drop schema shop cascade",
    "TRUNCATE orders",
    "DELETE FROM orders",
    "DELETE orders WHERE a < 1",
    "UPDATE orders SET a = NULL",
    "ALTER TABLE orders DROP COLUMN a",
];

fn can_destroy(summary: &ChangeSummary) -> bool {
    summary.assessment().meets(governance::payloads::danger::Danger::Destroy.into())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, rng_seed: RngSeed::Fixed(31), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn reordering_documents_or_keys_changes_no_summary(old in manifests(), new in manifests(), turns in (1_usize..7, 1_usize..7)) {
        let without_lines = |old_turn, new_turn| {
            let mut summary = summary(YAML, Some(&write_documents(&old, old_turn)), &write_documents(&new, new_turn));
            summary.lines.iter_mut().for_each(|line| line.line.clear());
            summary
        };
        prop_assert_eq!(without_lines(0, 0), without_lines(turns.0, turns.1));
        let same = summary(YAML, Some(&write_documents(&old, 0)), &write_documents(&old, turns.0));
        prop_assert_eq!(same.to_text(5), ["No changes"]);
    }

    #[test]
    fn each_changed_value_is_listed_or_counted(
        values in prop::collection::btree_map(("[ab]", "[a-e]{1,2}|replicas|password|x9Y8z7"), (0..3_u8, 0..3_u8), 1..90),
        is_manifest: bool,
        max_lines in 1_usize..8,
    ) {
        let document = |is_new: bool| {
            let mut document = if is_manifest { serde_json::json!({ "apiVersion": "v1", "kind": "Pod" }) } else { Value::Null };
            for ((parent, key), (old, new)) in &values {
 let (parent, key): (&String, &String) = (parent, key);
                document[parent][key] = Value::from(*if is_new { new } else { old });
            }
            document.to_string()
        };
        let summary = summary(JSON, Some(&document(false)), &document(true)).truncated(max_lines);
        let listed: usize = summary.lines.iter().map(|line| line.count).sum();
        prop_assert_eq!(listed + summary.more, values.values().filter(|(old, new)| old != new).count());
    }

    #[test]
    fn different_documents_never_have_an_empty_summary(old in value(), new in value()) {
        let [old, new] = [old, new].map(|value| serde_json::json!({ "a": value }).to_string());
        prop_assert_eq!(summary(JSON, Some(&old), &new).headline == "No changes", old == new);
    }

    #[test]
    fn a_losing_statement_anywhere_is_a_danger_or_a_doubt(
        parts in prop::collection::vec((prop::sample::select(SQL_PARTS.to_vec()), prop::sample::select(vec!["\n", ";\n", " "])), 0..4),
        losing in prop::sample::select(LOSING_SQL.to_vec()),
        end in prop::sample::select(vec!["\n", ";"]),
    ) {
        for at in 0..=parts.len() {
            let mut script: Vec<String> = parts.iter().map(|(part, end)| format!("{part}{end}")).collect();
            script.insert(at, format!("{losing}{end}"));
            for text in [script.concat(), format!("DO $x$ BEGIN {} END $x$;", script.concat())] {
                prop_assert!(can_destroy(&summary(SQL, None, &text)) && can_destroy(&summary(TEXT, None, &text)), "{text}");
            }
        }
    }

    #[test]
    fn a_removed_object_anywhere_is_a_danger_or_a_doubt(old in manifests(), new in manifests(), at: prop::sample::Index) {
        let mut old = old;
        old.insert(at.index(old.len() + 1), serde_json::json!({ "kind": "PersistentVolumeClaim", "metadata": { "name": "a" } }));
        let (old, new) = (write_documents(&old, 0), write_documents(&new, 0));
        prop_assert!(can_destroy(&summary(YAML, Some(&old), &new)));
        let signed = |sign: &'static str, text: &str| text.lines().flat_map(|line| [sign, line, "\n"]).collect::<String>();
        let header = format!("--- a/a.yaml\n+++ b/a.yaml\n@@ -1,{} +1,{} @@", old.lines().count(), new.lines().count());
        let diff = format!("{header}\n{}{}", signed("-", &old), signed("+", &new));
        prop_assert!(can_destroy(&summary(DIFF, None, &diff)));
    }

    #[test]
    fn a_destroyed_resource_anywhere_is_a_danger_or_a_doubt(at: prop::sample::Index, prefix in "(09:00:00.000 STDOUT tofu: )?") {
        let plan = fixture("tofu/routine-plan-output.txt");
        let mut lines: Vec<&str> = plan.lines().collect();
        let at = at.index(lines.len() + 1);
        lines.splice(at..at, ["  # a.b will be destroyed", "  - resource \"a\" \"b\" {", "      - id = \"c\" -> null", "    }"]);
        let text: String = lines.iter().flat_map(|line| [&prefix, *line, "\n"]).collect();
        prop_assert!(can_destroy(&summary(TEXT, None, &text)), "{text}");
    }

    #[test]
    fn no_input_makes_the_reader_panic(
        sample in prop::sample::select(SAMPLES.to_vec()),
        edits in prop::collection::vec((any::<prop::sample::Index>(), 0_usize..12, prop::sample::select(SPLINTERS.to_vec())), 1..12),
        noise in prop::collection::vec(prop::sample::select(SPLINTERS.to_vec()), 0..20),
    ) {
        let original = fixture(sample);
        let mut text = original.clone();
        for (index, length, splinter) in edits {
            let start = text.floor_char_boundary(index.index(text.len() + 1));
            text.replace_range(start..text.ceil_char_boundary(start + length), splinter);
        }
        for text in [text, noise.concat()] {
            for media_type in [TEXT, YAML, SQL, DIFF] {
                summary(media_type, Some(&original), &text);
                let mut end = 0;
                for secret in find_secrets(&text, Language::from_media_type(media_type)) {
                    prop_assert!(end <= secret.start && text.get(secret.clone()).is_some_and(|secret| !secret.contains('\n')));
                    end = secret.end;
                }
            }
        }
    }
}

#[test]
fn kept_reading_has_the_secrets_that_a_new_search_finds() {
    let broken = "kind: Secret\ndata:\n  token: {{ .Values.token }}x\n  other: aHVudGVyMg==\n  - [".to_owned();
    let texts = Vec::from_iter(SAMPLES.iter().map(|path| fixture(path)).chain([broken, "replicas: 2\n".to_owned()]));
    let mut with_secrets = 0;
    for media_type in [YAML, JSON, SQL, DIFF, TEXT, "text/x-sh"] {
        for (before, text) in texts.iter().zip(texts.iter().cycle().skip(1)).chain(texts.iter().zip(&texts)) {
            let reading = reader::Reading::since_base(&payload(media_type, Some(before), text));
            for side in [before, text] {
                let [own, as_patch] = [Language::from_media_type(media_type), Language::Patch].map(|language| {
                    let found = reader::find_secrets_as(side, media_type, language);
                    assert_eq!(reading.find_secrets(side, media_type, language), found, "{media_type}: {side}");
                    !found.is_empty()
                });
                assert_eq!(reading.has_secrets(side, media_type), own || as_patch, "{media_type}: {side}");
                with_secrets += usize::from(own);
            }
        }
    }
    assert!(with_secrets > 50, "{with_secrets}");
}
