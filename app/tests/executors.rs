//! Rendering tests for executors and executions.

use crate::html::html;
use app::components::events::EventItem;
use app::components::requests::details::RequestFacts;
use app::components::requests::executor::given_up_message;
use app::components::requests::outcome::OutcomeCard;
use app::components::settings::executors::{ExecutionSection, ExecutionSectionData};
use app::moment::Moment;
use chrono::TimeDelta;
use governance::delivery::execution::{ExecutionState as S, GiveUpReason};
use governance::event::EventDetail;
use governance::ids::{ClaimId, ExecutionId, ExecutorId, MemberId};
use governance::request::Request;
use governance::samples::{API, EL, facts, noon, request_input};
use governance::wire::Ref;
use governance::wire::events::EventView;
use governance::wire::executors::{ExecutionRow, ExecutionView, ExecutorRef, ExecutorView};
use governance::wire::requests::{ClaimState, RequestRef, RequestView, Viewer};
use governance::{Action, Place, StateName};
use leptos::prelude::*;
use uuid::Uuid;

fn moment() -> Moment {
    Moment { now: noon() + TimeDelta::minutes(5), zone: governance::timing::zone::Tz::UTC }
}

fn execution(state: S) -> ExecutionView {
    ExecutionView {
        id: ExecutionId(Uuid::from_u128(2)),
        state,
        attempts: 0,
        last_status: None,
        last_error: None,
        detail: String::new(),
        given_up: None,
        next_attempt_at: None,
        deadline: None,
        acknowledged_at: None,
        ended_at: None,
        can_resume: false,
    }
}

fn request_view_for(member: MemberId, state: StateName, execution: ExecutionView) -> RequestView {
    let request = Request::open(request_input(), &facts(), noon()).unwrap().request;
    let viewer = Viewer { member, token: false };
    let view = RequestView::new(&request, None, &facts(), viewer, "https://countersign.example", moment().now);
    let executor = ExecutorRef { id: None, of: "project api".into(), host: "deploy.example.com".into() };
    RequestView { state, executor: Some(executor), execution: Some(execution), ..view }
}

fn render_outcome_card(state: StateName, execution: ExecutionView) -> String {
    let request = request_view_for(EL, state, execution);
    html(|| view! { <OutcomeCard request claimed_by=None can_open_requests=true moment=moment() /> })
}

fn render_execution_section(executor: Option<ExecutorView>, last: Vec<ExecutionRow>) -> String {
    let executing = ExecutionSectionData { place: Place::Project(API), executor, recent_executions: last };
    html(|| view! { <ExecutionSection data=executing moment=moment() /> })
}

fn executor() -> ExecutorView {
    ExecutorView {
        id: ExecutorId(Uuid::from_u128(1)),
        project: Some(Ref::new(API.0, "api")),
        cluster: None,
        url: "https://deploy.example.com/countersign".into(),
        actions: vec![Action::ReleaseDeploy],
        time_limit_minutes: 30,
        enabled: true,
        created_at: noon(),
        previous_secret_until: None,
    }
}

#[test]
fn sent_execution_shows_its_attempts_and_last_response() {
    let sent = ExecutionView {
        attempts: 2,
        last_status: Some(500),
        last_error: Some("the receiver answered 500".into()),
        next_attempt_at: Some(noon() + TimeDelta::minutes(6)),
        deadline: Some(noon() + TimeDelta::hours(1)),
        ..execution(S::Sent)
    };
    let card = render_outcome_card(StateName::Executing, sent);
    for expected in ["Sending this to the executor of project api · ", "Sending", "The receiver answered 500."] {
        assert!(card.contains(expected), "{card}");
    }
    insta::assert_snapshot!(card);
}

#[test]
fn executor_report_is_shown_as_escaped_text() {
    let running = ExecutionView { detail: "2 of 3 <b>pods</b>".into(), ..execution(S::Running) };
    let card = render_outcome_card(StateName::Executing, running);
    assert!(card.contains("is running this · ") && card.contains("2 of 3 &lt;b&gt;pods&lt;/b&gt;"), "{card}");
}

#[test]
fn last_executor_report_is_still_shown_after_a_timeout() {
    let ended = |given_up: Option<&str>| ExecutionView {
        detail: "2 of 3 pods".into(),
        given_up: given_up.map(str::to_owned),
        acknowledged_at: Some(noon()),
        ..execution(S::Failed)
    };
    let silent =
        render_outcome_card(StateName::Failed, ended(Some("the executor reported no result within 30 minutes")));
    assert!(silent.contains("Last report") && silent.contains("2 of 3 pods"), "{silent}");
    assert!(silent.contains("The executor reported no result within 30 minutes · "), "{silent}");
    assert!(!silent.contains("reported that this failed"), "{silent}");
    let failed = render_outcome_card(StateName::Failed, ended(None));
    assert!(!failed.contains("Last report") && failed.contains("reported that this failed"), "{failed}");
}

#[test]
fn request_facts_name_the_executor_and_show_expiry_only_before_the_claim() {
    let facts_html = |state, execution| {
        let request = request_view_for(EL, state, execution);
        html(|| view! { <RequestFacts request moment=moment() /> })
    };
    let acknowledged = |state| ExecutionView { acknowledged_at: Some(noon()), ..execution(state) };
    let executor_text = "executor of project api, at deploy.example.com";
    for (state, execution, expected) in [
        (
            StateName::Pending,
            execution(S::Waiting),
            format!("The {executor_text}, runs this as soon as it's approved."),
        ),
        (StateName::Approved, execution(S::Waiting), format!("The {executor_text}, runs this next.")),
        (StateName::Approved, execution(S::Failed), format!("This couldn't be sent to the {executor_text}.")),
        (StateName::Executing, execution(S::Sent), format!("Sending this to the {executor_text}.")),
        (StateName::Executing, acknowledged(S::Running), format!("The {executor_text}, is running this.")),
        (StateName::Succeeded, acknowledged(S::Succeeded), format!("The {executor_text}, ran this.")),
        (StateName::Failed, acknowledged(S::Failed), format!("The {executor_text}, reported that this failed.")),
        (StateName::Failed, execution(S::Failed), format!("The {executor_text}, didn't accept this.")),
    ] {
        let facts_html = facts_html(state, execution);
        assert!(facts_html.contains(&format!("<dd>{expected}</dd>")), "{state:?} in {facts_html}");
    }
    let cancelled = facts_html(StateName::Cancelled, execution(S::Waiting));
    assert!(cancelled.contains("<dd>Not run.</dd>"), "{cancelled}");
    let render_in_state = |state| facts_html(state, acknowledged(S::Running));
    assert!(
        render_in_state(StateName::Pending).contains("<dt>Expires</dt>")
            && render_in_state(StateName::Approved).contains("<dt>Approval expires</dt>")
    );
    for state in [StateName::Executing, StateName::Succeeded, StateName::Failed] {
        let facts_html = render_in_state(state);
        assert!(
            !facts_html.contains("<dt>Expires</dt>") && !facts_html.contains("<dt>Approval expires</dt>"),
            "{state:?} in {facts_html}"
        );
    }
}

#[test]
fn failed_execution_shows_the_last_response_and_the_verbatim_report() {
    let failed = ExecutionView {
        attempts: 1,
        last_status: Some(202),
        acknowledged_at: Some(noon()),
        detail: "**2 of 3** pods".into(),
        ..execution(S::Failed)
    };
    let claim = ClaimState {
        claim_id: ClaimId(Uuid::from_u128(3)),
        state: StateName::Failed,
        since: noon(),
        detail: failed.detail.clone(),
    };
    let request = RequestView { claim: Some(claim), ..request_view_for(EL, StateName::Failed, failed) };
    let card = html(|| view! { <OutcomeCard request claimed_by=None can_open_requests=true moment=moment() /> });
    assert!(card.contains("**2 of 3** pods"), "{card}");
    assert!(card.contains("<dd>The receiver answered 202.</dd>"), "{card}");
}

fn event(detail: &EventDetail) -> EventView {
    EventView {
        id: Uuid::from_u128(4),
        sequence: 7,
        at: noon(),
        actor: None,
        token: None,
        kind: Some(detail.kind()),
        subject: "#42 release.deploy to api / production".into(),
        request: None,
        session: None,
        resource: None,
        sentence: detail.sentence(),
        text: detail.text().map(str::to_owned),
        prominent: false,
        detail: serde_json::to_value(detail).unwrap()["detail"].clone(),
        hash: String::new(),
    }
}

#[test]
fn executor_timeout_is_not_shown_as_a_report_from_the_executor() {
    let why = GiveUpReason::Unreported { minutes: 30 };
    let executor = Some("project api".to_owned());
    let failed =
        |given_up| event(&EventDetail::RequestFailed { detail: why.message(), executor: executor.clone(), given_up });
    assert_eq!(given_up_message(&[failed(None)]), None);
    let gave_up = given_up_message(&[failed(Some(why))]);
    let expected =
        "Countersign gave up waiting for the executor of project api after 30 minutes: it reported no result.";
    assert_eq!(gave_up.as_deref(), Some(expected));

    let execution = ExecutionView { acknowledged_at: Some(noon()), attempts: 1, ..execution(S::Failed) };
    let claim = ClaimState {
        claim_id: ClaimId(Uuid::from_u128(3)),
        state: StateName::Failed,
        since: noon(),
        detail: why.message(),
    };
    let request = RequestView { claim: Some(claim), ..request_view_for(EL, StateName::Failed, execution) };
    let asked = request.clone();
    let outcome = html({
        let given_up = gave_up.clone();
        || view! { <OutcomeCard request claimed_by=None given_up can_open_requests=true moment=moment() /> }
    });
    assert!(outcome.contains(&expected.replace('.', " · ")) && !outcome.contains(r#"class="quote""#), "{outcome}");
    let asked = html(|| view! { <RequestFacts request=asked given_up=gave_up moment=moment() /> });
    assert!(asked.contains(&format!("<dd>{expected}</dd>")), "{asked}");
}

#[test]
fn timeline_distinguishes_executor_reports_from_giving_up() {
    let render = |detail: EventDetail| html(|| view! { <EventItem event=event(&detail) moment=moment() /> });
    let executor = Some("project api".to_owned());
    let succeeded = render(EventDetail::RequestSucceeded { detail: "**3** pods".into(), executor: executor.clone() });
    assert!(succeeded.contains("<strong>The executor of project api</strong> reported success"), "{succeeded}");
    assert!(succeeded.contains("**3** pods"), "{succeeded}");
    let failed = |given_up| {
        render(EventDetail::RequestFailed { detail: "too late".into(), executor: executor.clone(), given_up })
    };
    let (reported, late) = (failed(None), failed(Some(GiveUpReason::Unreported { minutes: 30 })));
    assert!(reported.contains("<strong>The executor of project api</strong> reported failure"), "{reported}");
    let expected = "<strong>Countersign</strong> gave up waiting for the executor of project api after 30 minutes";
    assert!(late.contains(expected), "{late}");
}

#[test]
fn failed_claim_offers_a_retry_only_to_members_who_can_resume() {
    let stopped = |can_resume| ExecutionView {
        last_error: Some("it could not be claimed: production is frozen".into()),
        can_resume,
        ..execution(S::Failed)
    };
    let resumable = render_outcome_card(StateName::Approved, stopped(true));
    assert!(
        resumable.contains(r#"action="/forms/requests/resume""#) && resumable.contains("This couldn't be sent"),
        "{resumable}"
    );
    assert!(resumable.contains("Not sent") && !resumable.contains("Failed"), "{resumable}");
    assert!(resumable.contains("It could not be claimed: production is frozen."), "{resumable}");
    assert!(!render_outcome_card(StateName::Approved, stopped(false)).contains("/forms/requests/resume"));
    assert!(!resumable.contains("How to claim it"), "{resumable}");
}

#[test]
fn section_without_an_executor_offers_to_create_one() {
    let section = render_execution_section(None, Vec::new());
    assert!(section.contains(r#"action="/forms/executors/create""#), "{section}");
    assert!(section.contains(&format!(r#"name="project" value="{API}""#)), "{section}");
    assert!(!section.contains("environment.freeze"), "{section}");
    insta::assert_snapshot!(section);
}

#[test]
fn recent_executions_prefer_the_report_to_the_response_status() {
    let row = |execution| ExecutionRow {
        request: RequestRef { id: request_input().id, number: 42 },
        action: Action::ReleaseDeploy,
        verb: "Deploy".into(),
        target: "api / production".into(),
        created_at: noon(),
        execution: ExecutionView { last_status: Some(202), attempts: 1, ..execution },
    };
    let failed = ExecutionView { detail: "The `pods` did not start".into(), ..execution(S::Failed) };
    let silent = ExecutionView {
        detail: "2 of 3 pods".into(),
        given_up: Some("the executor reported no result within 30 minutes".into()),
        ..execution(S::Failed)
    };
    let section =
        render_execution_section(Some(executor()), vec![row(failed), row(silent), row(execution(S::Succeeded))]);
    let expected = "The executor reported no result within 30 minutes. Last report: 2 of 3 pods";
    assert!(section.contains(expected), "{section}");
    assert!(section.contains("The `pods` did not start"), "{section}");
    assert_eq!(section.matches("The receiver answered 202.").count(), 1, "{section}");
}

#[test]
fn executor_section_has_edit_rotate_and_delete_forms_and_recent_executions() {
    let row = ExecutionRow {
        request: RequestRef { id: request_input().id, number: 42 },
        action: Action::ReleaseDeploy,
        verb: "Deploy".into(),
        target: "api / production".into(),
        created_at: noon(),
        execution: ExecutionView { last_status: Some(202), attempts: 1, ..execution(S::Acknowledged) },
    };
    let section = render_execution_section(Some(executor()), vec![row]);
    for form in ["update", "rotate", "delete"] {
        assert!(section.contains(&format!(r#"action="/forms/executors/{form}""#)), "{form} in {section}");
    }
    assert!(section.contains("#42 Deploy api / production") && section.contains("Acknowledged"), "{section}");
    assert!(section.contains(r#"data-live-again="1500""#), "{section}");
    insta::assert_snapshot!(section);
}
