//! Rendering tests for the break-glass components.

use crate::html::html;
use app::components::break_glass::{
    BypassNotice, EndSessionForm, FollowUps, OtherSessionsLine, RequestedSession, SessionBadge, SessionBar,
    StartRefusalNotice, was_ended_by_holder,
};
use app::components::requests::policies::PolicyList;
use app::moment::Moment;
use app::pages::break_glass::SessionsTable;
use chrono::TimeDelta;
use governance::break_glass::OwedReview;
use governance::event::PolicyRef;
use governance::ids::{BreakGlassSessionId, FollowUpId, RequestId, TemplateId};
use governance::policy::Scope;
use governance::samples::{BO, EL, facts, noon, request_input};
use governance::wire::Ref;
use governance::wire::break_glass::{
    BypassStep, BypassView, BypassedView, Debt, FollowUpView, PlaceView, ReviewView, SessionPayload, SessionState,
    SessionView, SkippedView,
};
use governance::wire::requests::{RequestView, Viewer};
use governance::{Action, Payload, Refusal, Request};
use leptos::prelude::*;
use service::break_glass::{OtherActiveSession, OwnActiveSession};
use uuid::Uuid;

const SESSION_ID: BreakGlassSessionId = BreakGlassSessionId(Uuid::from_u128(7));

fn moment() -> Moment {
    Moment { now: noon(), zone: governance::timing::zone::Tz::UTC }
}

pub fn session(state: SessionState, debt: Debt) -> SessionView {
    let ended = state != SessionState::Active;
    SessionView {
        id: SESSION_ID,
        holder: Ref::new(BO.0, "Bo \u{202e}"),
        state,
        reason: "Checkout is **down**".into(),
        actions: vec![Action::ReleaseDeploy],
        scope: Vec::new(),
        scope_description: "api / production".into(),
        tokens: Vec::new(),
        request: RequestId(Uuid::from_u128(42)),
        started_at: noon() - TimeDelta::minutes(10),
        ends_at: noon() + TimeDelta::minutes(20),
        ended_at: ended.then(noon),
        revoked_by: None,
        revoked_because: String::new(),
        seconds: 1800,
        bypassed: 2,
        bypasses: None,
        skipped: SkippedView::default(),
        debt,
        review_due: ended.then(|| noon() + TimeDelta::days(7)),
        review: None,
        can_revoke: !ended,
        can_review: ended,
        url: String::new(),
        recorded_later: None,
    }
}

#[test]
fn session_bar_shows_time_left_and_an_end_link_without_javascript() {
    let mine = OwnActiveSession {
        id: SESSION_ID,
        ends_at: noon() + TimeDelta::seconds(754),
        now: noon(),
        reason: String::new(),
    };
    let bar = html(|| view! { <SessionBar session=mine moment=moment() /> });
    assert!(bar.contains("12:34") && bar.contains("until 12:12"), "{bar}");
    assert!(bar.contains(&format!(r#"href="/break-glass/{SESSION_ID}?end=ask""#)) && bar.contains("End now…"), "{bar}");
    assert!(bar.contains(&format!(r#"href="/break-glass/{SESSION_ID}""#)), "{bar}");
}

#[test]
fn sessions_line_shows_the_holder_and_end_time_of_each_active_session() {
    let other = |name: &str, minutes| OtherActiveSession {
        id: SESSION_ID,
        holder: name.into(),
        ends_at: noon() + TimeDelta::minutes(minutes),
    };
    let line = html(
        || view! { <OtherSessionsLine sessions=vec![other("Bo \u{202e}", 5), other("Ana", 30)] moment=moment() /> },
    );
    assert!(line.contains("Bo ⟨U+202E⟩</bdi></a> until 12:05, "), "{line}");
    assert!(line.contains("Ana</bdi></a> until 12:30</span>"), "{line}");
    assert!(line.contains(&format!("/break-glass/{SESSION_ID}")), "{line}");
}

#[test]
fn bypass_notice_lists_what_was_skipped_and_shows_the_session_state() {
    let notice = |until, bypassed: Vec<BypassedView>| {
        let bypass = BypassView { session: SESSION_ID, until, bypassed };
        let session = service::requests::BypassSession::new("Bo".into(), "Checkout is down".into());
        html(|| view! { <BypassNotice bypass session moment=moment() /> })
    };
    let step = |step, policies: &[(&str, u32)], freezes: &[&str]| BypassedView {
        step,
        at: noon(),
        policies: policies
            .iter()
            .map(|(name, version)| PolicyRef { id: TemplateId(Uuid::nil()), name: (*name).into(), version: *version })
            .collect(),
        freezes: freezes.iter().map(|freeze| (*freeze).to_owned()).collect(),
    };
    let opening = step(BypassStep::Opening, &[("Gate", 3)], &["production is frozen: Quarter <end>"]);
    let claim = step(BypassStep::Claim, &[("Second \u{202e}", 1)], &["production is frozen: **Incident**"]);
    let active = notice(Some(noon() + TimeDelta::minutes(20)), vec![opening, claim]);
    assert!(active.contains("tone-hazard") && active.contains("The session ends"), "{active}");
    let items: Vec<&str> = active.split("<li>").skip(1).map(|item| item.split("</li>").next().unwrap()).collect();
    let items: Vec<String> = items.into_iter().map(|item| item.replace("<!>", "")).collect();
    assert_eq!(
        items,
        [
            "Gate (version 3)",
            "Freeze of production: Quarter &lt;end&gt;",
            "Second ⟨U+202E⟩ (version 1), at the claim",
            "Freeze of production: **Incident**, at the claim",
        ]
    );
    let ended = notice(None, vec![step(BypassStep::Opening, &[], &["production is frozen"])]);
    assert!(ended.contains("Freeze of production") && ended.contains("no one has reviewed it yet"), "{ended}");
    let none = html(|| view! { <PolicyList policies=Vec::new() observed=Vec::new() pending=false bypassed=true /> });
    assert!(none.contains("needs no approval"), "{none}");
}

#[test]
fn follow_up_has_a_finish_form_only_if_the_viewer_can_finish_it() {
    let make_follow_up = |can_finish, overdue| FollowUpView {
        id: FollowUpId(Uuid::from_u128(9)),
        what: "A <second> pager".into(),
        owner: Ref::new(BO.0, "Bo"),
        due: noon().date_naive(),
        done_at: None,
        done_by: None,
        overdue,
        can_finish,
    };
    let list = |item| html(|| view! { <FollowUps follow_ups=vec![item] moment=moment() /> });
    let finishable = list(make_follow_up(true, true));
    assert!(finishable.contains("A &lt;second") && finishable.contains("Overdue"), "{finishable}");
    assert!(finishable.contains(r#"action="/forms/break-glass/finish-follow-up""#), "{finishable}");
    assert!(!list(make_follow_up(false, false)).contains("<form"));
}

#[test]
fn follow_ups_are_rendered_as_markdown() {
    let item = FollowUpView { what: "Write a **runbook**".into(), ..follow_up(None, false) };
    let list = html(|| view! { <FollowUps follow_ups=vec![item] moment=moment() /> });
    assert!(list.contains("<strong>runbook") && !list.contains("**"), "{list}");
}

fn follow_up(done_hours_ago: Option<i64>, overdue: bool) -> FollowUpView {
    FollowUpView {
        id: FollowUpId(Uuid::from_u128(9)),
        what: "A pager".into(),
        owner: Ref::new(BO.0, "Bo"),
        due: noon().date_naive(),
        done_at: done_hours_ago.map(|hours| noon() - TimeDelta::hours(hours)),
        done_by: done_hours_ago.map(|_| Ref::new(BO.0, "Bo")),
        overdue,
        can_finish: false,
    }
}

#[test]
fn reviewed_session_row_shows_the_verdict_and_open_follow_ups() {
    let row = |justified, follow_ups: Vec<FollowUpView>| {
        let review =
            ReviewView { by: Ref::new(EL.0, "El"), at: noon(), account: "A full disk".into(), justified, follow_ups };
        let session = SessionView { review: Some(review), ..session(SessionState::Ended, Debt::Reviewed) };
        let sessions = vec![session];
        html(|| view! { <SessionsTable sessions moment=moment() /> })
    };
    let bad = row(false, vec![follow_up(None, true), follow_up(None, false), follow_up(Some(1), false)]);
    assert!(bad.contains("Not justified") && bad.contains("tone-danger"), "{bad}");
    assert!(bad.contains("2 open follow-ups, 1 overdue"), "{bad}");
    assert!(bad.contains(&format!("/break-glass/{SESSION_ID}#session-review")), "{bad}");
    let good = row(true, vec![follow_up(Some(1), false)]);
    assert!(good.contains("Justified") && !good.contains("follow-up") && !good.contains("Not justified"), "{good}");
}

#[test]
fn session_badge_shows_who_ended_the_session() {
    let badge = |by: Ref| {
        let session = SessionView { revoked_by: Some(by), ..session(SessionState::Revoked, Debt::Owed) };
        html(|| view! { <SessionBadge state=session.state by_holder=was_ended_by_holder(&session) /> })
    };
    assert!(badge(Ref::new(BO.0, "Bo")).contains("Ended early"));
    assert!(badge(Ref::new(EL.0, "El")).contains("Ended by someone else"));
}

#[test]
fn sessions_table_lists_each_skipped_policy_once_and_marks_only_bypasses() {
    let policy = |version| PolicyRef { id: TemplateId(Uuid::nil()), name: "Gate \u{202e}".into(), version };
    let skipped =
        SkippedView { policies: vec![policy(3), policy(4)], freezes: vec!["production is frozen: Quarter end".into()] };
    let busy = SessionView { skipped, ..session(SessionState::Ended, Debt::Owed) };
    let idle = SessionView { bypassed: 0, ..session(SessionState::Ended, Debt::Overdue) };
    let table = |session| {
        let sessions = vec![session];
        html(|| view! { <SessionsTable sessions moment=moment() /> })
    };
    let busy = table(busy);
    assert_eq!(busy.matches("<li>").count(), 2, "{busy}");
    for words in ["Gate ⟨U+202E⟩</li>", "Freeze of production</li>", "7 Jan 2026, 11:50", "30 minutes", "Needs review"]
    {
        assert!(busy.contains(words), "{words}: {busy}");
    }
    let idle = table(idle);
    assert!(idle.contains("Nothing skipped") && idle.contains("Review overdue") && !idle.contains("hazard"), "{idle}");
}

#[test]
fn start_refusal_is_explained_in_full_sentences_and_local_time() {
    let zurich = Moment { now: noon(), zone: governance::timing::zone::Tz::Europe__Zurich };
    let render = |refusal, active| html(|| view! { <StartRefusalNotice refusal active moment=zurich /> });
    let pause = render(Refusal::SessionPause(TimeDelta::minutes(30)), None);
    assert!(pause.contains("You can start another one in 30 minutes, at 13:30 UTC+1 on 7 January 2026."), "{pause}");
    let active = render(Refusal::SessionActive(TimeDelta::hours(1)), Some(SESSION_ID));
    assert!(active.contains("You already have an active break-glass session."), "{active}");
    assert!(active.contains("at 14:00 UTC+1") && active.contains(&format!("/break-glass/{SESSION_ID}")), "{active}");
    let owed = OwedReview { session: SESSION_ID, holder: BO, ended_at: noon() - TimeDelta::days(8), due: noon() };
    let owes = render(Refusal::ReviewsOwed(vec![owed]), None);
    assert!(owes.contains("30 Dec 2025, 13:00 UTC+1") && owes.contains("Someone else must review it first."), "{owes}");
}

/// Returns a pending request for production, opened by the sample member El.
fn pending_request() -> RequestView {
    let facts = facts();
    let request = Request::open(request_input(), &facts, noon()).unwrap().request;
    let viewer = Viewer { member: EL, token: false };
    RequestView::new(&request, None, &facts, viewer, "https://countersign.example", noon())
}

#[test]
fn end_form_lists_the_requests_that_expire_with_the_session() {
    let form = |lapsing| {
        let keep = ().into_any();
        html(
            || view! { <EndSessionForm session=session(SessionState::Active, Debt::None) expiring=lapsing me=governance::samples::ANA cancel=keep /> },
        )
    };
    let lapses = form(vec![pending_request()]);
    assert!(lapses.contains("This approved request hasn't run yet") && lapses.contains("/approvals/"), "{lapses}");
    assert!(lapses.contains(r#"name="confirmed" value="true""#), "{lapses}");
    assert!(form(Vec::new()).contains("Running requests continue"));
}

#[test]
fn requested_session_shows_its_actions_scope_duration_and_tokens() {
    let payload = SessionPayload {
        actions: vec![Action::ReleaseDeploy, Action::ClusterRestart],
        scope: vec![PlaceView { level: Scope::Cluster, id: Some(Uuid::from_u128(3)), name: "eu-1".into() }],
        minutes: 90,
        tokens: vec![Ref::new(Uuid::from_u128(4), "ci")],
        purpose: None,
    };
    let payload = Payload::Json { json: serde_json::to_value(&payload).unwrap().into(), before: None };
    let render = |action| {
        let request = RequestView { action, ..pending_request() };
        html(|| view! { <RequestedSession request payload=Some(payload.clone()) /> })
    };
    let rendered = render(Action::BreakGlassInitiate);
    for part in [">Deploy", "Cluster Restart", "eu-1", "1 hour 30 minutes", ">ci<"] {
        assert!(rendered.contains(part), "{part}: {rendered}");
    }
    assert!(!render(Action::ReleaseDeploy).contains("session"), "another request");
}
