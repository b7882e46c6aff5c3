//! Tests of an organization's custom actions: changing them, and the checks that stop a change from evading policies.

use crate::rules::fixtures::{IN_PRODUCTION, approvals, custom_policy, open_request, violation_codes};
use governance::authoring::changes::ChangeError;
use governance::authoring::policy_file::{PolicyFile, Verb};
use governance::event::EventDetail;
use governance::ids::TemplateId;
use governance::organization::action::{ActionBody, Actions, CustomAction};
use governance::organization::resources::Freeze;
use governance::policy::{Change, ChangeSet};
use governance::samples::{API, BO, PRODUCTION, facts_with, noon, policy, request_input};
use governance::{Action, Facts, FieldErrors, Place, Policy, Request, Scope};
use uuid::Uuid;

fn action_body(key: &str) -> ActionBody {
    ActionBody { key: key.to_owned(), ..ActionBody::default() }
}

fn custom_action(key: &str) -> CustomAction {
    action_body(key).check().unwrap()
}

fn action_with_targets(key: &str, targets: &[&str]) -> CustomAction {
    let targets = targets.iter().map(|target| (*target).to_owned()).collect();
    ActionBody { targets, ..action_body(key) }.check().unwrap()
}

fn with_custom_actions(facts: Facts, actions: impl IntoIterator<Item = CustomAction>) -> Facts {
    Facts { resources: facts.resources.clone().with_actions(Actions::new(actions)), ..facts }
}

fn with_production_frozen(facts: Facts) -> Facts {
    let mut environment = facts.resources.environment(PRODUCTION).unwrap().clone();
    environment.freeze = Some(Freeze { at: noon(), by: BO, reason: "Quarter end".to_owned() });
    Facts { resources: facts.resources.clone().with_environment(environment), ..facts }
}

fn policy_for_action(action: Action) -> Policy {
    custom_policy(1, |gate| gate.template.actions = [action].into())
}

/// Applies one change and returns its events, or the reason why it's refused.
fn apply_change(facts: &Facts, change: Change) -> Result<Vec<EventDetail>, ChangeError> {
    let applied = ChangeSet::from(change).apply(facts)?;
    Ok(applied.steps.into_iter().map(|step| step.detail).collect())
}

fn update_action(facts: &Facts, after: &CustomAction) -> Result<Vec<EventDetail>, ChangeError> {
    let base = facts.resources.actions().custom_for(after.definition.action).unwrap().digest();
    apply_change(facts, Change::ChangeAction { action: after.clone(), base })
}

#[test]
fn action_can_be_created_once_then_archived_and_restored() {
    let terraform = custom_action("terraform.apply");
    let key = terraform.definition.action;
    let empty = facts_with([]);
    let create = || Change::CreateAction { action: terraform.clone() };
    assert_eq!(apply_change(&empty, create()), Ok(vec![EventDetail::ActionCreated]));
    let existing = with_custom_actions(empty.clone(), [terraform.clone()]);
    assert!(matches!(apply_change(&existing, create()), Err(ChangeError::Field("key", _))));
    assert_eq!(apply_change(&existing, Change::RestoreAction { action: key }), Ok(Vec::new()));
    assert_eq!(apply_change(&existing, Change::ArchiveAction { action: key }), Ok(vec![EventDetail::ActionArchived]));
    let archived = with_custom_actions(empty.clone(), [CustomAction { archived: true, ..terraform.clone() }]);
    assert_eq!(apply_change(&archived, Change::RestoreAction { action: key }), Ok(vec![EventDetail::ActionRestored]));
    let Err(ChangeError::Field("key", message)) = apply_change(&archived, create()) else {
        panic!("expected an error on the key")
    };
    assert!(message.contains("Restore"), "{message}");
    assert_eq!(apply_change(&empty, Change::ArchiveAction { action: key }), Err(ChangeError::Gone("action")));
    let built_in = apply_change(&empty, Change::ArchiveAction { action: Action::ReleaseDeploy });
    assert_eq!(built_in.unwrap_err().message(), "release.deploy is built in and can't be changed");
}

#[test]
fn update_describes_the_differences_and_is_refused_after_a_concurrent_edit() {
    let (before, other) = (custom_action("terraform.apply"), custom_action("database.migrate"));
    let facts = with_custom_actions(facts_with([]), [before.clone(), other.clone()]);
    let after = ActionBody {
        name: "Apply".into(),
        risk: "critical".into(),
        blocked_by_freeze: Some(false),
        payload_schema: Some(serde_json::json!({ "type": "object" })),
        ..action_body("terraform.apply")
    };
    let after = after.check().unwrap();
    let change = "renamed the action from Terraform Apply to Apply; changed the verb from Terraform Apply on to Apply on; \
                  changed the risk from high to critical; let it run during freezes; \
                  added the payload schema {\"type\":\"object\"}";
    assert_eq!(update_action(&facts, &after), Ok(vec![EventDetail::ActionChanged { change: change.to_owned() }]));
    assert_eq!(update_action(&facts, &before), Ok(Vec::new()));
    let stale = apply_change(&facts, Change::ChangeAction { action: after, base: other.digest() }).unwrap_err();
    assert!(stale.message().starts_with("someone else changed terraform.apply"), "{}", stale.message());
}

#[test]
fn action_referenced_by_a_policy_cannot_be_archived() {
    let own = custom_action("terraform.apply");
    let key = own.definition.action;
    let except = custom_policy(1, |gate| gate.template.except_actions = [key].into());
    for gate in [policy_for_action(key), except] {
        let facts = with_custom_actions(facts_with([(gate, Place::Organization)]), [own.clone()]);
        let message = apply_change(&facts, Change::ArchiveAction { action: key }).unwrap_err().message();
        assert_eq!(message, "Gate names terraform.apply. Remove it from that policy first");
    }
    let every = with_custom_actions(facts_with([(custom_policy(1, |_| {}), Place::Organization)]), [own]);
    assert!(apply_change(&every, Change::ArchiveAction { action: key }).is_ok());
}

#[test]
fn policy_cannot_reference_an_unknown_or_archived_action() {
    let own = custom_action("terraform.apply");
    let key = own.definition.action;
    let create = Change::Create { policy: TemplateId(Uuid::from_u128(7)), template: policy_for_action(key).template };
    let none = facts_with([]);
    assert!(apply_change(&none, create.clone()).unwrap_err().message().starts_with("unknown action `terraform.apply`"));
    let archived = with_custom_actions(none.clone(), [CustomAction { archived: true, ..own.clone() }]);
    assert!(apply_change(&archived, create.clone()).unwrap_err().message().contains("is archived"));
    let both = ChangeSet { changes: vec![Change::CreateAction { action: own.clone() }, create] };
    assert_eq!(both.apply(&none).unwrap().actions.custom_for(key), Some(&own));
    assert!(both.affected_targets(&none).is_empty(), "nothing is gated by it yet");
    let planned = both.planned(&none, noon());
    assert_eq!(planned[0].headline(), "Create the action Terraform Apply (terraform.apply)");
    assert!(
        planned[1].description.as_ref().unwrap().starts_with("Terraform Apply actions need"),
        "{:?}",
        planned[1].description
    );
}

#[test]
fn changing_target_kinds_cannot_escape_a_protected_policy() {
    let all = |scope| policy(1, "Gate", scope, approvals(1));
    let at_production = facts_with([(all(Scope::Environment), IN_PRODUCTION)]);
    let at_project = facts_with([(all(Scope::Project), Place::Project(API))]);
    let everywhere = facts_with([(all(Scope::Organization), Place::Organization)]);
    let alone = facts_with([(policy_for_action(custom_action("own").definition.action), Place::Organization)]);
    let cases: [(&Facts, &[&str], &[&str], bool); 8] = [
        (&at_production, &["environment"], &["environment", "project"], false),
        // The cluster has the policies of production, which it hosts.
        (&at_production, &["environment"], &["cluster"], true),
        (&at_production, &["environment"], &["organization"], false),
        (&at_production, &["environment", "project"], &["environment"], true),
        (&at_project, &["environment"], &["environment", "project"], true),
        (&at_project, &["project"], &["project", "organization"], false),
        (&everywhere, &["environment"], &["organization"], true),
        // No policy protects policy changes, so this change is allowed.
        (&alone, &["environment"], &["organization"], true),
    ];
    for (facts, before, after, allowed) in cases {
        let facts = with_custom_actions(facts.clone(), [action_with_targets("own", before)]);
        let done = update_action(&facts, &action_with_targets("own", after));
        assert_eq!(done.is_ok(), allowed, "{before:?} to {after:?}: {done:?}");
        if let Err(obstacle) = done {
            assert!(obstacle.message().contains("could get around Gate at"), "{}", obstacle.message());
        }
    }
}

#[test]
fn action_cannot_be_exempted_from_freezes_during_a_freeze() {
    let free = ActionBody { blocked_by_freeze: Some(false), ..action_body("own") }.check().unwrap();
    let thawed = with_custom_actions(facts_with([]), [custom_action("own")]);
    assert!(update_action(&thawed, &free).is_ok());
    let message = update_action(&with_production_frozen(thawed), &free).unwrap_err().message();
    assert_eq!(message, "api / production is frozen, which blocks own. Unfreeze it first");
    assert!(
        update_action(&with_production_frozen(with_custom_actions(facts_with([]), [free])), &custom_action("own"))
            .is_ok(),
        "it can block more"
    );
}

#[test]
fn request_keeps_the_action_definition_it_was_opened_with() {
    let free = ActionBody { blocked_by_freeze: Some(false), ..action_body("own") }.check().unwrap();
    let key = free.definition.action;
    let claimable = |before: &CustomAction, after: &CustomAction| {
        let facts = with_custom_actions(facts_with([]), [before.clone()]);
        let input = governance::request::RequestInput { action: key, ..request_input() };
        let request = Request::open(input, &facts, noon()).unwrap().request;
        let later = with_production_frozen(with_custom_actions(facts, [after.clone()]));
        violation_codes(&request.claim_violations(&later, noon())).into_iter().map(str::to_owned).collect::<Vec<_>>()
    };
    assert_eq!(claimable(&custom_action("own"), &free), ["environment-frozen"]);
    assert_eq!(claimable(&free, &custom_action("own")), Vec::<String>::new());
    let built_in = open_request(&facts_with([]));
    assert_eq!(
        violation_codes(&built_in.claim_violations(&with_production_frozen(facts_with([])), noon())),
        ["environment-frozen"]
    );
}

/// Edits the exported policy file, and returns each planned change as its operation and name.
fn plan_file_edit(facts: &Facts, change: impl FnOnce(&mut PolicyFile)) -> Result<Vec<(Verb, String)>, FieldErrors> {
    let mut file = PolicyFile::from_facts(facts);
    change(&mut file);
    let plan = file.plan(facts, noon())?;
    Ok(plan.changes.into_iter().map(|planned| (planned.change, planned.policy)).collect())
}

#[test]
fn a_file_defines_changes_restores_and_archives_actions() {
    let old = CustomAction { archived: true, ..custom_action("old") };
    let facts = with_custom_actions(facts_with([]), [custom_action("terraform.apply"), custom_action("gone"), old]);
    assert_eq!(PolicyFile::from_facts(&facts).actions, Some(vec![action_body("gone"), action_body("terraform.apply")]));
    let other = ActionBody { risk: "medium".to_owned(), ..action_body("terraform.apply") };
    let named = vec![action_body("new"), action_body("old"), other];
    let plan = plan_file_edit(&facts, |file| file.actions = Some(named)).unwrap();
    let expected = [
        (Verb::CreateAction, "New"),
        (Verb::RestoreAction, "Old"),
        (Verb::ChangeAction, "Terraform Apply"),
        (Verb::ArchiveAction, "Gone"),
    ];
    assert_eq!(plan, expected.map(|(verb, name)| (verb, name.to_owned())));
    assert_eq!(plan_file_edit(&facts, |file| file.actions = None), Ok(Vec::new()));
    assert_eq!(plan_file_edit(&facts, |file| file.actions = Some(Vec::new())).unwrap().len(), 2);
    assert_eq!(PolicyFile::from_facts(&facts_with([])).actions, None);
}

#[test]
fn a_file_can_define_an_action_and_protect_it() {
    let facts = facts_with([]);
    let define = |file: &mut PolicyFile| {
        let mut gate = governance::samples::production_gate_body();
        gate.actions = vec!["terraform.apply".to_owned()];
        file.policies.push(gate);
        file.actions = Some(vec![action_body("terraform.apply")]);
    };
    let plan = plan_file_edit(&facts, define).unwrap();
    assert_eq!(plan.iter().map(|(verb, _)| *verb).collect::<Vec<_>>(), [Verb::CreateAction, Verb::Create]);
    let unknown = plan_file_edit(&facts, |file| {
        define(file);
        file.actions = None;
    });
    assert!(unknown.unwrap_err().message_for("policies[0].actions").unwrap().starts_with("unknown action"));
}

#[test]
fn invalid_actions_in_a_file_are_reported_with_their_field_path() {
    let own = custom_action("terraform.apply");
    let facts =
        with_custom_actions(facts_with([(policy_for_action(own.definition.action), Place::Organization)]), [own]);
    let refused = |actions: Vec<ActionBody>| {
        let errors = plan_file_edit(&facts, |file| file.actions = Some(actions)).unwrap_err();
        errors.0.into_iter().map(|error| error.field).collect::<Vec<_>>()
    };
    assert_eq!(refused(Vec::new()), ["policies[0].actions"], "it is gone, and a policy names it");
    let wrong = ActionBody { risk: "huge".to_owned(), ..action_body("terraform.apply") };
    assert_eq!(refused(vec![action_body("release.deploy"), wrong]), ["actions[0].key", "actions[1].risk"]);
    assert_eq!(refused(vec![action_body("terraform.apply"), action_body("Terraform.Apply")]), ["actions[1].key"]);
    let free = ActionBody { blocked_by_freeze: Some(false), ..action_body("terraform.apply") };
    let frozen = with_production_frozen(facts.clone());
    let errors = plan_file_edit(&frozen, |file| file.actions = Some(vec![free])).unwrap_err();
    assert!(errors.message_for("actions").unwrap().contains("is frozen"), "{errors:?}");
}
