//! Tests of validating policy templates (docs/reference/rules.md, sections 3 to 5).

use governance::authoring::analysis::{Change, compare};
use governance::ids::OrgRoleId;
use governance::organization::action::Actions;
use governance::policy::describe::changes;
use governance::policy::draft::{ApproversBody, ConditionsBody, QuorumBody};
use governance::policy::labels::LabelValues;
use governance::policy::presets::presets;
use governance::policy::reminders::RemindersBody;
use governance::policy::{Approvers, PolicyBody, RECOVERY_ACTIONS, Scope, TimeMatch};
use governance::policy::{PromotionRule, TicketRule};
use governance::samples::{
    ANA, BO, PRODUCTION, SRE, TECH_LEAD, facts, noon, production_gate, production_gate_body, roster,
};
use governance::timing::zone::Tz;
use governance::{Action, FieldErrors, OrgRole, Place, Roster, Template};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

fn error_fields(errors: &FieldErrors) -> Vec<&str> {
    errors.0.iter().map(|error| error.field.as_str()).collect()
}

fn validate_conditions(conditions: ConditionsBody) -> Result<Template, FieldErrors> {
    PolicyBody { conditions, ..production_gate_body() }.check_for_save(&roster(), &Actions::default())
}

fn validate_quorum(quorum: QuorumBody) -> Result<Template, FieldErrors> {
    PolicyBody { quorum, ..production_gate_body() }.check_for_save(&roster(), &Actions::default())
}

#[test]
fn production_gate_example_is_parsed_as_written() {
    let template = production_gate_body().check_for_save(&roster(), &Actions::default()).unwrap();
    assert_eq!(template.quorum, production_gate().template.quorum);
    assert_eq!(template.scope, Scope::Environment);
    assert_eq!(template.actions, BTreeSet::from([Action::ReleaseDeploy]));
    assert!(!template.requester_can_approve && !template.allow_delegates, "off unless switched on");
    assert_eq!(template.approvers, None);
}

#[test]
fn an_omitted_field_takes_its_default() {
    let body: PolicyBody = serde_json::from_str(r#"{"name": "Gate", "scope": "project"}"#).unwrap();
    let template = body.check_for_save(&roster(), &Actions::default()).unwrap();
    assert_eq!(template.quorum, Default::default());
    assert_eq!((template.quorum.min_approvals, template.quorum.min_distinct_teams), (1, 0));
    assert!(template.conditions.always() && template.actions.is_empty());
}

#[test]
fn an_unknown_field_is_refused_at_every_depth() {
    let bodies = [
        r#"{"name": "x", "scope": "project", "quorom": {}}"#,
        r#"{"name": "x", "scope": "project", "quorum": {"minApproval": 2}}"#,
        r#"{"name": "x", "scope": "project", "conditions": {"requiresReason": true}}"#,
        r#"{"name": "x", "scope": "project", "approvers": {"members": []}}"#,
    ];
    for body in bodies {
        assert!(serde_json::from_str::<PolicyBody>(body).is_err(), "{body}");
    }
}

#[test]
fn empty_quorum_is_refused_on_save() {
    let nothing = QuorumBody { min_approvals: 0, ..QuorumBody::default() };
    assert_eq!(error_fields(&validate_quorum(nothing.clone()).unwrap_err()), ["quorum.minApprovals"]);
    let anything = [
        QuorumBody { min_approvals: 1, ..nothing.clone() },
        QuorumBody { min_distinct_teams: 1, ..nothing.clone() },
        QuorumBody { required_user_ids: vec!["ana@example.com".into()], ..nothing.clone() },
        QuorumBody { required_team_ids: vec!["SRE".into()], ..nothing.clone() },
        QuorumBody { required_org_roles: vec!["tech-lead".into()], ..nothing },
    ];
    for quorum in anything {
        assert!(validate_quorum(quorum.clone()).is_ok(), "{quorum:?}");
    }
}

#[test]
fn out_of_range_counts_are_refused() {
    for count in [-1, 1001, i64::MAX, i64::MIN] {
        let quorum = QuorumBody { min_approvals: count, min_distinct_teams: count, ..QuorumBody::default() };
        assert_eq!(
            error_fields(&validate_quorum(quorum).unwrap_err()),
            ["quorum.minApprovals", "quorum.minDistinctTeams"]
        );
    }
}

#[test]
fn start_and_end_hour_must_both_be_set_distinct_and_in_range() {
    let hours = |start_hour, end_hour| {
        validate_conditions(ConditionsBody { start_hour, end_hour, ..ConditionsBody::default() })
    };
    let refused = [
        ((Some(9), None), "conditions.endHour"),
        ((None, Some(9)), "conditions.startHour"),
        ((Some(9), Some(9)), "conditions.endHour"),
        ((Some(0), Some(0)), "conditions.endHour"),
        ((Some(24), Some(9)), "conditions.startHour"),
        ((Some(-1), Some(9)), "conditions.startHour"),
        ((Some(9), Some(25)), "conditions.endHour"),
        ((Some(256), Some(9)), "conditions.startHour"),
    ];
    for ((start, end), field) in refused {
        assert_eq!(error_fields(&hours(start, end).unwrap_err()), [field], "{start:?} {end:?}");
    }
    for (start, end) in [(18, 9), (0, 24), (18, 0), (23, 24)] {
        assert!(hours(Some(start), Some(end)).is_ok(), "{start} {end}");
    }
}

#[test]
fn invalid_time_zone_is_refused_instead_of_defaulting_to_utc() {
    let zone =
        |text: &str| validate_conditions(ConditionsBody { timezone: Some(text.into()), ..ConditionsBody::default() });
    for bad in ["Europe/Atlantis", "CEST?", "+03:00"] {
        assert_eq!(error_fields(&zone(bad).unwrap_err()), ["conditions.timezone"], "{bad}");
    }
    assert_eq!(zone("Europe/Istanbul").unwrap().conditions.timezone, Some(Tz::Europe__Istanbul));
    assert_eq!(zone(" europe/istanbul ").unwrap().conditions.timezone, Some(Tz::Europe__Istanbul));
    assert_eq!(zone("").unwrap().conditions.timezone, None, "the organization's");
}

#[test]
fn weekdays_and_time_match_accept_only_known_values() {
    let weekdays = vec!["Mon".into(), "FRIDAY".into(), "Mon".into()];
    let template = validate_conditions(ConditionsBody { weekdays, ..ConditionsBody::default() }).unwrap();
    assert_eq!(template.conditions.weekdays.len(), 2);
    let bad = ConditionsBody {
        weekdays: vec!["fryday".into()],
        time_match: Some("some".into()),
        ..ConditionsBody::default()
    };
    assert_eq!(error_fields(&validate_conditions(bad).unwrap_err()), ["conditions.weekdays", "conditions.timeMatch"]);
    let any = ConditionsBody { time_match: Some("any".into()), ..ConditionsBody::default() };
    assert_eq!(validate_conditions(any).unwrap().conditions.time_match, TimeMatch::Any);
}

#[test]
fn conditions_name_at_most_50_environments_of_at_most_63_characters() {
    let named = |names: Vec<String>| {
        validate_conditions(ConditionsBody { environments: names, ..ConditionsBody::default() })
            .map(|template| template.conditions.environments.len())
            .map_err(|errors| errors.0.into_iter().map(|error| (error.field, error.message)).collect::<Vec<_>>())
    };
    let many = |count: usize| (0..count).map(|number| format!("environment-{number}")).collect::<Vec<_>>();
    let refused = |message: &str| Err(vec![("conditions.environments".to_owned(), message.to_owned())]);
    assert_eq!(named(many(50)), Ok(50));
    assert_eq!(named(many(51)), refused("must be at most 50 names"));
    assert_eq!(named(vec!["é".repeat(63)]), Ok(1));
    assert_eq!(named(vec!["é".repeat(64)]), refused("must each be at most 63 characters"));
}

#[test]
fn approvers_resolve_by_id_name_or_email_and_unknown_ones_are_refused() {
    let approvers = |users: &[&str], teams: &[&str], org_roles: &[&str]| {
        let all = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect();
        let body = ApproversBody { users: all(users), teams: all(teams), org_roles: all(org_roles) };
        PolicyBody { approvers: Some(body), ..production_gate_body() }.check_for_save(&roster(), &Actions::default())
    };
    let found = approvers(&["Ana", "BO@example.com", &ANA.to_string()], &["sre", &SRE.to_string()], &["Tech-Lead"]);
    let expected = Approvers {
        users: BTreeSet::from([ANA, BO]),
        teams: BTreeSet::from([SRE]),
        org_roles: BTreeSet::from([TECH_LEAD]),
    };
    assert_eq!(found.unwrap().approvers, Some(expected));
    let errors = approvers(&["nobody"], &["nothing"], &[""]).unwrap_err();
    assert_eq!(error_fields(&errors), ["approvers.users", "approvers.teams", "approvers.orgRoles"]);
}

#[test]
fn all_validation_errors_are_reported_at_once() {
    let body = PolicyBody {
        name: " ".into(),
        scope: "galaxy".into(),
        actions: vec!["release.deplyo".into()],
        quorum: QuorumBody { required_team_ids: vec!["nothing".into()], ..QuorumBody::default() },
        conditions: ConditionsBody { environments: vec![" ".into()], start_hour: Some(3), ..ConditionsBody::default() },
        ..production_gate_body()
    };
    let errors = body.check_for_save(&roster(), &Actions::default()).unwrap_err();
    assert_eq!(
        error_fields(&errors),
        ["name", "scope", "actions", "quorum.requiredTeamIds", "conditions.environments", "conditions.endHour"]
    );
}

#[test]
fn text_with_a_nul_character_is_refused() {
    let body = PolicyBody { description: "a\0b".into(), ..production_gate_body() };
    assert_eq!(error_fields(&body.check_for_save(&roster(), &Actions::default()).unwrap_err()), ["description"]);
    let body = PolicyBody { name: "a\0b".into(), ..production_gate_body() };
    assert_eq!(error_fields(&body.check_for_save(&roster(), &Actions::default()).unwrap_err()), ["name"]);
}

#[test]
fn template_round_trips_through_the_editor_body() {
    let body = PolicyBody {
        approvers: Some(ApproversBody { users: vec!["Ana".into()], teams: vec![], org_roles: vec!["owner".into()] }),
        conditions: ConditionsBody {
            changes: vec!["destroy".into()],
            environments: vec!["production".into()],
            labels: BTreeMap::from([("tier".into(), LabelValues(vec!["critical".into()]))]),
            weekdays: vec!["sat".into()],
            start_hour: Some(18),
            end_hour: Some(0),
            timezone: Some("Europe/Istanbul".into()),
            time_match: Some("any".into()),
            require_reason: true,
            unknown_trigger: Some("allow".into()),
            during: Some("Weekend freeze".into()),
            require_ticket: Some(TicketRule { prefixes: vec!["CHG-".into()], link: None }),
        },
        stage: Some(2),
        wait_minutes: Some(30),
        require_success_in: Some(PromotionRule { environments: vec!["staging".into()], soak_minutes: Some(60) }),
        requester_can_approve: true,
        require_step_up: true,
        allow_delegates: true,
        allow_chat_approval: false,
        reminders: Some(RemindersBody {
            remind_after_hours: Some(4),
            escalate_after_hours: Some(24),
            escalate_to: Some("SRE".into()),
        }),
        ..production_gate_body()
    };
    let template = body.check_for_save(&roster(), &Actions::default()).unwrap();
    let again = PolicyBody::from_template(&template, &roster());
    assert_eq!(again.check_for_save(&roster(), &Actions::default()).unwrap(), template);
}

#[test]
fn except_actions_is_valid_only_without_an_action_list() {
    let check = |actions: &[&str], except: &[&str]| {
        let [actions, except_actions] = [actions, except].map(|keys| keys.iter().map(|key| (*key).into()).collect());
        PolicyBody { actions, except_actions: Some(except_actions), ..production_gate_body() }
            .check_for_save(&roster(), &Actions::default())
    };
    let template = check(&[], &["break_glass.initiate", "Environment.Policy_Update"]).unwrap();
    let left_out: Vec<_> = Action::BUILT_IN.into_iter().filter(|action| !template.protects(*action)).collect();
    assert_eq!(left_out, [Action::EnvironmentPolicyUpdate, Action::BreakGlassInitiate]);
    assert_eq!(
        PolicyBody::from_template(&template, &roster()).check_for_save(&roster(), &Actions::default()).unwrap(),
        template
    );

    let first_error = |checked: Result<Template, FieldErrors>| checked.unwrap_err().0.remove(0);
    let both = first_error(check(&["release.deploy"], &["break_glass.initiate"]));
    assert_eq!(both.field, "exceptActions");
    assert_eq!(both.message, "can't be combined with actions. Remove one of them");
    let all: Vec<&str> = Action::BUILT_IN.iter().map(Action::key).collect();
    assert_eq!(first_error(check(&[], &all)).field, "exceptActions");
    assert_eq!(first_error(check(&[], &["break-glass"])).field, "exceptActions");
}

#[test]
fn template_without_exceptions_omits_the_field_and_protects_all_actions() {
    let template = Template { actions: BTreeSet::new(), ..production_gate().template };
    let stored = serde_json::to_value(&template).unwrap();
    assert_eq!(stored.get("exceptActions"), None);
    let read: Template = serde_json::from_value(stored).unwrap();
    assert!(Action::BUILT_IN.into_iter().all(|action| read.protects(action)));
    let body = serde_json::to_value(PolicyBody::from_template(&read, &roster())).unwrap();
    assert_eq!(body["exceptActions"], serde_json::json!([]), "left out, it would mean the default");
}

#[test]
fn excluding_an_action_makes_a_policy_weaker() {
    let facts = facts();
    let old = Template { actions: BTreeSet::new(), ..production_gate().template };
    let new = Template { except_actions: RECOVERY_ACTIONS.into(), ..old.clone() };
    let place = [Place::Environment(PRODUCTION)];
    assert_eq!(compare(&old, &new, &place, &facts, noon()).change(), Change::Weaker);
    let field_change = changes(&old, &new, &roster(), &Actions::default()).remove(0);
    assert_eq!((field_change.field.as_str(), field_change.was.as_str()), ("Actions", "Every action"));
    assert_eq!(field_change.is, "Every action except starting break-glass and changing policies");
}

#[test]
fn all_five_presets_are_valid() {
    // Every organization has the built-in admin role, but the sample roster lacks it.
    let roster = roster();
    let admin = OrgRole {
        id: OrgRoleId(Uuid::from_u128(34)),
        name: "admin".into(),
        permissions: BTreeSet::new(),
        built_in: true,
    };
    let roles = roster.roles().cloned().chain([admin]);
    let roster = Roster::new(roster.members().cloned(), roster.teams().cloned(), roles);
    let names: Vec<_> = presets()
        .into_iter()
        .map(|preset| {
            assert!(preset.body.check_for_save(&roster, &Actions::default()).is_ok(), "{}", preset.key);
            preset.body.name
        })
        .collect();
    assert_eq!(
        names,
        [
            "Production Deploy Gate",
            "Off-Hours Change Gate",
            "Production Release Approval",
            "Cluster Operations",
            "Four Eyes for Security"
        ]
    );
}
