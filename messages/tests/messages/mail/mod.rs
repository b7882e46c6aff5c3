//! Tests of notification emails.

mod account;

use chrono::TimeDelta;
use governance::Action;
use governance::delivery::execution::GiveUpReason;
use governance::evaluation::GroupedNeed;
use governance::event::{AttributedEvent, EventDetail, Notice, NotificationKind, PolicyRef};
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId, TemplateId};
use governance::request::StateName;
use governance::samples::{ANA, BO, noon};
use governance::support::visible::{find_deceptive, is_hidden};
use governance::timing::zone::Tz;
use governance::wire::Ref;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::{EventView, SessionRef};
use governance::wire::requests::RequestRef;
use messages::brief::{PayloadBrief, RequestBrief, RequestedSession, SessionBrief};
use messages::mail::{AlertEmail, EmailContext, MemberEmail, NotificationEmail, RenderedEmail, render_email};
use proptest::prelude::*;
use serde_json::Value;
use uuid::Uuid;

const BASE_URL: &str = "https://cs.example.com";

fn missing_approvals(missing: &[&str], policy: &str) -> GroupedNeed {
    GroupedNeed { missing: missing.join(", "), policies: vec![policy.to_owned()] }
}

fn request_brief(number: u64, state: StateName) -> RequestBrief {
    let id = RequestId(Uuid::from_u128(0xb0 + u128::from(number)));
    let pending = state == StateName::Pending;
    RequestBrief {
        id,
        number,
        action: Action::ReleaseDeploy,
        action_name: "Release Deploy".into(),
        verb: "Deploy".into(),
        risk: governance::Risk::High,
        target: "api / production".into(),
        requester: "El".into(),
        token: (number % 2 == 1).then(|| "ci".to_owned()),
        payload: None,
        reason: "Fix checkout:\nthe total is wrong".into(),
        state,
        bypassed: false,
        approved_by: if pending { Vec::new() } else { vec!["Ana".into(), "Bo".into()] },
        rejection_comment: String::new(),
        missing: if pending {
            vec![missing_approvals(&["1 approval from SRE", "1 approval"], "Deploys")]
        } else {
            Vec::new()
        },
        ends_at: pending.then(|| noon() + TimeDelta::minutes(200)),
        url: format!("{BASE_URL}/approvals/{id}"),
    }
}

fn waiting_notification(number: u64) -> NotificationEmail {
    NotificationEmail {
        kind: NotificationKind::Waiting,
        handled: false,
        state_phrase: None,
        superseded_by: None,
        sentence: "El requested your approval".into(),
        explanation: Some("You can approve this: Deploys needs 1 more from SRE".into()),
        text: None,
        request: request_brief(number, StateName::Pending),
    }
}

fn approved_notification(number: u64) -> NotificationEmail {
    NotificationEmail {
        kind: NotificationKind::Decided,
        state_phrase: Some("was approved"),
        sentence: "A request you reviewed is approved".into(),
        explanation: Some("You approved this earlier".into()),
        request: request_brief(number, StateName::Approved),
        ..waiting_notification(number)
    }
}

/// Returns the notification that tells the requester about the outcome of request 42.
fn outcome_notification(detail: &EventDetail, actor: &str, state: StateName) -> NotificationEmail {
    let deed = Some(AttributedEvent { actor, detail });
    let notice =
        Notice { kind: NotificationKind::Decided, own: true, pending: false, deed, handled: None, superseded_by: None };
    NotificationEmail {
        kind: notice.kind,
        handled: false,
        state_phrase: notice.outcome_phrase(),
        superseded_by: None,
        sentence: notice.sentence(),
        explanation: None,
        text: notice.plain_text(),
        request: request_brief(42, state),
    }
}

fn session_brief() -> SessionBrief {
    SessionBrief {
        holder: "Ana".into(),
        scope: "environment api / production, cluster eu-1".into(),
        started_at: noon(),
        until: noon() + TimeDelta::hours(1),
    }
}

fn break_glass_alert(reason: &str) -> MemberEmail {
    let detail = EventDetail::BreakGlassStarted {
        reason: reason.into(),
        actions: [Action::ReleaseDeploy].into(),
        scope: "api / production".into(),
        tokens: 0,
        until: noon() + TimeDelta::hours(1),
        number: 43,
    };
    let event = EventView {
        id: Uuid::from_u128(0xe1),
        sequence: 7,
        at: noon(),
        actor: Some(Ref::new(ANA.0, "Ana")),
        token: None,
        kind: Some(detail.kind()),
        subject: "break-glass session of Ana".into(),
        request: None,
        session: Some(SessionRef { id: BreakGlassSessionId(Uuid::from_u128(0xc1)), holder: Ref::new(ANA.0, "Ana") }),
        resource: None,
        sentence: detail.sentence(),
        text: detail.text().map(str::to_owned),
        prominent: true,
        detail: Value::Null,
        hash: String::new(),
    };
    MemberEmail::Alert(AlertEmail { event, session: Some(session_brief()), bypassed: None })
}

fn render_for_organization(content: &MemberEmail, organization: &str) -> RenderedEmail {
    let organization = OrganizationRef {
        id: OrganizationId(Uuid::from_u128(0xa1)),
        slug: "northwind".into(),
        name: organization.into(),
    };
    let post = EmailContext {
        organization: &organization,
        member: BO,
        zone: Tz::Europe__Berlin,
        public_url: BASE_URL,
        now: noon(),
    };
    render_email(content, &post)
}

fn render(content: &MemberEmail) -> RenderedEmail {
    render_for_organization(content, "Northwind")
}

fn snapshot_text(content: &MemberEmail) -> String {
    let letter = render(content);
    format!(
        "Subject: {}\nThread: {:?}\nUnsubscribe: {:?}\n\n{}",
        letter.subject, letter.thread, letter.unsubscribe, letter.text
    )
}

#[test]
fn pending_request_email() {
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Notification(waiting_notification(42))));
    insta::assert_snapshot!(
        "a_request_that_waits_html",
        render(&MemberEmail::Notification(waiting_notification(42))).html
    );
}

#[test]
fn pending_break_glass_request_shows_what_it_would_bypass() {
    let session = RequestedSession {
        actions: "release.deploy".into(),
        scope: "environment api / production".into(),
        length: "30 minutes".into(),
        tokens: vec!["ci".into()],
    };
    let mut news = waiting_notification(42);
    news.request.action = Action::BreakGlassInitiate;
    news.request.verb = "Start break-glass at".into();
    news.request.target = session.scope.clone();
    news.request.payload = Some(PayloadBrief::Session(session));
    let RenderedEmail { subject, text, .. } = render(&MemberEmail::Notification(news.clone()));
    let headline = "Start break-glass at environment api / production";
    assert_eq!(subject, format!("{headline} (#42)"));
    assert!(text.starts_with("*** BREAK-GLASS ***\n\n#42 needs your approval\n"), "{text}");
    let expected = "release.deploy at environment api / production for 30 minutes, also through the API token ci\n";
    assert!(text.contains("Target:       environment api / production\n"), "{text}");
    assert!(text.contains(&format!("Session:      {expected}")), "{text}");
    let digest = render(&MemberEmail::Digest(vec![news; 6])).text;
    assert!(
        digest.contains(&format!("\n#42 {headline}\n")) && digest.contains(&format!("\n  Session: {expected}")),
        "{digest}"
    );
}

#[test]
fn policy_change_email_lists_the_changes_and_flags_weaker_ones() {
    let change = "Save version 2 of Deploys. Weaker. Approvals: 1 (was: 2)";
    let mut news = waiting_notification(42);
    news.request.action = Action::EnvironmentPolicyUpdate;
    news.request.payload = Some(PayloadBrief::Changes(vec![change.to_owned(), "Archive Nights. Weaker".to_owned()]));
    let text = render(&MemberEmail::Notification(news.clone())).text;
    assert!(text.contains(&format!("Changes:      {change}\n              Archive Nights. Weaker\n")), "{text}");
    news.request.payload = Some(PayloadBrief::Changes(vec![change.to_owned(); 12]));
    assert!(render(&MemberEmail::Notification(news)).text.contains("\n              And 2 more.\n"));
}

#[test]
fn deployment_email_lists_the_payload_changes() {
    let mut news = waiting_notification(42);
    news.request.payload = Some(PayloadBrief::Difference(vec!["image 1.5.0 → 1.5.1".into(), "replicas 3 → 5".into()]));
    let text = render(&MemberEmail::Notification(news.clone())).text;
    assert!(text.contains("\nChanges:      image 1.5.0 → 1.5.1\n              replicas 3 → 5\n"), "{text}");
    let digest = render(&MemberEmail::Digest(vec![news; 6])).text;
    assert!(digest.contains("\n  Changes: image 1.5.0 → 1.5.1; replicas 3 → 5\n"), "{digest}");
}

#[test]
fn missing_approvals_are_listed_per_policy() {
    let mut news = waiting_notification(42);
    news.request.missing.insert(0, missing_approvals(&["1 approval"], "Off-Hours"));
    let text = render(&MemberEmail::Notification(news)).text;
    let expected = "Still needed: 1 approval (Off-Hours) · 1 approval from SRE, 1 approval (Deploys)\n";
    assert!(text.contains(expected), "{text}");
}

#[test]
fn reasons_and_results_are_verbatim_and_comments_lose_their_markdown() {
    let detail = "Fixed __init__ of A <a@example.com>:\n    > 10 % of C:\\temp\\_old".to_owned();
    let mut news = outcome_notification(
        &EventDetail::RequestFailed { detail, executor: None, given_up: None },
        "El",
        StateName::Failed,
    );
    news.request.reason = "Scale to 2*3*4 nodes".to_owned();
    let RenderedEmail { text, html, .. } = render(&MemberEmail::Notification(news));
    assert!(text.contains("\n> Fixed __init__ of A <a@example.com>:\n>     > 10 % of C:\\temp\\_old\n"), "{text}");
    assert!(text.contains("Scale to 2*3*4 nodes\n") && html.contains(">Scale to 2*3*4 nodes</td>"), "{text}");
    assert!(
        html.contains("white-space:pre-wrap") && html.contains(":\n    &gt; 10 % of C:\\temp\\_old</div>"),
        "{html}"
    );
    let comment = "**Not** on a _Friday_:\n\n```\nfor pod:\n    ready\n```".to_owned();
    let news = outcome_notification(&EventDetail::RequestCancelled { comment }, "Bo", StateName::Cancelled);
    let text = render(&MemberEmail::Notification(news)).text;
    assert!(text.contains("\n> Not on a Friday:\n> \n> for pod:\n>     ready\n"), "{text}");
}

#[test]
fn emails_about_one_request_share_a_subject_and_start_with_the_event() {
    let rejected = outcome_notification(&EventDetail::RequestRejected, "Bo", StateName::Rejected);
    let superseded = NotificationEmail { superseded_by: Some(60), ..waiting_notification(42) };
    for (news, happened) in [
        (waiting_notification(42), "#42 needs your approval"),
        (superseded, "#42 needs your approval, superseded by #60"),
        (approved_notification(42), "#42 was approved"),
        (rejected, "#42 was rejected"),
    ] {
        let sentence = news.sentence.clone();
        let RenderedEmail { subject, text, html, .. } = render(&MemberEmail::Notification(news));
        assert_eq!(subject, "Deploy api / production (#42)");
        assert!(text.starts_with(&format!("{happened}\n")), "{text}");
        let preheader = html.split("<body").nth(1).and_then(|body| body.split('>').nth(2)).unwrap();
        assert!(preheader.starts_with(&format!("{happened}. {sentence}")), "lists of mails show it first: {preheader}");
    }
}

#[test]
fn outcome_email_is_in_the_same_thread_as_the_request() {
    let (sentence, why) = ("Approved by Ana. No action needed", "Your approval was requested");
    let handled = NotificationEmail {
        handled: true,
        sentence: sentence.into(),
        explanation: Some(why.into()),
        ..waiting_notification(42)
    };
    // The request has since run and failed, but this recipient is only notified of the approval.
    let handled = NotificationEmail {
        state_phrase: Some("was approved"),
        request: request_brief(42, StateName::Failed),
        ..handled
    };
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Notification(handled.clone())));
    let thread = |news: NotificationEmail| render(&MemberEmail::Notification(news)).thread.unwrap();
    assert_eq!(thread(handled), thread(waiting_notification(42)));
    assert_eq!(thread(approved_notification(42)), thread(waiting_notification(42)));
    assert_ne!(thread(waiting_notification(43)), thread(waiting_notification(42)));
}

#[test]
fn comment_is_quoted() {
    let news = NotificationEmail {
        kind: NotificationKind::Commented,
        sentence: "Bo commented".into(),
        explanation: Some("You requested this".into()),
        text: Some("Why today?\nIt is Friday.".into()),
        ..waiting_notification(42)
    };
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Notification(news)));
}

#[test]
fn rejection_email_includes_the_comment() {
    let mut news = outcome_notification(&EventDetail::RequestRejected, "Bo", StateName::Rejected);
    news.request.rejection_comment = "Not on a <b>Friday</b>\u{202e}".into();
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Notification(news.clone())));
    let html = render(&MemberEmail::Notification(news.clone())).html;
    assert!(html.contains(">Not on a &lt;b&gt;Friday&lt;/b&gt;</div>"), "{html}");
    let digest = render(&MemberEmail::Digest(vec![news; 6]));
    assert!(digest.text.contains("\n  Said: Not on a <b>Friday</b>\n  Reason: Fix checkout:\n"), "{}", digest.text);
}

#[test]
fn execution_result_names_the_executor_and_quotes_its_report() {
    let executor = || Some("project api".to_owned());
    let failed =
        |given_up| EventDetail::RequestFailed { detail: "exit 1: no space".into(), executor: executor(), given_up };
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Notification(outcome_notification(
        &failed(None),
        "Countersign",
        StateName::Failed
    ))));
    let succeeded = EventDetail::RequestSucceeded { detail: "3 pods".into(), executor: executor() };
    let text =
        render(&MemberEmail::Notification(outcome_notification(&succeeded, "Countersign", StateName::Succeeded))).text;
    let expected = "Your request succeeded on the executor of project api.\n\n> 3 pods\n";
    assert!(text.contains(expected), "{text}");
    let silent = failed(Some(GiveUpReason::Unreported { minutes: 60 }));
    let text = render(&MemberEmail::Notification(outcome_notification(&silent, "Countersign", StateName::Failed))).text;
    let expected = "Your request failed: Countersign gave up waiting for the executor of project api after 1 hour: \
                it reported no result.\n\nReason:";
    assert!(text.contains(expected), "{text}");
}

#[test]
fn digest_lists_the_batched_notifications() {
    let all: Vec<_> = (1..=5).map(waiting_notification).chain((6..=7).map(approved_notification)).collect();
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Digest(all.clone())));
    insta::assert_snapshot!("a_digest_html", render(&MemberEmail::Digest(all)).html);
    let many = render(&MemberEmail::Digest((1..=100).map(waiting_notification).collect()));
    assert_eq!(many.subject, "100 requests need your approval");
    assert!(many.text.contains("And 60 more."));
}

#[test]
fn digest_subject_counts_superseded_requests() {
    let subject = |all| render(&MemberEmail::Digest(all)).subject;
    let superseded = |number| NotificationEmail { superseded_by: Some(60), ..waiting_notification(number) };
    let all: Vec<_> = (54..=59).map(superseded).chain([waiting_notification(60)]).collect();
    assert_eq!(subject(all.clone()), "7 requests need your approval (6 superseded)");
    let all = all.into_iter().chain([approved_notification(7)]).collect();
    assert_eq!(subject(all), "7 requests need your approval (6 superseded), and 1 other update");
}

#[test]
fn break_glass_alert_stands_out_from_regular_emails() {
    insta::assert_snapshot!(snapshot_text(&break_glass_alert("Checkout is down")));
    insta::assert_snapshot!("break_glass_html", render(&break_glass_alert("Checkout is down")).html);
}

#[test]
fn alerts_of_one_session_share_a_thread_and_have_distinct_subjects() {
    let MemberEmail::Alert(started) = break_glass_alert("Checkout is down") else { panic!("expected an alert") };
    let detail = EventDetail::BreakGlassReviewOverdue { due: noon() };
    let (kind, sentence) = (Some(detail.kind()), detail.sentence());
    let event = EventView { actor: None, kind, sentence, ..started.event.clone() };
    let overdue = render(&MemberEmail::Alert(AlertEmail { event, ..started.clone() }));
    let started = render(&MemberEmail::Alert(started));
    assert_eq!(started.subject, "Break-glass started: Ana");
    assert_eq!(overdue.subject, "Break-glass review overdue: Ana");
    assert_eq!(overdue.thread, started.thread);
    assert!(started.thread.is_some());
    let expected = "Countersign marked the review of this session as overdue.";
    assert!(overdue.text.contains(expected) && overdue.html.contains(expected), "{}", overdue.text);
}

#[test]
fn bypass_alert_includes_the_request_reason_and_the_session_reason() {
    let bypass = |policies: &[&str], freezes: &[&str]| {
        let MemberEmail::Alert(AlertEmail { event, session, .. }) = break_glass_alert("") else {
            panic!("expected an alert")
        };
        let named = |name: &&str| PolicyRef { id: TemplateId(Uuid::nil()), name: (*name).into(), version: 2 };
        let detail = EventDetail::BreakGlassBypassed {
            session: event.session.as_ref().unwrap().id,
            justification: "Checkout is down".into(),
            action: Action::ReleaseDeploy,
            target: "api / production".into(),
            policies: policies.iter().map(named).collect(),
            freezes: freezes.iter().map(|freeze| (*freeze).into()).collect(),
            seconds_left: 60,
        };
        let stored = serde_json::to_value(&detail).unwrap()["detail"].take();
        let brief = RequestBrief { bypassed: true, ..request_brief(63, StateName::Approved) };
        let event = EventView {
            kind: Some(detail.kind()),
            subject: "#63 release.deploy to api / production".into(),
            request: Some(RequestRef { id: brief.id, number: brief.number }),
            sentence: detail.sentence(),
            text: detail.text().map(str::to_owned),
            detail: stored,
            ..event
        };
        MemberEmail::Alert(AlertEmail { event, session, bypassed: Some(Box::new(brief)) })
    };
    let many = ["Production Deploy Gate", "A second policy of a long name", "A third policy of a name as long"];
    let text = render(&bypass(&many, &[])).text;
    for line in [
        "Ana skipped Production Deploy Gate (version 2), A second policy of a long name (version 2)",
        "\nRequest reason: Fix checkout:\n                the total is wrong\n",
        "\nSession reason: Checkout is down\n",
    ] {
        assert!(text.contains(line), "{text}");
    }
    assert!(!text.contains("\n> "), "neither is quoted without saying whose it is: {text}");
}

#[test]
fn email_sent_as_a_test_says_that_nothing_happened() {
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Test));
}

#[test]
fn user_text_cannot_inject_headers_or_html() {
    let mut news = waiting_notification(42);
    news.request.target = "api\r\nBcc: all@example.com".into();
    news.request.requester = "<b>El</b>\u{202e}".into();
    news.request.reason = "</td><script>alert(1)</script>\n<img src=x onerror=y> & \"q\" 'q'".into();
    news.sentence = "<b>El</b> requested your approval".into();
    insta::assert_snapshot!(snapshot_text(&MemberEmail::Notification(news.clone())));
    let html = render(&MemberEmail::Notification(news)).html;
    assert!(!html.contains("<script") && !html.contains("<img") && !html.contains("<b>"), "{html}");
    assert!(html.contains("&lt;script&gt;alert(1)&lt;/script&gt;"), "{html}");
}

#[test]
fn emails_load_no_external_resources_and_links_have_no_side_effects() {
    for content in [
        MemberEmail::Notification(waiting_notification(42)),
        MemberEmail::Digest(vec![waiting_notification(1); 6]),
        break_glass_alert("x"),
        MemberEmail::Test,
    ] {
        let RenderedEmail { html, text, .. } = render(&content);
        for loads in ["<img", "<link", "<script", "url(", "src=", "@import", "<form"] {
            assert!(!html.contains(loads), "{loads}");
        }
        for part in html.split("href=\"").skip(1) {
            let url = part.split('"').next().unwrap();
            let page = url.strip_prefix(BASE_URL).unwrap();
            assert!(!page.contains('?'), "a page to look at, and nothing that does something: {url}");
        }
        assert!(text.is_ascii() || text.contains('“'), "{text}");
    }
}

/// Generates text that mixes invisible characters with ordinary ones.
fn any_text_with_invisible_chars() -> impl Strategy<Value = String> {
    let hidden: Vec<char> = ('\0'..=char::MAX).filter(|c| is_hidden(*c)).collect();
    let one = prop_oneof![proptest::sample::select(hidden), Just('a'), Just('\n')];
    proptest::collection::vec(one, 0..40).prop_map(String::from_iter)
}

proptest! {
    #[test]
    fn emails_contain_no_invisible_characters(text in any_text_with_invisible_chars()) {
        let mut news = waiting_notification(42);
        let brief = &mut news.request;
        let missing = &mut brief.missing[0].missing;
        for one in [&mut brief.target, &mut brief.requester, &mut brief.reason, missing, &mut news.sentence] {
            one.push_str(&text);
        }
        news.text = Some(text.clone());
        let mut rejected = outcome_notification(&EventDetail::RequestRejected, &text, StateName::Rejected);
        (rejected.request.rejection_comment, rejected.request.approved_by) = (text.clone(), vec![text.clone()]);
        let all = [news.clone(), rejected.clone()].map(MemberEmail::Notification);
        for content in all.into_iter().chain([MemberEmail::Digest(vec![news, rejected]), break_glass_alert(&text)]) {
            let RenderedEmail { subject, text, html, .. } = render_for_organization(&content, &text);
            prop_assert!([&subject, &text, &html].iter().all(|part| find_deceptive(part).is_empty()), "{}", text);
        }
    }

    #[test]
    fn subject_is_always_one_short_line(text in "(.|\r|\n|\u{2028}){0,300}") {
        let mut news = waiting_notification(42);
        news.request.target = text.clone();
        let letter = render_for_organization(&MemberEmail::Notification(news), &text);
        prop_assert!(!letter.subject.chars().any(char::is_control), "{:?}", letter.subject);
        prop_assert!(letter.subject.chars().count() <= 180);
    }
}
