//! Tests of the cards for Microsoft Teams.

use super::slack::{event, organization, request_brief};
use governance::event::EventDetail;
use governance::payloads::danger::Assessment;
use governance::request::RequestInput;
use governance::request::{Basis, StateName};
use governance::timing::options::RequestOptions;
use governance::timing::zone::Tz;
use governance::{Request, samples};
use messages::brief::{PayloadBrief, RequestBrief, TimingBrief};
use messages::outgoing::EventMessage;
use serde_json::Value;

fn card(request: &RequestBrief, comment: &str) -> Value {
    let commented = EventDetail::RequestCommented { comment: comment.into(), changes_requested: false };
    let message = EventMessage::new(
        &event(&commented, None),
        Some(request),
        None,
        &organization(),
        Tz::UTC,
        "https://cs.example.com",
    )
    .for_teams();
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
    request.payload = PayloadBrief::with_commits(request.payload, vec![long.clone(); 8]);
    request.missing =
        vec![governance::evaluation::GroupedNeed { missing: long.clone(), policies: vec![long.clone()] }; 50];
    (request.target, request.requester, request.approved_by) = (long.clone(), long.clone(), vec![long.clone()]);
    assert!(card(&request, &long).to_string().len() < 27_000);
}

#[test]
fn wide_card_of_an_approved_request_says_what_it_is_and_when_it_runs() {
    let (facts, start) = (samples::facts_with([]), samples::noon() + chrono::TimeDelta::hours(2));
    let options =
        RequestOptions { not_before: Some(start), artifact: Some("api:2".into()), ..RequestOptions::default() };
    let opened = Request::open(
        RequestInput { options, assessment: Some(Assessment::NO_PAYLOAD), ..samples::request_input() },
        &facts,
        samples::noon(),
    );
    let timing = TimingBrief::new(&opened.unwrap().request, &facts, samples::noon());
    let (approved, brief) =
        (event(&EventDetail::RequestApproved { basis: Basis::NoPolicy }, None), request_brief("", StateName::Approved));
    let message =
        EventMessage::new(&approved, Some(&brief), None, &organization(), Tz::UTC, "").with_timing(timing).for_teams();
    let card = &message["attachments"][0]["content"];
    let text = texts(card).join("");
    for part in [
        "is approved, and waits",
        "Artifact: api:2",
        "Earliest start: 7 January 2026, 14:00 UTC",
        "Waits because: the planned start",
    ] {
        assert!(text.contains(part), "{part} in {text}");
    }
    assert_eq!(card["msteams"]["width"], "Full");
}
