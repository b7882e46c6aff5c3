//! The payload viewer: folding, diffs, long payloads and secrets. Also the text of reasons and comments.

use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::acme::{Installation, acme, deployment, merged, one_approval};
use super::steps::{OpenedRequest, open_request};
use crate::driver::Page;

/// Requests a deployment with these fields, and opens its page as the owner.
async fn show_deployment(acme: &Installation, fields: Value) -> (OpenedRequest, Page) {
    let request = open_request(&acme.rest, merged(deployment(), fields)).await;
    let owner = acme.owner().await;
    owner.open(&request.page).await;
    (request, owner)
}

#[tokio::test]
async fn payload_folds_by_its_structure_and_a_link_to_a_line_expands_its_ancestors() {
    let acme = acme().await;
    acme.create_api_project().await;
    let object = json!({ "spec": { "replicas": 4, "containers": [{ "image": "api:1.4.2" }] }, "kind": "Deployment" });
    let (request, owner) = show_deployment(&acme, json!({ "payload": { "json": object } })).await;
    owner.expand("What will change");
    let viewer = owner.card("What will change");
    viewer.assert_shows(r#""image": "api:1.4.2""#);
    owner.save_for_axe();

    owner.open(&format!("{}?fold=all", request.page)).await;
    viewer.find(".line").shown().containing(r#""image""#).assert_absent();
    owner.open(&format!("{}?fold=all&line=6", request.page)).await;
    viewer.find(".line-sought").assert_shows(r#""image""#);
}

#[tokio::test]
async fn diff_is_unified_or_side_by_side_marks_changed_words_and_folds_unchanged_lines() {
    let acme = acme().await;
    acme.create_api_project().await;
    let before: String = (1..=200).map(|line| format!("key-{line}: value {line}\n")).collect();
    let after = before.replace("value 150", "another value 150").replace("value 40", "value forty\u{202e}");
    let payload = json!({ "mediaType": "application/yaml", "text": after, "before": before });
    let (_, owner) = show_deployment(&acme, json!({ "payload": payload })).await;
    let viewer = owner.card("What will change");
    assert_eq!(viewer.find("mark").texts(), ["40", "forty", "⟨U+202E⟩", "another"]);
    viewer.assert_contains("1 character would be invisible");
    assert!(!owner.html().contains('\u{202e}'));
    owner.save_for_axe();
    // The 36 lines before the first change are folded in place. The long run between the changes is omitted.
    viewer.find("#A10").shown().assert_absent();
    viewer.find("details").containing("unchanged").nth(0).expand("unchanged");
    viewer.find("#A10").assert_shown();

    viewer.follow("Side by side").await;
    assert_eq!(owner.url().query(), Some("diff=split"));
    viewer.find("table.diff-sides").shown().nth(0).assert_shown();
    owner.save_for_axe();
    viewer.fill("Line: A12 after, B12 before", "B100");
    viewer.press("Go to line").await;
    assert_eq!(viewer.find("#B100").shown().attribute("href"), "#B100");
    viewer.find("td.line-sought").nth(0).assert_contains("100");
    viewer.follow("Whole payload").await;
    assert_eq!(viewer.find(".line").count(), 200);
}

#[tokio::test]
async fn long_payload_is_paginated_and_downloads_in_full() {
    let acme = acme().await;
    acme.create_api_project().await;
    let text = (1..=2001).map(|row| format!("Row {row}")).collect::<Vec<_>>().join("\n");
    let payload = json!({ "mediaType": "text/plain", "text": text });
    let (request, owner) = show_deployment(&acme, json!({ "payload": payload })).await;
    let viewer = owner.card("What will change");
    viewer.assert_contains("Lines 1 to 400 of 2,001");
    assert_eq!(viewer.find(".line").count(), 400);
    viewer.follow("Next part").await;
    viewer.assert_contains("Lines 401 to 800 of 2,001");
    viewer.fill("Line", "2001");
    viewer.press("Go to line").await;
    viewer.find(".line-sought").assert_contains("Row 2001");

    let file = viewer.download("Download payload").await;
    assert!(file.header("content-disposition").to_str().unwrap().starts_with("attachment"));
    assert_eq!(file.text(), text);
    let hash: String = Sha256::digest(file.as_bytes()).iter().map(|byte| format!("{byte:02x}")).collect();
    let digest = format!("sha256:{hash}");
    assert_eq!(acme.rest.get(&format!("/requests/{}", request.id)).await["payload"]["digest"], digest);
}

#[tokio::test]
async fn resubmitted_request_shows_what_changed_and_the_original_links_to_it() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let image = |tag: u32| json!({ "mediaType": "application/yaml", "text": format!("image: api:{tag}\n") });
    let first = open_request(&acme.rest, merged(deployment(), json!({ "payload": image(1) }))).await;
    let fields = json!({ "payload": image(2), "reason": "Fix **checkout**, again", "resubmissionOf": first.id });
    let (second, owner) = show_deployment(&acme, fields).await;
    let changes = owner.card(&format!("Changed since #{}", first.number));
    changes.assert_contains("Fix checkout");
    assert_eq!(changes.find("mark").texts(), ["1", "2"]);
    owner.main().assert_contains("Fix **checkout**, again");
    owner.save_for_axe();

    owner.open(&first.page).await;
    let link = owner.main().link(&format!("#{}", second.number));
    assert_eq!(link.text(), format!("#{}", second.number));
    link.click().await;
    assert_eq!(owner.path(), second.page);
}

#[tokio::test]
async fn secrets_are_masked_until_revealed_but_not_in_the_download() {
    let acme = acme().await;
    acme.create_api_project().await;
    let manifest = |password: &str| format!("kind: Secret\nstringData:\n  password: {password}\n");
    let payload =
        json!({ "mediaType": "application/yaml", "text": manifest("hunter2"), "before": manifest("hunter1") });
    let (_, owner) = show_deployment(&acme, json!({ "payload": payload })).await;
    let viewer = owner.card("What will change");
    viewer.assert_contains("Values that look like secrets are hidden.");
    assert!(!owner.html().contains("hunter"));
    owner.save_for_axe();
    assert_eq!(viewer.download("Download payload").await.text(), manifest("hunter2"));

    viewer.follow("Show secrets").await;
    viewer.assert_contains("hunter2");
    viewer.link("Hide secrets").assert_shown();
}

#[tokio::test]
async fn long_reason_is_folded_and_opens_without_a_script() {
    let acme = acme().await;
    acme.create_api_project().await;
    let notes: String = (0..400).map(|line| format!("\n- note {line}")).collect();
    let (_, owner) = show_deployment(&acme, json!({ "reason": format!("Bump 2*3*4{notes}") })).await;
    let reason = owner.main().find(".request-why");
    reason.assert_shows("Bump 2*3*4");
    let end = reason.find(".plain-text").containing("- note 399");
    end.shown().assert_absent();
    owner.save_for_axe();
    reason.expand("Show all");
    end.assert_shown();
}

#[tokio::test]
async fn comments_support_a_safe_subset_of_markdown() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let (_, owner) = show_deployment(&acme, json!({ "payload": { "mediaType": "text/plain", "text": "x" } })).await;
    let comment = "See **this**: https://ci.example/1 and [that](javascript:alert(1)) <b data-sneaked>x</b>";
    owner.fill("Add a comment", comment);
    owner.press("Add comment").await;
    let activity = owner.card("Activity");
    assert_eq!(activity.find(".markdown strong").text(), "this");
    assert_eq!(activity.find(".markdown a").attribute("href"), "https://ci.example/1");
    owner.find("[data-sneaked]").assert_absent();
    activity.assert_contains("<b data-sneaked>x</b>");
}
