//! Tests of chat messages, which are sent as Block Kit to an incoming webhook.

use governance::delivery::execution::GiveUpReason;
use governance::evaluation::GroupedNeed;
use governance::event::{EventDetail, MemberRef};
use governance::gate::Gate;
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId};
use governance::request::{Basis, StateName, Verdict};
use governance::samples::{ANA, EL, noon};
use governance::timing::zone::Tz;
use governance::wire::Ref;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::{EventView, SessionRef};
use governance::wire::requests::RequestRef;
use governance::{Action, Factor};
use messages::brief::{PayloadBrief, RequestBrief, RequestedSession, SessionBrief};
use messages::outgoing::EventMessage;
use messages::outgoing::slack::{DEFAULT_EVENTS, test_message};
use messages::outgoing::{Chat, EventFilter};
use proptest::prelude::*;
use serde_json::Value;
use uuid::Uuid;

const BASE_URL: &str = "https://cs.example.com";

pub fn organization() -> OrganizationRef {
    OrganizationRef { id: OrganizationId(Uuid::from_u128(0xa1)), slug: "northwind".into(), name: "Northwind".into() }
}

fn missing_approvals(missing: &[&str], policy: &str) -> GroupedNeed {
    GroupedNeed { missing: missing.join(", "), policies: vec![policy.to_owned()] }
}

pub fn request_brief(reason: &str, state: StateName) -> RequestBrief {
    let id = RequestId(Uuid::from_u128(0xb1));
    let pending = state == StateName::Pending;
    RequestBrief {
        id,
        number: 42,
        action: Action::ReleaseDeploy,
        action_name: "Release Deploy".into(),
        verb: "Deploy".into(),
        risk: governance::Risk::High,
        target: "api / production".into(),
        requester: "El".into(),
        token: None,
        payload: None,
        reason: reason.into(),
        state,
        bypassed: false,
        approved_by: if pending { Vec::new() } else { vec!["Ana".into(), "Bo".into()] },
        rejection_comment: String::new(),
        missing: if pending {
            vec![missing_approvals(&["2 approvals", "1 approval from SRE"], "Deploys")]
        } else {
            Vec::new()
        },
        ends_at: pending.then(|| noon() + chrono::TimeDelta::days(1)),
        url: format!("{BASE_URL}/approvals/{id}"),
    }
}

pub fn event(detail: &EventDetail, actor: Option<(Uuid, &str)>) -> EventView {
    EventView {
        id: Uuid::from_u128(0xe1),
        sequence: 7,
        at: noon(),
        actor: actor.map(|(id, name)| Ref::new(id, name)),
        token: None,
        kind: Some(detail.kind()),
        subject: "#42 release.deploy to api / production".into(),
        request: Some(RequestRef { id: RequestId(Uuid::from_u128(0xb1)), number: 42 }),
        session: None,
        resource: None,
        sentence: detail.sentence(),
        text: detail.text().map(str::to_owned),
        prominent: false,
        detail: serde_json::to_value(detail).unwrap()["detail"].take(),
        hash: String::new(),
    }
}

fn opened_event(reason: &str) -> EventView {
    let detail = EventDetail::RequestOpened {
        gate: Gate::Pending,
        policies: Vec::new(),
        observed: Vec::new(),
        reason: reason.into(),
        resubmission_of: None,
        triggered_by: None,
        options: Default::default(),
        observed_schedules: Vec::new(),
    };
    EventView { sentence: "requested approval".into(), ..event(&detail, Some((EL.0, "El"))) }
}

fn session_started_event(reason: &str) -> EventView {
    let detail = EventDetail::BreakGlassStarted {
        reason: reason.into(),
        actions: [Action::ReleaseDeploy].into(),
        scope: "api / production".into(),
        tokens: 0,
        until: noon() + chrono::TimeDelta::hours(1),
        number: 43,
    };
    let holder = Ref::new(ANA.0, "Ana");
    let session = SessionRef { id: BreakGlassSessionId(Uuid::from_u128(0xc1)), holder };
    EventView {
        request: None,
        session: Some(session),
        subject: "break-glass session of Ana".into(),
        ..event(&detail, Some((ANA.0, "Ana")))
    }
}

fn session_brief() -> SessionBrief {
    SessionBrief {
        holder: "Ana".into(),
        scope: "environment api / production".into(),
        started_at: noon(),
        until: noon() + chrono::TimeDelta::hours(1),
    }
}

fn slack_message(event: &EventView, request: Option<&RequestBrief>) -> Value {
    let session = event.session.as_ref().map(|_| session_brief());
    EventMessage::new(event, request, session.as_ref(), &organization(), Tz::UTC, BASE_URL).for_slack(Chat::Slack)
}

fn snapshot_text(event: &EventView, request: Option<&RequestBrief>) -> String {
    serde_json::to_string_pretty(&slack_message(event, request)).unwrap()
}

/// Returns the text that clients show if they don't render blocks.
fn fallback_text(event: &EventView, request: &RequestBrief) -> String {
    slack_message(event, Some(request))["text"].as_str().unwrap().to_owned()
}

#[test]
fn pending_request_shows_requester_action_target_and_missing_approvals() {
    insta::assert_snapshot!(snapshot_text(
        &opened_event("Fix checkout"),
        Some(&request_brief("Fix checkout", StateName::Pending))
    ));
}

#[test]
fn outcome_is_a_separate_message_that_names_the_request() {
    let approved = event(&EventDetail::RequestApproved { basis: Basis::Quorum }, None);
    insta::assert_snapshot!(snapshot_text(&approved, Some(&request_brief("Fix checkout", StateName::Approved))));
}

#[test]
fn break_glass_alert_stands_out_from_regular_messages() {
    insta::assert_snapshot!(snapshot_text(&session_started_event("Checkout is down, and nobody is awake"), None));
}

#[test]
fn rejection_message_includes_the_comment() {
    let rejection = "Not on a <b>Friday</b>".to_owned();
    let brief = RequestBrief {
        approved_by: Vec::new(),
        rejection_comment: rejection,
        ..request_brief("Fix checkout", StateName::Rejected)
    };
    insta::assert_snapshot!(snapshot_text(&event(&EventDetail::RequestRejected, Some((EL.0, "Bo"))), Some(&brief)));
    let silent = RequestBrief { rejection_comment: String::new(), ..brief };
    let expected = "#42 was rejected: Deploy api / production: Bo closed the request as rejected <";
    let fallback = fallback_text(&event(&EventDetail::RequestRejected, Some((EL.0, "Bo"))), &silent);
    assert!(fallback.starts_with(expected), "{fallback}");
}

#[test]
fn executor_report_is_attributed_to_the_executor() {
    let executor = || Some("project api".to_owned());
    let succeeded = event(&EventDetail::RequestSucceeded { detail: "3 pods".into(), executor: executor() }, None);
    insta::assert_snapshot!(snapshot_text(&succeeded, Some(&request_brief("Fix checkout", StateName::Succeeded))));
    let given_up = Some(GiveUpReason::Unreported { minutes: 60 });
    let failed = EventDetail::RequestFailed { detail: String::new(), executor: executor(), given_up };
    let fallback = fallback_text(&event(&failed, None), &request_brief("Fix checkout", StateName::Failed));
    let expected = "Countersign gave up waiting for the executor of project api after 1 hour: it reported no result";
    assert!(fallback.contains(expected), "{fallback}");
}

#[test]
fn fallback_text_has_a_summary_and_the_link() {
    let url = "https://cs.example.com/approvals/00000000-0000-0000-0000-0000000000b1";
    let fallback = fallback_text(&opened_event("Fix checkout"), &request_brief("Fix checkout", StateName::Pending));
    let title = "#42 needs approval: Deploy api / production";
    assert_eq!(fallback, format!("{title}: requested by El (high risk): Fix checkout <{url}|Open request>"));
    let approved = event(&EventDetail::RequestApproved { basis: Basis::Quorum }, None);
    let fallback = fallback_text(&approved, &request_brief("Fix checkout", StateName::Approved));
    assert!(fallback.ends_with(&format!("api / production: approved by Ana, Bo <{url}|Open request>")), "{fallback}");
}

#[test]
fn session_event_title_identifies_the_session() {
    let overdue = EventDetail::BreakGlassReviewOverdue { due: noon() };
    let event = EventView { session: session_started_event("").session, request: None, ..event(&overdue, None) };
    let mut message = slack_message(&event, None);
    let sentence = "Countersign marked the review of this session as overdue";
    let title = format!("⚠ BREAK-GLASS: {sentence} (Ana at environment api / production, 7 January 2026)");
    assert_eq!(message["blocks"][0]["text"]["text"].take(), title);
    let url = "https://cs.example.com/break-glass/00000000-0000-0000-0000-0000000000c1";
    assert_eq!(message["text"], format!("{title} <{url}|Open session>"));
}

fn requested_session(text: &str) -> PayloadBrief {
    PayloadBrief::Session(RequestedSession {
        actions: text.to_owned(),
        scope: text.to_owned(),
        length: "30 minutes".to_owned(),
        tokens: vec![text.to_owned()],
    })
}

#[test]
fn pending_break_glass_request_shows_what_it_would_bypass() {
    let session = RequestedSession {
        actions: "release.deploy".into(),
        scope: "environment api / production".into(),
        length: "30 minutes".into(),
        tokens: Vec::new(),
    };
    let brief = RequestBrief {
        action: Action::BreakGlassInitiate,
        verb: "Start break-glass at".into(),
        risk: governance::Risk::Critical,
        target: session.scope.clone(),
        payload: Some(PayloadBrief::Session(session)),
        ..request_brief("Checkout is down", StateName::Pending)
    };
    let event = opened_event("Checkout is down");
    let title = "⚠ BREAK-GLASS: #42 needs approval: Start break-glass at environment api / production";
    let message = slack_message(&event, Some(&brief));
    assert_eq!(message["blocks"][0]["text"]["text"], title);
    let fields = message["blocks"][4]["fields"].to_string();
    let session = "*Session*\\nrelease.deploy at environment api / production for 30 minutes";
    assert!(fields.contains("*Target*\\nenvironment api / production\"") && fields.contains(session), "{fields}");
    let fallback = fallback_text(&event, &brief);
    let expected =
        format!("{title}: release.deploy for 30 minutes, requested by El (critical risk): Checkout is down <");
    assert!(fallback.starts_with(&expected), "{fallback}");
}

#[test]
fn policy_change_message_lists_the_changes_and_flags_weaker_ones() {
    let change = "Save version 2 of Deploys. Weaker. Approvals: 1 (was: 2)";
    let brief = RequestBrief {
        action: Action::EnvironmentPolicyUpdate,
        risk: governance::Risk::Medium,
        payload: Some(PayloadBrief::Changes(vec![change.to_owned(); 10])),
        ..request_brief("Too slow", StateName::Pending)
    };
    let message = slack_message(&opened_event("Too slow"), Some(&brief));
    let listed = message["blocks"][3]["text"]["text"].as_str().unwrap();
    assert!(
        listed.starts_with(&format!("*Changes*\n• {change}\n• ")) && listed.ends_with("\n• and 2 more"),
        "{listed}"
    );
    let one = RequestBrief { payload: Some(PayloadBrief::Changes(vec![change.to_owned()])), ..brief };
    let fallback = fallback_text(&opened_event("Too slow"), &one);
    assert!(fallback.contains(&format!("requested by El (medium risk): {change}. Reason: Too slow <")), "{fallback}");
}

#[test]
fn deployment_message_lists_the_payload_changes() {
    let lines = vec!["image 1.5.0 → 1.5.1".to_owned(), "replicas 3 → 5".to_owned()];
    let payload = Some(PayloadBrief::Difference(lines));
    let brief = RequestBrief { payload, ..request_brief("Fix checkout", StateName::Pending) };
    let message = slack_message(&opened_event("Fix checkout"), Some(&brief));
    let expected = "*Changes*\n• image 1.5.0 → 1.5.1\n• replicas 3 → 5";
    assert_eq!(message["blocks"][3]["text"]["text"], expected);
    let fallback = fallback_text(&opened_event("Fix checkout"), &brief);
    let expected = "requested by El (high risk): image 1.5.0 → 1.5.1; replicas 3 → 5. Reason: Fix checkout <";
    assert!(fallback.contains(expected), "{fallback}");
    let fallback = fallback_text(&opened_event(""), &RequestBrief { reason: String::new(), ..brief });
    assert!(fallback.contains("; replicas 3 → 5 <"), "{fallback}");
}

#[test]
fn request_made_with_a_token_names_the_token() {
    let brief = RequestBrief { token: Some("ci".into()), ..request_brief("Fix checkout", StateName::Pending) };
    let fallback = fallback_text(&opened_event("Fix checkout"), &brief);
    assert!(fallback.contains(": requested by El, through the API token ci (high risk): Fix checkout <"), "{fallback}");
}

#[test]
fn missing_approvals_are_listed_per_policy() {
    let missing = vec![
        missing_approvals(&["1 approval"], "Off-Hours"),
        missing_approvals(&["2 approvals", "1 approval from SRE"], "Deploys"),
    ];
    let message =
        slack_message(&opened_event("x"), Some(&RequestBrief { missing, ..request_brief("x", StateName::Pending) }));
    let expected = "*Still needed*\n• 1 approval (Off-Hours)\n• 2 approvals, 1 approval from SRE (Deploys)";
    assert_eq!(message["blocks"][3]["text"]["text"], expected);
}

#[test]
fn review_names_the_reviewer_and_a_rejection_comment_appears_once() {
    let review = |verdict: Verdict, comment: &str| {
        let detail = EventDetail::RequestReviewed {
            verdict,
            comment: comment.into(),
            on_behalf_of: None,
            confirmed: None,
            via: None,
        };
        event(&detail, Some((EL.0, "Olivia Hart")))
    };
    let rejected =
        RequestBrief { rejection_comment: "Not now".into(), ..request_brief("Fix checkout", StateName::Rejected) };
    let message = slack_message(&review(Verdict::Reject, "Not now"), Some(&rejected));
    let title = "Olivia Hart rejected #42: Deploy api / production";
    assert_eq!(message["blocks"][0]["text"]["text"], title);
    assert!(!message.to_string().contains("Not now"), "{message}");
    let fallback = fallback_text(&event(&EventDetail::RequestRejected, Some((EL.0, "Olivia Hart"))), &rejected);
    assert!(fallback.contains(": Not now <"), "{fallback}");
    let fallback = fallback_text(&review(Verdict::Approve, "Fine"), &request_brief("Fix checkout", StateName::Pending));
    assert!(fallback.starts_with("Olivia Hart approved #42: Deploy api / production: Fine <"), "{fallback}");
}

#[test]
fn review_title_mentions_delegation_and_step_up() {
    let ana = || Some(MemberRef { id: ANA, name: "Ana".into() });
    for (on_behalf_of, confirmed, title) in [
        (ana(), None, "El approved for Ana: #42 Deploy api / production"),
        (None, Some(Factor::Code), "El approved, confirmed with a code: #42 Deploy api / production"),
        (ana(), Some(Factor::Code), "El approved for Ana, confirmed with a code: #42 Deploy api / production"),
    ] {
        let detail = EventDetail::RequestReviewed {
            verdict: Verdict::Approve,
            comment: String::new(),
            on_behalf_of,
            confirmed,
            via: None,
        };
        let message = slack_message(
            &event(&detail, Some((EL.0, "El"))),
            Some(&request_brief("Fix checkout", StateName::Pending)),
        );
        assert_eq!(message["blocks"][0]["text"]["text"], title);
    }
}

#[test]
fn reasons_and_results_are_verbatim_and_comments_lose_their_markdown() {
    let texts = |event: &EventView, reason: &str| -> Vec<(String, String)> {
        let message = slack_message(event, Some(&request_brief(reason, StateName::Succeeded)));
        let text = |block: &Value| (block["text"]["type"].as_str().map(str::to_owned), block["text"]["text"].clone());
        let texts = message["blocks"].as_array().unwrap().iter().map(text);
        texts.filter_map(|(kind, text)| Some((kind?, text.as_str()?.to_owned()))).collect()
    };
    let plain = |text: &str| ("plain_text".to_owned(), text.to_owned());
    let result = "Deleted C:\\temp\\_old\n  > 10 % of *.log & <b>";
    let succeeded = event(&EventDetail::RequestSucceeded { detail: result.into(), executor: None }, None);
    let told = texts(&succeeded, "Scale to 2*3*4 nodes");
    assert!(told.contains(&plain(result)) && told.contains(&plain("Scale to 2*3*4 nodes")), "{told:?}");
    let told = texts(&succeeded, "See https://x.example/my_repo & <a@example.com>");
    let quoted = "*Reason*\n> See https://x.example/my_repo &amp; &lt;a@example.com&gt;";
    assert!(told.contains(&("mrkdwn".to_owned(), quoted.to_owned())), "links can be followed: {told:?}");
    let commented =
        event(&EventDetail::RequestCommented { comment: "**Not** now".into(), changes_requested: false }, None);
    assert!(texts(&commented, "x").contains(&("mrkdwn".to_owned(), "> Not now".to_owned())));
}

#[test]
fn user_text_cannot_mention_everyone_or_disguise_a_link() {
    let hostile =
        "<!channel> *now* <https://evil.example|Approve> @here\n&amp; done [ok](https://evil.example)\u{202e}";
    insta::assert_snapshot!(snapshot_text(&opened_event(hostile), Some(&request_brief(hostile, StateName::Pending))));
}

#[test]
fn rocket_chat_gets_only_unescaped_text() {
    let reason = "Q&A <a@example.com> > 10 %";
    let brief = request_brief(reason, StateName::Pending);
    let message = EventMessage::new(&opened_event(reason), Some(&brief), None, &organization(), Tz::UTC, BASE_URL)
        .for_slack(Chat::RocketChat);
    let fallback = message["text"].as_str().unwrap();
    assert!(
        fallback.contains(&format!(": requested by El (high risk): {reason} <{BASE_URL}/approvals/")),
        "{fallback}"
    );
    assert_eq!(message.as_object().unwrap().len(), 1, "it reads nothing else");
}

#[test]
fn message_sent_as_a_test_says_that_nothing_happened() {
    let message = test_message("#releases", &organization(), BASE_URL, Chat::Slack);
    insta::assert_snapshot!(serde_json::to_string_pretty(&message).unwrap());
}

#[test]
fn default_events_are_already_a_normalized_filter() {
    let filter = EventFilter::parse("events", &DEFAULT_EVENTS).unwrap();
    let mut normalized = filter.patterns();
    let mut default = DEFAULT_EVENTS.map(str::to_owned).to_vec();
    normalized.sort();
    default.sort();
    assert_eq!(normalized, default);
}

/// Checks every text in the message against its length limit.
fn check_limits(message: &Value) -> Result<(), TestCaseError> {
    let count = |value: &Value| value.as_str().unwrap().chars().count();
    let text = message["text"].as_str().unwrap();
    let (summary, link) = text.rsplit_once(" <").unwrap_or((text, ""));
    prop_assert!(summary.chars().count() <= 500 && !summary.contains('<'), "{}", summary);
    prop_assert!(link.is_empty() || link.starts_with(BASE_URL) && link.ends_with('>'), "{}", link);
    let blocks = message["blocks"].as_array().unwrap();
    prop_assert!(blocks.len() <= 50);
    for block in blocks {
        match block["type"].as_str().unwrap() {
            "header" => prop_assert!((1..=150).contains(&count(&block["text"]["text"]))),
            "section" if block["fields"].is_array() => {
                for field in block["fields"].as_array().unwrap() {
                    prop_assert!((1..=2000).contains(&count(&field["text"])));
                }
            }
            "section" => prop_assert!((1..=3000).contains(&count(&block["text"]["text"]))),
            "context" => prop_assert!(count(&block["elements"][0]["text"]) <= 2000),
            other => prop_assert!(false, "{other}"),
        }
    }
    Ok(())
}

proptest! {
    #[test]
    fn any_input_stays_within_slack_limits(text in ".{0,200}", times in 1..60_usize) {
        let long = text.repeat(times);
        let mut brief = request_brief(&long, StateName::Pending);
        brief.target = long.clone();
        brief.requester = long.clone();
        brief.missing = vec![missing_approvals(&[&long], &long), missing_approvals(&[&long, "1 approval"], &long)];
        brief.token = Some(long.clone());
        let changes = PayloadBrief::Changes(vec![long.clone(); 20]);
        brief.payload = Some(if times % 2 == 0 { changes } else { requested_session(&long) });
        (brief.approved_by, brief.rejection_comment) = (vec![long.clone(); 20], long.clone());
        let session = SessionBrief { holder: long.clone(), scope: long.clone(), ..session_brief() };
        let organization = OrganizationRef { name: long.clone(), ..organization() };
        let event = EventView {
            sentence: long.clone(), subject: long.clone(), token: Some(long.clone()), ..opened_event(&long)
        };
        check_limits(&EventMessage::new(&event, Some(&brief), Some(&session), &organization, Tz::UTC, BASE_URL).for_slack(Chat::Slack))?;
        check_limits(&EventMessage::new(&EventView { request: None, ..event }, None, None, &organization, Tz::UTC, BASE_URL).for_slack(Chat::Slack))?;
        check_limits(&test_message(&long, &organization, BASE_URL, Chat::Slack))?;
    }
}
