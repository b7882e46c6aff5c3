//! A release's version counts once, and "No other setting changed" is a promise.

use super::{YAML, payload, summary};
use governance::Request;
use governance::payloads::comparison::Comparison;
use governance::payloads::danger::{Assessment, Danger};
use governance::samples::{facts, noon, request_input};
use proptest::prelude::*;
use reader::read_changes;

const PROMISE: &str = "No other setting changed";

fn chart(version: &str) -> String {
    format!(
        "\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  labels:
    helm.sh/chart: shop-{version}
    app.kubernetes.io/version: '{version}'
spec:
  replicas: 2
  template:
    metadata:
      labels:
        helm.sh/chart: shop-{version}
      annotations:
        checksum/config: 8f3a
    spec:
      containers:
        - name: shop
          image: registry.example/shop:{version}
          args:
            - --mode=fast
          livenessProbe:
            httpGet:
              path: /
---
apiVersion: v1
kind: Secret
metadata:
  name: shop
  labels:
    helm.sh/chart: shop-{version}
stringData:
  token: made-up-1
"
    )
}

fn compare(earlier: &str, text: &str) -> Comparison {
    let request = Request::open(request_input(), &facts(), noon()).unwrap().request;
    let earlier = payload(YAML, None, earlier);
    let base = reader::Deployed { request: &request, basis: None, payload: earlier };
    reader::compare_with_base(payload(YAML, None, text), None, base, noon()).unwrap().0
}

fn headline(from: &str, to: &str) -> String {
    compare(&chart("1.0.0"), &chart("1.1.0").replace(from, to)).summary.headline
}

#[test]
fn a_version_counts_once_and_its_labels_stay_on_the_page() {
    let found = compare(&chart("1.0.0"), &chart("1.1.0"));
    assert_eq!(found.summary.headline, "1.0.0 → 1.1.0. No other setting changed.");
    assert_eq!((found.gist().as_str(), found.change_count), ("image shop:1.0.0 → shop:1.1.0", Some(1)));

    let payload = payload(YAML, Some(&chart("1.0.0")), &chart("1.1.0"));
    let page = read_changes(&payload).into_page_summary(&payload);
    assert_eq!((page.follower_count, page.is_complete), (4, true));
    assert!(page.followers.iter().any(|line| line.text == "Secret shop: helm.sh/chart shop-1.0.0 → shop-1.1.0"));
}

#[test]
fn the_headline_the_lines_and_the_gist_count_alike() {
    let found = compare(
        &chart("1.0.0"),
        &chart("1.1.0").replace("path: /", "path: /live").replace("replicas: 2", "replicas: 3"),
    );
    assert_eq!(found.summary.headline, "1.0.0 → 1.1.0, and 2 other changes");
    assert_eq!(found.gist(), "image shop:1.0.0 → shop:1.1.0, and 2 more changes");
    let lines =
        Vec::from_iter(found.summary.lines.iter().map(|line| line.text.strip_prefix("Deployment shop: ").unwrap()));
    assert_eq!(lines, ["image 1.0.0 → 1.1.0", "replicas 2 → 3", "httpGet.path changed"]);
}

#[test]
fn a_label_follows_only_if_the_new_version_gives_its_value() {
    // The same change in three places is one.
    assert_eq!(headline("chart: shop-1.1.0", "chart: shop-1.2.0"), "1.0.0 → 1.1.0, and 1 other change");
    assert_eq!(headline("chart: shop-1.1.0", "chart: store-1.1.0"), "1.0.0 → 1.1.0, and 1 other change");
    assert_eq!(headline("8f3a", "77b1"), "1.0.0 → 1.1.0, and 1 other change");
    let values = |tag: u32, size: u32| format!("image:\n  tag: {tag}\nannotations:\n  body-size: {size}m\n");
    assert_eq!(summary(YAML, Some(&values(1, 10)), &values(2, 20)).headline, "1 → 2, and 1 other change");
    // A selector decides where traffic goes.
    for selector in ["selector:\n  version:", "selector:\n  matchLabels:\n    version:", "selectorLabels:\n  version:"]
    {
        let values = |version: &str| format!("image: shop:{version}\n{selector} {version}\n");
        assert_eq!(
            summary(YAML, Some(&values("1.0.0")), &values("1.1.0")).headline,
            "1.0.0 → 1.1.0, and 1 other change"
        );
    }
}

#[test]
fn a_comment_is_no_value_but_withholds_the_promise() {
    assert_eq!(headline("kind: Secret", "kind: Secret # Rotated yearly"), "1.0.0 → 1.1.0. No other value changed.");
    let commented = chart("1.0.0").replace("kind: Secret", "kind: Secret # Rotated yearly");
    assert_eq!(compare(&chart("1.0.0"), &commented).summary.headline, "Only comments or formatting changed");
    assert_eq!(compare(&chart("1.0.0"), &chart("1.0.0")).summary.headline, "No changes");
}

#[test]
fn empty_lines_keep_the_promise_only_between_documents() {
    let padded = |version| chart(version).replace("---\n", "\n\n---\n");
    for (before, text) in [(padded("1.0.0"), chart("1.1.0")), (chart("1.0.0"), padded("1.1.0"))] {
        assert_eq!(summary(YAML, Some(&before), &text).headline, "1.0.0 → 1.1.0. No other setting changed.");
    }
    assert_eq!(headline("  replicas", "\n  replicas"), "1.0.0 → 1.1.0. No other value changed.");
    let before = "image: shop:1\nbanner: |+\n  Hello\n---\na: b\n";
    let text = "image: shop:2\nbanner: |+\n  Hello\n\n---\na: b\n";
    assert_eq!(summary(YAML, Some(before), text).headline, "1 → 2, and 1 other change");
}

#[test]
fn other_edits_on_the_line_of_the_version_withhold_the_promise() {
    assert_eq!(headline("example/shop:1.1.0", "example/shop:1.1.0 # New"), "1.0.0 → 1.1.0. No other value changed.");
    let before = "args: [--image=app:1.0.0, --min, '1', --max, '9']\n";
    let found = summary(YAML, Some(before), "args: [--image=app:1.1.0, --min, '9', --max, '1']\n");
    assert_eq!(found.headline, "1.0.0 → 1.1.0, and 1 other change");
}

#[derive(Clone, Debug)]
enum Edit {
    Remove,
    Repeat,
    Append(&'static str),
    Insert(&'static str),
    Replace(&'static str, &'static str),
}

fn edit() -> impl Strategy<Value = Edit> {
    let replacements = vec![
        ("1.1.0", "1.1.1"),
        ("shop", "store"),
        ("made-up-1", "made-up-2"),
        ("registry", "other"),
        (": ", ": !tag "),
    ];
    prop_oneof![
        Just(Edit::Remove),
        Just(Edit::Repeat),
        prop::sample::select(vec!["x", "0", " # Note", "-1.1.0", "@sha256:0123456789abcdef"]).prop_map(Edit::Append),
        prop::sample::select(vec!["extra: 1.1.0", "extra: {}", "extra: null", "image: shop:1.1.0"])
            .prop_map(Edit::Insert),
        prop::sample::select(replacements).prop_map(|(from, to)| Edit::Replace(from, to)),
    ]
}

proptest! {
    /// The oracle shares no code with the reader: with the promise, putting the old version back gives the old text.
    #[test]
    fn nothing_else_changed_is_never_said_falsely(edits in prop::collection::vec((any::<prop::sample::Index>(), edit()), 0..3)) {
        let mut lines = Vec::from_iter(chart("1.1.0").lines().map(str::to_owned));
        for (index, edit) in &edits {
            let at = index.index(lines.len());
            let line = lines[at].clone();
            let indentation = &line[..line.len() - line.trim_start().len()];
            match edit {
                Edit::Remove => lines.drain(at..=at).for_each(drop),
                Edit::Repeat => lines.insert(at, line.clone()),
                Edit::Append(text) => lines[at].push_str(text),
                Edit::Insert(text) => lines.insert(at, format!("{indentation}{text}")),
                Edit::Replace(from, to) => lines[at] = line.replace(from, to),
            }
        }
        let before = chart("1.0.0");
        let text = lines.join("\n") + "\n";
        let headline = summary(YAML, Some(&before), &text).headline;
        prop_assert!(!edits.is_empty() || headline.contains(PROMISE), "{headline}");
        if let Some((versions, _)) = headline.split_once(&format!(". {PROMISE}")) {
            let (old, new) = versions.split_once(" → ").unwrap();
            prop_assert_eq!(text.replace(new, old), before, "{}", headline);
        }
    }
}

#[test]
fn secret_that_argo_cd_hides_is_never_promised_to_be_the_same() {
    let hidden = |version| chart(version).replace("stringData", "data").replace("made-up-1", "++++++++");
    let before = hidden("1.0.0");
    for (version, headline) in [("1.0.0", "No visible changes"), ("1.1.0", "1.0.0 → 1.1.0. No other visible changes.")]
    {
        let shown = compare(&before, &hidden(version)).shown_summary();
        assert_eq!(shown.headline, headline);
        assert!(shown.notes[0].contains("hides the values of Secrets") && shown.dangers.is_empty(), "{shown:?}");

        let judged = read_changes(&payload(YAML, Some(&before), &hidden(version))).summary().assessment();
        assert_eq!(judged, Assessment::certain(Danger::Secret.into()));
    }
}

#[test]
fn a_checksum_annotation_is_an_ordinary_change() {
    let release = |version: &str, name: &str, hash: &str| {
        chart(version).replace("checksum/config: 8f3a", &format!("{name}: {}", hash.repeat(16)))
    };
    let change = |name: &str| compare(&release("1.0.0", name, "8f3a"), &release("1.1.0", name, "77b1")).summary;
    for name in ["checksum/secret", "checksum/db-password", "checksum/secrets"] {
        assert_eq!(change(name).headline, "1.0.0 → 1.1.0, and 1 other change", "{name}");
        assert!(change(name).dangers.is_empty(), "{name}");
    }
    assert!(change("example.com/secret").dangers.contains(Danger::Secret));
    let values = |hash: &str| format!("settings:\n  checksum/secret: {}\n", hash.repeat(16));
    assert!(summary(YAML, Some(&values("8f3a")), &values("77b1")).dangers.contains(Danger::Secret));
}

#[test]
fn a_new_tag_on_the_same_digest_says_that_the_image_stays() {
    let pinned = |version: &str, digit: &str| {
        chart(version).replace(&format!("shop:{version}"), &format!("shop:{version}@sha256:{}", digit.repeat(64)))
    };
    let headline = |digit| compare(&pinned("1.0.0", "a"), &pinned("1.1.0", digit)).summary.headline;
    assert_eq!(headline("a"), format!("1.0.0 → 1.1.0, but the digest is the same, so the old image stays. {PROMISE}."));
    assert_eq!(headline("b"), format!("1.0.0 → 1.1.0. {PROMISE}."));

    let with_worker = |version: &str, digit: &str| {
        let worker = format!("        - name: worker\n          image: worker:{version}@sha256:{}\n", digit.repeat(64));
        pinned(version, "a").replace("      containers:\n", &format!("      containers:\n{worker}"))
    };
    let mixed = compare(&with_worker("1.0.0", "b"), &with_worker("1.1.0", "c")).summary.headline;
    assert_eq!(mixed, format!("1.0.0 → 1.1.0, except for 1 image that keeps its digest. {PROMISE}."));
}

#[test]
fn a_registry_can_have_capitals_or_be_an_address() {
    for registry in ["Acme.azurecr.io", "Registry:5000", "[2001:db8::1]:5000"] {
        let from = |version: &str| {
            chart(version).replace(&format!("registry.example/shop:{version}"), &format!("'{registry}/shop:{version}'"))
        };
        assert_eq!(compare(&from("1.0.0"), &from("1.1.0")).summary.headline, format!("1.0.0 → 1.1.0. {PROMISE}."));
    }
}
