//! Rendering tests for policies and their bindings.

use crate::html::html;
use app::AppError;
use app::components::editor::{EDITOR_FIELD_LABELS, EditorPreview, PolicyPreviewCards};
use app::components::policies::editor::{NewPolicyDefaults, PickerSuggestion, PolicyEditor, PolicyEditorOptions};
use app::components::policies::{
    BindingTable, FindingNotices, FindingsSummary, InfeasibleNotice, PolicyList, PolicySummary, VersionComparisonCard,
};
use app::form::FormState;
use app::kit::Choice;
use governance::authoring::analysis::{Change, PolicyFinding, PolicyFlaw, compare};
use governance::ids::{BindingId, OrganizationId, RequestId, TemplateId};
use governance::organization::action::Actions;
use governance::policy::describe::changes;
use governance::policy::draft::ConditionsBody;
use governance::policy::reminders::RemindersBody;
use governance::policy::{Mode, PolicyBody};
use governance::samples::{ANA, PRODUCTION, SRE, facts, noon, production_gate_body};
use governance::wire::Ref;
use governance::wire::comparisons::ComparisonView;
use governance::wire::editor::{Draft, EditorData};
use governance::wire::policies::{BindingView, PolicyView};
use governance::{Scope, Timestamp, Violation};
use leptos::prelude::*;
use service::policies::PendingChange;
use uuid::Uuid;

const ORGANIZATION: OrganizationId = OrganizationId(Uuid::from_u128(1));

fn binding(mode: Mode) -> BindingView {
    BindingView {
        id: BindingId(Uuid::from_u128(201)),
        policy: Ref::new(Uuid::from_u128(101), "Production Deploy Gate"),
        level: Scope::Environment,
        resource: Some(Ref::new(PRODUCTION.0, "api / production")),
        name: "api / production".to_owned(),
        mode,
    }
}

fn policy() -> PolicyView {
    PolicyView {
        requirement_descriptions: Vec::new(),
        id: TemplateId(Uuid::from_u128(101)),
        version: 3,
        archived: false,
        created_at: noon(),
        saved_at: noon(),
        saved_by: Ref::new(Uuid::from_u128(4), "Di"),
        body: production_gate_body(),
        reminders_description: None,
        quorum_description: "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead"
            .to_owned(),
        conditions_description: "always".to_owned(),
        approvers_description: "Everyone who can review requests (5 members)".to_owned(),
        bindings: vec![binding(Mode::Observe)],
        infeasible: vec!["needs 1 more member of SRE".to_owned()],
        in_vain: Vec::new(),
    }
}

fn options() -> PolicyEditorOptions {
    PolicyEditorOptions {
        teams: vec![Choice::new(SRE.to_string(), "SRE")].into(),
        roles: vec![Choice::new("tech-lead", "tech-lead")],
        members: vec![Choice::new("7", "Ana")].into(),
        member_suggestions: vec![PickerSuggestion {
            text: "ana@example.com".into(),
            label: "Ana".into(),
            value: "7".into(),
        }]
        .into(),
        environments: ["production".to_owned()].into(),
        places: Scope::ALL.map(|scope| (scope, vec![Choice::new("1", "api")])).into(),
        zone: "UTC".to_owned(),
        ..PolicyEditorOptions::default()
    }
}

fn preview(body: &PolicyBody) -> EditorPreview {
    preview_at(body, noon())
}

fn preview_at(body: &PolicyBody, now: Timestamp) -> EditorPreview {
    let summarized = EditorData::new(&facts(), ANA, now).summarize(&Draft::new(body.clone(), Vec::new()));
    EditorPreview::new(body, Mode::Enforce, summarized)
}

fn render_editor(form: FormState, stored: PolicyBody) -> String {
    render_editor_with_options(form, stored, options())
}

fn render_editor_with_options(form: FormState, stored: PolicyBody, options: PolicyEditorOptions) -> String {
    let preview = preview(&stored);
    html(|| {
        view! { <PolicyEditor form stored preview options action="/forms/policies/create" submit="Create policy" back="/approval-policies" /> }
    })
}

#[test]
fn policy_that_blocks_only_some_requesters_is_not_shown_as_unsatisfiable() {
    let sentence = "Requests from Ana can't be approved: needs 1 more person with the role tech-lead";
    let policy = PolicyView { infeasible: Vec::new(), in_vain: vec![sentence.to_owned()], ..policy() };
    let list = html(|| view! { <PolicyList policies=vec![policy] findings=Vec::new() organization=ORGANIZATION /> });
    assert!(list.contains("Too few approvers") && !list.contains("Not enough people"), "{list}");
    let page = html(|| view! { <InfeasibleNotice reasons=Vec::new() blocked_requesters=vec![sentence.to_owned()] /> });
    assert!(page.contains("Some requests can") && page.contains(sentence), "{page}");
    assert!(!page.contains("Not enough people can approve this"), "{page}");
}

#[test]
fn policy_list_shows_quorum_bindings_and_an_unsatisfiable_warning() {
    insta::assert_snapshot!(html(
        || view! { <PolicyList policies=vec![policy()] findings=Vec::new() organization=ORGANIZATION /> }
    ));
}

#[test]
fn policy_summary_names_actions_and_warns_about_self_approval() {
    let mut open = policy();
    assert!(!html(|| view! { <PolicySummary policy=policy() /> }).contains("separation of duties"));
    open.body.requester_can_approve = true;
    let words = html(|| view! { <PolicySummary policy=open /> });
    assert!(words.contains("Deploy") && !words.contains("Release Deploy"), "{words}");
    assert!(words.contains("No separation of duties"), "{words}");
}

#[test]
fn policy_summary_shows_reminders_only_if_configured() {
    let mut with_reminders = policy();
    assert!(!html(|| view! { <PolicySummary policy=policy() /> }).contains("Reminders"));
    with_reminders.reminders_description = Some("after 24 hours SRE is notified".to_owned());
    assert!(html(|| view! { <PolicySummary policy=with_reminders /> }).contains("After 24 hours SRE is notified"));
}

#[test]
fn editor_shows_saved_reminders_and_keeps_typed_values() {
    let mut body = production_gate_body();
    body.reminders = Some(RemindersBody {
        remind_after_hours: Some(4),
        escalate_after_hours: Some(24),
        escalate_to: Some("sre".into()),
    });
    let stored = render_editor(FormState::default(), body.clone());
    let chosen = format!(r#"<option value="{SRE}" selected>SRE</option>"#);
    assert!(stored.contains(r#"name="reminders.remindAfterHours""#) && stored.contains(&chosen), "{stored}");
    assert!(stored.contains(r#"value="24""#), "{stored}");
    let typed = [("reminders.remindAfterHours", "4711"), ("reminders.escalateTo", "")];
    let form = FormState {
        values: typed.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec(),
        refused: Some(app::AppError::invalid()),
    };
    let refused_html = render_editor(form, body);
    assert!(refused_html.contains(r#"value="4711""#) && !refused_html.contains(&chosen), "{refused_html}");
}

#[test]
fn binding_changes_need_permission_and_confirmation() {
    let table = |next: Option<String>| {
        let bindings = vec![binding(Mode::Enforce)];
        html(|| view! { <BindingTable caption="Bindings" bindings organization=ORGANIZATION next /> })
    };
    assert!(!table(None).contains("<form"));
    insta::assert_snapshot!(table(Some("/approval-policies/1".to_owned())));
}

#[test]
fn editor_selects_a_team_that_is_stored_by_name() {
    let html = render_editor(FormState::default(), production_gate_body());
    let sre = format!(r#"name="quorum.requiredTeamIds[]" value="{SRE}" checked"#);
    assert!(html.contains(&sre), "{html}");
}

#[test]
fn refused_editor_keeps_input_and_shows_errors_inline_and_in_the_summary() {
    let typed = [
        ("name", ""),
        ("actions[]", "command.execute"),
        ("quorum.minApprovals", "two"),
        ("conditions.weekdays[]", "friday"),
    ];
    let form = FormState {
        values: typed.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec(),
        refused: Some(
            AppError::invalid().field("quorum.minApprovals", "Must be a whole number.").field("name", "Is required."),
        ),
    };
    let html = render_editor(form, production_gate_body());
    assert!(html.contains(r#"name="actions[]" value="command.execute" checked"#), "{html}");
    assert!(!html.contains(r#"value="release.deploy" checked"#), "{html}");
    assert!(html.contains(r#"value="friday" checked"#), "{html}");
    assert!(html.contains(r#"id="quorum.minApprovals-error""#), "{html}");
    let (name, approvals) = (html.find("Enter a name.").unwrap(), html.find("Approvals: Must be").unwrap());
    assert!(name < approvals, "the summary is in the order of the form");
}

#[test]
fn editor_shows_findings_before_a_new_policy_is_saved() {
    let finding = PolicyFinding {
        code: PolicyFlaw::UnknownEnvironment,
        policy: Ref::new(Uuid::from_u128(1), "Gate"),
        other: None,
        description: "No environment is named Pre-prod.".to_owned(),
        advice: "Did you mean Pré-prod?".to_owned(),
    };
    let comparison = Some(ComparisonView {
        from: 0,
        to: None,
        change: Change::Same,
        description: String::new(),
        weaker: None,
        stronger: None,
        fields: Vec::new(),
        findings: vec![finding],
    });
    let (stored, options) = (production_gate_body(), options());
    let (form, preview) = (FormState::default(), preview(&stored));
    let html = html(|| {
        view! { <PolicyEditor form stored preview options comparison action="/forms/policies/create" submit="Create policy" back="/approval-policies" /> }
    });
    assert!(html.contains("Unknown environment") && html.contains("Did you mean Pré-prod?"), "{html}");
}

fn render_existing_policy_editor(form: FormState) -> String {
    let (stored, options) = (production_gate_body(), options());
    let (preview, edited) = (preview(&stored), Some(TemplateId(Uuid::from_u128(101))));
    html(|| {
        view! { <PolicyEditor form stored preview options edited action="/forms/policies/save" submit="Save new version" back="/approval-policies" /> }
    })
}

#[test]
fn editor_of_a_bound_policy_lists_its_bindings_and_locks_its_scope() {
    let (form, stored, options) = (FormState::default(), production_gate_body(), options());
    let (preview, edited) = (preview(&stored), Some(TemplateId(Uuid::from_u128(101))));
    let bound = vec!["api / production".to_owned()];
    let html = html(|| {
        view! { <PolicyEditor form stored preview options edited bound_to=bound action="/forms/policies/save" submit="Save new version" back="/approval-policies" /> }
    });
    assert!(html.contains(r#"<input type="hidden" name="scope" value="environment">"#), "{html}");
    assert!(
        html.contains("api / production") && html.contains("Also bind to") && !html.contains(r#"name="binding""#),
        "{html}"
    );
}

fn render_new_policy_editor(start: NewPolicyDefaults) -> String {
    let (form, stored, options) = (FormState::default(), production_gate_body(), options());
    let preview = preview(&stored);
    html(|| {
        view! { <PolicyEditor form stored preview options defaults=start action="/forms/policies/create" submit="Create policy" back="/approval-policies" /> }
    })
}

#[test]
fn new_policy_offers_to_create_a_missing_team() {
    let start = NewPolicyDefaults { new_teams: "on-call".into(), can_create_teams: true };
    let html = render_new_policy_editor(start.clone());
    assert!(html.contains(r#"name="newTeams""#) && html.contains(r#"value="on-call""#), "{html}");
    let without = render_new_policy_editor(NewPolicyDefaults { can_create_teams: false, ..start });
    assert!(!without.contains(r#"name="newTeams""#), "{without}");
}

#[test]
fn editor_expands_only_the_sections_that_are_in_use() {
    let open = |body: PolicyBody| render_editor(FormState::default(), body).matches("<details open").count();
    let plain = PolicyBody { quorum: Default::default(), scope: String::new(), ..production_gate_body() };
    assert_eq!(open(plain.clone()), 0);
    assert_eq!(open(PolicyBody { requester_can_approve: true, ..plain.clone() }), 1);
    assert_eq!(open(PolicyBody { require_step_up: true, ..plain }), 1);
}

#[test]
fn policy_list_links_a_pending_change_to_its_request() {
    let pending_change = PendingChange {
        subject: service::policies::ChangeSubject::Policy(policy().id),
        is_new: false,
        request: RequestId(Uuid::from_u128(47)),
        number: 47,
        description: "Bind to api / production".to_owned(),
    };
    let unbound = PolicyView { bindings: Vec::new(), ..policy() };
    let list = html(|| {
        view! { <PolicyList policies=vec![unbound] findings=Vec::new() pending=vec![pending_change] organization=ORGANIZATION /> }
    });
    assert!(list.contains("Waiting for approval · #47") && list.contains("/approvals/00000000"), "{list}");
    assert!(!list.contains("Nothing"), "{list}");
}

#[test]
fn field_labels_in_error_messages_match_the_form() {
    // Some fields appear only for a new policy, and others only for an existing one.
    let html = render_existing_policy_editor(FormState::default())
        + &render_new_policy_editor(NewPolicyDefaults { can_create_teams: true, ..NewPolicyDefaults::default() });
    for (field, label) in EDITOR_FIELD_LABELS {
        let (labelled, legend) = (format!(r#"for="{field}">{label}"#), format!(r#"class="field-label">{label}"#));
        assert!(html.contains(&labelled) || html.contains(&legend), "{label}: {html}");
    }
}

#[test]
fn error_that_mentions_another_field_uses_its_label() {
    let message = "Is required with escalateTo.";
    let refused = Some(AppError::invalid().field("reminders.escalateAfterHours", message));
    let html = render_existing_policy_editor(FormState { values: Vec::new(), refused });
    let expected = "Is required with “Escalate to team”.";
    assert_eq!(html.matches(expected).count(), 2, "{html}");
    assert!(html.contains(&format!("Escalate after … hours: {expected}")) && !html.contains(message), "{html}");
}

#[test]
fn missing_reason_is_one_error_that_links_to_the_reason_field() {
    let violation = Violation {
        code: "reason-required".into(),
        message: "Guard requires a reason".into(),
        policy: None,
        schedule: None,
        until: None,
    };
    let refused = AppError::from(service::Error::Refused(governance::Refusal::Violations(vec![violation])));
    let html = render_existing_policy_editor(FormState { values: Vec::new(), refused: Some(refused) });
    assert!(html.contains("Fix 1 field to continue"), "{html}");
    assert!(
        html.contains(r##"href="#reason" class="link">Reason for this change: Guard requires a reason."##),
        "{html}"
    );
    assert!(html.contains(r#"id="reason-error""#) && !html.contains("policy violations"), "{html}");
}

#[test]
fn long_member_list_has_a_search_field_and_checkboxes_only_for_selected() {
    let mut options = options();
    options.members = (0..2000).map(|number| Choice::new(number.to_string(), format!("Member {number}"))).collect();
    let mut stored = production_gate_body();
    stored.quorum.required_user_ids = vec!["17".to_owned(), "Zoe".to_owned()];
    let html = render_editor_with_options(FormState::default(), stored, options);
    let name = r#"name="quorum.requiredUserIds[]""#;
    assert_eq!(html.matches(name).count(), 2, "two are chosen");
    assert!(html.contains(r#"value="17" checked"#), "{html}");
    assert!(html.contains("This member doesn't exist. Create it or remove it."), "{html}");
    assert!(html.contains(r#"name="quorum.requiredUserIds.more""#), "{html}");
    assert_eq!(
        html.matches(r#"list="known-members""#).count(),
        2,
        "one field to search in for each of the two questions"
    );
    assert!(html.contains(r#"<option value="ana@example.com" data-value="7">Ana"#), "{html}");
}

#[test]
fn refused_editor_keeps_extra_typed_values_and_shows_their_error() {
    let typed = [("conditions.environments[]", "staging"), ("conditions.environments.more", "prod, ")];
    let form = FormState {
        values: typed.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec(),
        refused: Some(AppError::invalid().field("conditions.environments", "Must not be empty.")),
    };
    let html = render_editor(form, production_gate_body());
    assert!(html.contains(r#"name="conditions.environments[]" value="staging" checked"#), "{html}");
    assert!(html.contains(r#"value="prod, ""#), "{html}");
    assert!(html.contains(r#"id="conditions.environments-error""#), "{html}");
}

fn render_preview(preview: EditorPreview) -> String {
    html(|| view! { <PolicyPreviewCards preview=Signal::stored(preview) /> })
}

#[test]
fn preview_shows_summary_week_upcoming_days_and_approvers() {
    let conditions = ConditionsBody {
        weekdays: vec!["saturday".into(), "sunday".into()],
        start_hour: Some(18),
        end_hour: Some(9),
        timezone: Some("America/New_York".into()),
        time_match: Some("any".into()),
        ..ConditionsBody::default()
    };
    let body = PolicyBody { conditions, ..production_gate_body() };
    let at = "2026-03-06T17:00:00Z".parse().unwrap();
    insta::assert_snapshot!(render_preview(preview_at(&body, at)));
}

#[test]
fn preview_shows_missing_fields_and_an_unsatisfiable_warning() {
    let mut body = production_gate_body();
    body.name.clear();
    body.quorum.required_team_ids = vec!["data".into()];
    let html = render_preview(preview(&body));
    assert!(html.contains("Needed to save"), "{html}");
    assert!(html.contains(r##"href="#name""##), "{html}");
    assert!(html.contains("Not enough people can approve this"), "{html}");
    assert!(html.contains("needs 1 more member of data"), "{html}");
    body.conditions.start_hour = Some(9);
    assert!(render_preview(preview(&body)).contains("Complete the form to see a summary"));
}

fn finding(code: PolicyFlaw, other: Option<&str>) -> PolicyFinding {
    PolicyFinding {
        code,
        policy: Ref::new(Uuid::from_u128(101), "Production Deploy Gate"),
        other: other.map(|name| Ref::new(Uuid::from_u128(102), name)),
        description: "Strict applies everywhere this one does, and requires at least as much.".to_owned(),
        advice: "Archive it, or require something that Strict doesn't.".to_owned(),
    }
}

#[test]
fn findings_appear_in_the_list_the_summary_and_the_policy_page() {
    let shadowed = finding(PolicyFlaw::Shadowed, Some("Strict"));
    let all = vec![shadowed.clone()];
    let list = html(|| view! { <PolicyList policies=vec![policy()] findings=all organization=ORGANIZATION /> });
    assert!(list.contains("Covered by a stricter policy"), "{list}");
    let other = PolicyFinding { policy: Ref::new(Uuid::from_u128(103), "Idle"), ..finding(PolicyFlaw::Unbound, None) };
    let all = vec![shadowed.clone(), other];
    let summary = html(|| view! { <FindingsSummary findings=all /> });
    assert!(summary.contains("2 policies need attention"), "{summary}");
    assert!(summary.contains("Not in use: ") && summary.contains("/approval-policies/00000000"), "{summary}");
    let notice = html(|| view! { <FindingNotices findings=vec![shadowed] /> });
    assert!(notice.contains("Archive it, or require something"), "{notice}");
    assert!(notice.contains("See Strict"), "{notice}");
    assert_eq!(html(|| view! { <FindingsSummary findings=Vec::new() /> }), "");
}

#[test]
fn weaker_version_is_shown_with_an_example_request() {
    let facts = facts();
    let old = governance::samples::production_gate().template;
    let mut new = old.clone();
    new.quorum.min_approvals = 1;
    new.quorum.min_distinct_teams = 0;
    new.quorum.required_team_ids.clear();
    let places = [governance::Place::Environment(PRODUCTION)];
    let comparison = compare(&old, &new, &places, &facts, noon());
    let fields = changes(&old, &new, &facts.roster, &Actions::default());
    let comparison = ComparisonView::new(1, Some(2), comparison, fields, &facts);
    insta::assert_snapshot!(html(|| view! { <VersionComparisonCard comparison /> }));
}
