//! Tests of an organization's custom actions: changing them, and the checks that stop a change from evading policies.

use crate::cast::{IN_PRODUCTION, approvals, codes, needs_with, opened};
use governance::action::{ActionBody, Actions, CustomAction};
use governance::changes::Obstacle;
use governance::event::Happening;
use governance::ids::TemplateId;
use governance::policy::{Change, ChangeSet};
use governance::policy_file::{PolicyFile, Verb};
use governance::resources::Freeze;
use governance::samples::{API, BO, PRODUCTION, facts_with, noon, policy, request_input};
use governance::{Action, Facts, FieldErrors, Place, Policy, Request, Scope};
use uuid::Uuid;

fn body(key: &str) -> ActionBody {
    ActionBody { key: key.to_owned(), ..ActionBody::default() }
}

fn action(key: &str) -> CustomAction {
    body(key).check().unwrap()
}

/// Returns a custom action with these target kinds.
fn aimed(key: &str, targets: &[&str]) -> CustomAction {
    let targets = targets.iter().map(|target| (*target).to_owned()).collect();
    ActionBody { targets, ..body(key) }.check().unwrap()
}

fn having(facts: Facts, actions: impl IntoIterator<Item = CustomAction>) -> Facts {
    Facts { directory: facts.directory.clone().with_actions(Actions::new(actions)), ..facts }
}

fn frozen(facts: Facts) -> Facts {
    let mut environment = facts.directory.environment(PRODUCTION).unwrap().clone();
    environment.freeze = Some(Freeze { at: noon(), by: BO, reason: "Quarter end".to_owned() });
    Facts { directory: facts.directory.clone().with_environment(environment), ..facts }
}

/// Returns a policy that protects only `action`.
fn naming(action: Action) -> Policy {
    needs_with(1, |gate| gate.template.actions = [action].into())
}

/// Applies one change and returns its events, or the obstacle that prevents it.
fn made(facts: &Facts, change: Change) -> Result<Vec<Happening>, Obstacle> {
    let applied = ChangeSet::from(change).applied(facts)?;
    Ok(applied.steps.into_iter().map(|step| step.happening).collect())
}

fn changed(facts: &Facts, after: &CustomAction) -> Result<Vec<Happening>, Obstacle> {
    let base = facts.directory.actions().own(after.definition.action).unwrap().digest();
    made(facts, Change::ChangeAction { action: after.clone(), base })
}

#[test]
fn an_action_is_created_once_and_archived_and_restored() {
    let terraform = action("terraform.apply");
    let key = terraform.definition.action;
    let none = facts_with([]);
    let create = || Change::CreateAction { action: terraform.clone() };
    assert_eq!(made(&none, create()), Ok(vec![Happening::ActionCreated]));
    let there = having(none.clone(), [terraform.clone()]);
    assert!(matches!(made(&there, create()), Err(Obstacle::Field("key", _))));
    assert_eq!(made(&there, Change::RestoreAction { action: key }), Ok(Vec::new()));
    assert_eq!(made(&there, Change::ArchiveAction { action: key }), Ok(vec![Happening::ActionArchived]));
    let archived = having(none.clone(), [CustomAction { archived: true, ..terraform.clone() }]);
    assert_eq!(made(&archived, Change::RestoreAction { action: key }), Ok(vec![Happening::ActionRestored]));
    let Err(Obstacle::Field("key", says)) = made(&archived, create()) else { panic!("expected an error on the key") };
    assert!(says.contains("Restore"), "{says}");
    assert_eq!(made(&none, Change::ArchiveAction { action: key }), Err(Obstacle::Gone("action")));
    let built_in = made(&none, Change::ArchiveAction { action: Action::ReleaseDeploy });
    assert_eq!(built_in.unwrap_err().says(), "release.deploy is built in and can't be changed");
}

#[test]
fn a_change_tells_what_differs_and_overwrites_no_other() {
    let (before, other) = (action("terraform.apply"), action("database.migrate"));
    let facts = having(facts_with([]), [before.clone(), other.clone()]);
    let after = ActionBody {
        name: "Apply".into(),
        risk: "critical".into(),
        blocked_by_freeze: Some(false),
        payload_schema: Some(serde_json::json!({ "type": "object" })),
        ..body("terraform.apply")
    };
    let after = after.check().unwrap();
    let change = "renamed the action from Terraform Apply to Apply; changed the verb from Terraform Apply on to Apply on; \
                  changed the risk from high to critical; let it run during freezes; added a payload schema";
    assert_eq!(changed(&facts, &after), Ok(vec![Happening::ActionChanged { change: change.to_owned() }]));
    assert_eq!(changed(&facts, &before), Ok(Vec::new()));
    let stale = made(&facts, Change::ChangeAction { action: after, base: other.digest() }).unwrap_err();
    assert!(stale.says().starts_with("someone else changed terraform.apply"), "{}", stale.says());
}

#[test]
fn an_action_that_a_policy_names_is_not_archived() {
    let own = action("terraform.apply");
    let key = own.definition.action;
    let except = needs_with(1, |gate| gate.template.except_actions = [key].into());
    for gate in [naming(key), except] {
        let facts = having(facts_with([(gate, Place::Organization)]), [own.clone()]);
        let says = made(&facts, Change::ArchiveAction { action: key }).unwrap_err().says();
        assert_eq!(says, "Gate names terraform.apply. Remove it from that policy first");
    }
    let every = having(facts_with([(needs_with(1, |_| {}), Place::Organization)]), [own]);
    assert!(made(&every, Change::ArchiveAction { action: key }).is_ok());
}

#[test]
fn a_policy_names_only_actions_that_are_there() {
    let own = action("terraform.apply");
    let key = own.definition.action;
    let create = Change::Create { policy: TemplateId(Uuid::from_u128(7)), template: naming(key).template };
    let none = facts_with([]);
    assert!(made(&none, create.clone()).unwrap_err().says().starts_with("unknown action `terraform.apply`"));
    let archived = having(none.clone(), [CustomAction { archived: true, ..own.clone() }]);
    assert!(made(&archived, create.clone()).unwrap_err().says().contains("is archived"));
    let both = ChangeSet { changes: vec![Change::CreateAction { action: own.clone() }, create] };
    assert_eq!(both.applied(&none).unwrap().actions.own(key), Some(&own));
    assert!(both.touches(&none).is_empty(), "nothing is gated by it yet");
    let planned = both.planned(&none, noon());
    assert_eq!(planned[0].headline(), "Create the action Terraform Apply (terraform.apply)");
    assert!(planned[1].says.as_ref().unwrap().starts_with("Terraform Apply actions need"), "{:?}", planned[1].says);
}

#[test]
fn another_kind_of_target_leads_out_of_no_guarded_policy() {
    let all = |scope| policy(1, "Gate", scope, approvals(1));
    let at_production = facts_with([(all(Scope::Environment), IN_PRODUCTION)]);
    let at_project = facts_with([(all(Scope::Project), Place::Project(API))]);
    let everywhere = facts_with([(all(Scope::Organization), Place::Organization)]);
    let alone = facts_with([(naming(action("own").definition.action), Place::Organization)]);
    let cases: [(&Facts, &[&str], &[&str], bool); 8] = [
        (&at_production, &["environment"], &["environment", "project"], false),
        (&at_production, &["environment"], &["cluster"], false),
        (&at_production, &["environment"], &["organization"], false),
        (&at_production, &["environment", "project"], &["environment"], true),
        (&at_project, &["environment"], &["environment", "project"], true),
        (&at_project, &["project"], &["project", "organization"], false),
        (&everywhere, &["environment"], &["organization"], true),
        // No policy protects policy changes, so this change is allowed.
        (&alone, &["environment"], &["organization"], true),
    ];
    for (facts, before, after, allowed) in cases {
        let facts = having(facts.clone(), [aimed("own", before)]);
        let done = changed(&facts, &aimed("own", after));
        assert_eq!(done.is_ok(), allowed, "{before:?} to {after:?}: {done:?}");
        if let Err(obstacle) = done {
            assert!(obstacle.says().contains("could get around Gate at"), "{}", obstacle.says());
        }
    }
}

#[test]
fn a_freeze_stays_one_while_it_lasts() {
    let free = ActionBody { blocked_by_freeze: Some(false), ..body("own") }.check().unwrap();
    let thawed = having(facts_with([]), [action("own")]);
    assert!(changed(&thawed, &free).is_ok());
    let says = changed(&frozen(thawed), &free).unwrap_err().says();
    assert_eq!(says, "api / production is frozen, which blocks own. Unfreeze it first");
    assert!(changed(&frozen(having(facts_with([]), [free])), &action("own")).is_ok(), "it can block more");
}

#[test]
fn a_request_keeps_the_meaning_with_which_it_was_opened() {
    let free = ActionBody { blocked_by_freeze: Some(false), ..body("own") }.check().unwrap();
    let key = free.definition.action;
    let claimable = |before: &CustomAction, after: &CustomAction| {
        let facts = having(facts_with([]), [before.clone()]);
        let input = governance::request::RequestInput { action: key, ..request_input() };
        let request = Request::open(input, &facts, noon()).unwrap().request;
        let later = frozen(having(facts, [after.clone()]));
        codes(&request.claim_violations(&later, noon())).into_iter().map(str::to_owned).collect::<Vec<_>>()
    };
    assert_eq!(claimable(&action("own"), &free), ["environment-frozen"]);
    assert_eq!(claimable(&free, &action("own")), Vec::<String>::new());
    let built_in = opened(&facts_with([]));
    assert_eq!(codes(&built_in.claim_violations(&frozen(facts_with([])), noon())), ["environment-frozen"]);
}

/// Edits the exported policy file, and returns each planned change as its operation and name.
fn planned(facts: &Facts, change: impl FnOnce(&mut PolicyFile)) -> Result<Vec<(Verb, String)>, FieldErrors> {
    let mut file = PolicyFile::of(facts);
    change(&mut file);
    let plan = file.plan(facts, noon())?;
    Ok(plan.changes.into_iter().map(|planned| (planned.change, planned.policy)).collect())
}

#[test]
fn a_file_defines_changes_restores_and_archives_actions() {
    let old = CustomAction { archived: true, ..action("old") };
    let facts = having(facts_with([]), [action("terraform.apply"), action("gone"), old]);
    assert_eq!(PolicyFile::of(&facts).actions, Some(vec![body("gone"), body("terraform.apply")]));
    let other = ActionBody { risk: "medium".to_owned(), ..body("terraform.apply") };
    let named = vec![body("new"), body("old"), other];
    let plan = planned(&facts, |file| file.actions = Some(named)).unwrap();
    let expected = [
        (Verb::CreateAction, "New"),
        (Verb::RestoreAction, "Old"),
        (Verb::ChangeAction, "Terraform Apply"),
        (Verb::ArchiveAction, "Gone"),
    ];
    assert_eq!(plan, expected.map(|(verb, name)| (verb, name.to_owned())));
    assert_eq!(planned(&facts, |file| file.actions = None), Ok(Vec::new()));
    assert_eq!(planned(&facts, |file| file.actions = Some(Vec::new())).unwrap().len(), 2);
    assert_eq!(PolicyFile::of(&facts_with([])).actions, None);
}

#[test]
fn a_file_can_define_an_action_and_protect_it() {
    let facts = facts_with([]);
    let define = |file: &mut PolicyFile| {
        let mut gate = governance::samples::production_gate_body();
        gate.actions = vec!["terraform.apply".to_owned()];
        file.policies.push(gate);
        file.actions = Some(vec![body("terraform.apply")]);
    };
    let plan = planned(&facts, define).unwrap();
    assert_eq!(plan.iter().map(|(verb, _)| *verb).collect::<Vec<_>>(), [Verb::CreateAction, Verb::Create]);
    let unknown = planned(&facts, |file| {
        define(file);
        file.actions = None;
    });
    assert!(unknown.unwrap_err().of("policies[0].actions").unwrap().starts_with("unknown action"));
}

#[test]
fn each_thing_that_is_wrong_with_the_actions_of_a_file_is_told_at_its_place() {
    let own = action("terraform.apply");
    let facts = having(facts_with([(naming(own.definition.action), Place::Organization)]), [own]);
    let refused = |actions: Vec<ActionBody>| {
        let errors = planned(&facts, |file| file.actions = Some(actions)).unwrap_err();
        errors.0.into_iter().map(|error| error.field).collect::<Vec<_>>()
    };
    assert_eq!(refused(Vec::new()), ["policies[0].actions"], "it is gone, and a policy names it");
    let wrong = ActionBody { risk: "huge".to_owned(), ..body("terraform.apply") };
    assert_eq!(refused(vec![body("release.deploy"), wrong]), ["actions[0].key", "actions[1].risk"]);
    assert_eq!(refused(vec![body("terraform.apply"), body("Terraform.Apply")]), ["actions[1].key"]);
    let free = ActionBody { blocked_by_freeze: Some(false), ..body("terraform.apply") };
    let frozen = frozen(facts.clone());
    let errors = planned(&frozen, |file| file.actions = Some(vec![free])).unwrap_err();
    assert!(errors.of("actions").unwrap().contains("is frozen"), "{errors:?}");
}
