//! Tests of the heading that names a summary's first changes.

use super::{JSON, YAML, summary};

fn deployment(name: &str, version: &str, replicas: u32) -> String {
    format!(
        "---
apiVersion: apps/v1
kind: Deployment
metadata: {{ name: {name} }}
spec:
  replicas: {replicas}
  template: {{ spec: {{ containers: [{{ name: app, image: \"app:{version}\" }}] }} }}
"
    )
}

fn heading(before: Option<&str>, text: &str) -> (String, Option<String>) {
    let heading = summary(YAML, before, text).heading();
    (heading.text, heading.object)
}

#[test]
fn names_up_to_two_changes_and_counts_the_rest() {
    let api = |version, replicas| deployment("api", version, replicas);
    let object = Some("Deployment api".to_owned());
    let before = api("1.0.0", 6);
    assert_eq!(heading(Some(&before), &api("1.0.0", 8)), ("replicas 6 → 8".to_owned(), object.clone()));
    assert_eq!(heading(Some(&before), &api("1.1.0", 8)), ("1.0.0 → 1.1.0, replicas 6 → 8".to_owned(), object));
    assert_eq!(heading(Some(&before), &api("1.1.0", 6)), ("1.0.0 → 1.1.0. No other setting changed.".to_owned(), None));

    let all = |more| {
        String::from_iter([("a", 1_u32), ("b", 3), ("c", 5)].map(|(name, count)| deployment(name, "1", count + more)))
    };
    let expected = "Deployment a: replicas 1 → 2, Deployment b: replicas 3 → 4, and 1 more change";
    assert_eq!(heading(Some(&all(0)), &all(1)), (expected.to_owned(), None));
}

#[test]
fn without_the_current_version_it_names_all_objects_or_none() {
    let objects = |names: &[&str]| String::from_iter(names.iter().map(|name| deployment(name, "1", 1)));
    assert_eq!(heading(None, &objects(&["a"])).0, "Applies Deployment a");
    assert_eq!(heading(None, &objects(&["a", "b"])).0, "Applies Deployment a, Deployment b");
    assert_eq!(heading(None, &objects(&["a", "b", "c"])).0, "Adds or changes 3");
}

#[test]
fn a_danger_keeps_the_counts_and_its_line() {
    let found = summary(YAML, Some(&deployment("api", "1", 6)), &deployment("api", "1", 0));
    assert!(!found.dangers.is_empty());
    assert_eq!((found.heading().text, found.heading().lines), (found.headline, Vec::new()));
}

#[test]
fn names_no_value_that_the_summary_hides() {
    let found = summary(JSON, Some(r#"{"greeting":"open sesame"}"#), r#"{"greeting":"close sesame"}"#);
    assert!(!found.heading().text.contains("sesame"), "{found:?}");
}

#[test]
fn the_version_is_read_from_each_kind_of_headline() {
    let before = deployment("api", "1.0.0", 6);
    for replicas in [6, 8] {
        assert_eq!(
            summary(YAML, Some(&before), &deployment("api", "1.1.0", replicas)).version(),
            Some(("1.0.0", "1.1.0"))
        );
    }
    assert_eq!(summary(YAML, Some(&before), &deployment("api", "1.0.0", 8)).version(), None);
}
