//! Tests of the preview that the policy editor shows before saving.

use governance::Place;
use governance::authoring::preview::{DraftPreview, Preview};
use governance::organization::action::Actions;
use governance::organization::grants::ResourceAccess;
use governance::policy::PolicyBody;
use governance::policy::draft::{ApproversBody, ConditionsBody, QuorumBody};
use governance::policy::reminders::RemindersBody;
use governance::samples::{ANA, API, SECURITY, STAGING, facts, noon, production_gate_body, roster};
use governance::timing::zone::Tz;
use governance::wire::editor::{Draft, EditorData, EditorFacts};

fn draft(body: &PolicyBody) -> DraftPreview {
    DraftPreview::new(body, &roster(), &Actions::default(), Tz::UTC, noon())
}

fn preview(body: &PolicyBody) -> Preview {
    draft(body).preview.unwrap()
}

#[test]
fn preview_lists_the_approvers_by_name() {
    let named = PolicyBody {
        approvers: Some(ApproversBody {
            teams: vec!["SRE".into()],
            users: vec!["Di".into()],
            ..ApproversBody::default()
        }),
        quorum: QuorumBody { min_approvals: 2, ..QuorumBody::default() },
        ..production_gate_body()
    };
    let found = preview(&named);
    assert_eq!((found.approvers.join(", ").as_str(), found.approver_count), ("Ana, Bo, Di", 3));
}

#[test]
fn preview_shows_whether_the_quorum_can_be_satisfied() {
    let possible = preview(&production_gate_body());
    assert!(possible.infeasible.is_empty());
    assert_eq!(possible.in_vain, ["Requests from Ana can't be approved: needs 1 more person with the role tech-lead"]);
    assert!(!possible.in_vain_for_all, "others can ask");
    let five = QuorumBody { min_approvals: 5, ..QuorumBody::default() };
    assert!(preview(&PolicyBody { quorum: five, ..production_gate_body() }).in_vain_for_all, "one of five always asks");
    let data = QuorumBody { required_team_ids: vec!["data".into()], ..QuorumBody::default() };
    let impossible = preview(&PolicyBody { quorum: data, ..production_gate_body() });
    assert_eq!(impossible.infeasible, ["needs 1 more member of data"]);
    assert!(impossible.in_vain.is_empty(), "nobody's could be finished, so nobody's is told of");
}

#[test]
fn missing_name_or_scope_is_an_error_but_still_has_a_preview() {
    let unnamed = PolicyBody { name: String::new(), scope: String::new(), ..production_gate_body() };
    let draft = draft(&unnamed);
    let fields: Vec<_> = draft.problems.0.iter().map(|error| error.field.as_str()).collect();
    assert_eq!(fields, ["name", "scope"]);
    assert_eq!(draft.preview, Some(preview(&production_gate_body())));
}

#[test]
fn invalid_reminders_are_an_error_and_omitted_from_the_preview() {
    let reminders = RemindersBody { remind_after_hours: Some(4711), ..RemindersBody::default() };
    let draft = draft(&PolicyBody { reminders: Some(reminders), ..production_gate_body() });
    let fields: Vec<_> = draft.problems.0.iter().map(|error| error.field.as_str()).collect();
    assert_eq!(fields, ["reminders.remindAfterHours"]);
    assert_eq!(draft.preview, Some(preview(&production_gate_body())));
}

#[test]
fn empty_quorum_is_reported_together_with_other_errors() {
    let quorum = QuorumBody { min_approvals: 0, ..QuorumBody::default() };
    let draft = draft(&PolicyBody { name: String::new(), quorum, ..production_gate_body() });
    let fields: Vec<_> = draft.problems.0.iter().map(|error| error.field.as_str()).collect();
    assert_eq!(fields, ["name", "quorum.minApprovals"]);
}

#[test]
fn incomplete_hours_leave_no_preview() {
    let conditions = ConditionsBody { start_hour: Some(18), ..ConditionsBody::default() };
    let draft = draft(&PolicyBody { conditions, ..production_gate_body() });
    assert_eq!(draft.preview, None);
    assert_eq!(draft.problems.0[0].field, "conditions.endHour");
}

#[test]
fn preview_shows_when_the_policy_applies_in_its_time_zone() {
    let conditions = ConditionsBody {
        weekdays: vec!["sat".into()],
        start_hour: Some(18),
        end_hour: Some(24),
        timezone: Some("Europe/Istanbul".into()),
        ..ConditionsBody::default()
    };
    let when = preview(&PolicyBody { conditions, ..production_gate_body() }).when;
    assert_eq!(when.now, "Doesn't apply now: Wed 7 Jan 15:00 (UTC+3).");
    assert_eq!(when.lines[0].days, "Saturday");
    assert_eq!(when.spans, [("Sat 10 Jan 18:00 to 24:00".to_owned(), "6 h".to_owned())]);
    assert_eq!(when.other.map(|week| week.hours()), Some(24 + 6 * 6));
}

#[test]
fn browser_and_server_compute_the_same_preview() {
    let server = facts();
    let sent = serde_json::to_string(&EditorFacts::from_facts(&server, noon())).unwrap();
    let browser: EditorFacts = serde_json::from_str(&sent).unwrap();
    let browser_roster = browser.roster();
    let body = production_gate_body();
    let browser_draft = DraftPreview::with_clocks(
        &browser.clocks,
        &body,
        &browser_roster,
        &browser.actions(),
        browser.zone,
        browser.now,
    );
    assert_eq!(browser_draft, DraftPreview::new(&body, &server.roster, &Actions::default(), Tz::UTC, noon()));
    assert_eq!(browser.environments, ["production".to_owned(), "staging".to_owned()].into());
}

#[test]
fn a_team_that_is_created_with_the_policy_has_its_creator_as_first_member() {
    let facts = EditorFacts::from_facts(&facts(), noon()).with_editor(ANA);
    let approvers_in = |team: &str| {
        let approvers = Some(ApproversBody { teams: vec![team.to_owned()], ..ApproversBody::default() });
        let body = PolicyBody { approvers, quorum: QuorumBody::default(), ..production_gate_body() };
        let draft = Draft::new(body, vec!["on-call".to_owned(), "sre".to_owned()]);
        facts.to_editor_data().summarize(&draft).preview.preview.unwrap().approvers
    };
    assert_eq!(approvers_in("on-call"), ["Ana"]);
    assert_eq!(approvers_in("sre"), ["Ana", "Bo"], "SRE is there already");
}

#[test]
fn browser_and_server_agree_on_the_approvers_of_a_restricted_project() {
    let mut server = facts();
    server.roster = server.roster.with_access([(API.into(), ResourceAccess::for_team(SECURITY))]);
    server.resources = server.resources.with_counts_as(STAGING, Some("live".to_owned()));
    let conditions = ConditionsBody { environments: vec!["live".to_owned()], ..ConditionsBody::default() };
    let quorum = QuorumBody { min_approvals: 2, ..QuorumBody::default() };
    let body = PolicyBody { actions: vec!["release.deploy".to_owned()], conditions, quorum, ..PolicyBody::default() };
    let mut draft = Draft::new(body, Vec::new());
    draft.place = Some(Place::Organization);

    let sent = serde_json::to_string(&EditorFacts::from_facts(&server, noon())).unwrap();
    let browser: EditorFacts = serde_json::from_str(&sent).unwrap();
    let shown = browser.to_editor_data().summarize_with_clocks(&draft, &browser.clocks, browser.now).preview;
    assert_eq!(shown, EditorData::new(&server, ANA, noon()).summarize(&draft).preview);
    let preview = shown.preview.unwrap();
    assert_eq!(preview.supply, "1 person can approve.");
    assert!(preview.infeasible[0].ends_with(" in api"), "{preview:?}");
}
