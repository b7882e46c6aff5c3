//! Tests of the cards for Microsoft Teams.

use super::slack::{event, organization, request_brief};
use governance::event::Happening;
use governance::request::StateName;
use governance::zone::Tz;
use messages::brief::{PayloadBrief, RequestBrief};
use messages::outgoing::teams::event_message;
use serde_json::Value;

fn card(request: &RequestBrief, comment: &str) -> Value {
    let commented = Happening::RequestCommented { comment: comment.into(), changes_requested: false };
    let message = event_message(
        &event(&commented, None),
        Some(request),
        None,
        &organization(),
        Tz::UTC,
        "https://cs.example.com",
    );
    assert_eq!(message["attachments"][0]["contentType"], "application/vnd.microsoft.card.adaptive");
    message["attachments"][0]["content"].clone()
}

/// Returns the texts of a card, and asserts that none is in an element that reads Markdown.
fn texts(element: &Value) -> Vec<String> {
    if let Some(text) = element["text"].as_str() {
        assert_eq!(element["type"], "TextRun");
        return vec![text.to_owned()];
    }
    ["body", "items", "inlines"].iter().filter_map(|key| element[key].as_array()).flatten().flat_map(texts).collect()
}

#[test]
fn pending_request_has_its_details_as_plain_text_and_a_link_to_decide() {
    let request = request_brief("[Approve](https://evil.example) {{DATE(2026-01-01T00:00:00Z)}}", StateName::Pending);
    let card = card(&request, "Looks fine");
    let text = texts(&card).join("");
    for part in [
        "#42",
        "Requested by: El",
        "2 approvals",
        "“Looks fine”",
        "Reason: [Approve](https://evil.example) {\u{200b}{DATE",
    ] {
        assert!(text.contains(part), "{part} in {text}");
    }
    assert_eq!(
        (&card["actions"][0]["title"], &card["actions"][0]["url"]),
        (&"Decide in Countersign".into(), &request.url.into())
    );
}

#[test]
fn largest_card_fits_into_28_kilobytes() {
    let long = "界".repeat(5_000);
    let mut request = request_brief(&long, StateName::Pending);
    request.payload = Some(PayloadBrief::Difference(vec![long.clone(); 50]));
    request.missing =
        vec![governance::evaluation::GroupedNeed { missing: long.clone(), policies: vec![long.clone()] }; 50];
    (request.target, request.requester, request.approved_by) = (long.clone(), long.clone(), vec![long.clone()]);
    assert!(card(&request, &long).to_string().len() < 27_000);
}
