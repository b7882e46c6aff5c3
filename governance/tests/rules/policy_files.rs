//! Tests of policy files: exporting them, planning their changes, and validating them.

use crate::rules::fixtures::bind;
use governance::authoring::analysis::Change;
use governance::authoring::policy_file::{BindingEntry, Plan, PolicyFile, Verb};
use governance::policy::draft::ApproversBody;
use governance::policy::{Escalation, PolicySet, Quorum, Reminders};
use governance::samples::{EU_1, SRE, STAGING, facts, noon, policy, production_gate, roster};
use governance::{Action, Facts, FieldErrors, Mode, Place, Policy, Roster, Scope};

/// Returns facts with the production deployment policy, and a cluster policy in observe mode.
fn organization_facts() -> Facts {
    let mut facts = facts();
    facts.policies.policies[0].template.actions.insert(Action::ReleaseDeploy);
    let escalation = Some(Escalation { after: 24, to: SRE });
    facts.policies.policies[0].template.reminders = Some(Reminders { remind_after: Some(4), escalation });
    let light = policy(7, "Cluster Care", Scope::Cluster, Quorum::default());
    bind(&mut facts, 7, &light, Place::Cluster(EU_1), Mode::Observe);
    facts
}

/// Exports the organization's policy file and applies `change` to it.
fn edited_file(change: impl FnOnce(&mut PolicyFile)) -> PolicyFile {
    let mut file = PolicyFile::from_facts(&organization_facts());
    change(&mut file);
    file
}

fn plan(change: impl FnOnce(&mut PolicyFile)) -> Plan {
    edited_file(change).plan(&organization_facts(), noon()).unwrap()
}

fn plan_errors(change: impl FnOnce(&mut PolicyFile)) -> FieldErrors {
    edited_file(change).plan(&organization_facts(), noon()).unwrap_err()
}

/// Returns each planned change as its operation, policy name, bound resources, and whether it's weaker or stronger.
fn plan_steps(plan: &Plan) -> Vec<(Verb, &str, String, Option<Change>)> {
    let changes = plan.changes.iter();
    changes.map(|it| (it.change, it.policy.as_str(), it.places.join(", "), it.effect)).collect()
}

#[cfg(feature = "cases")]
#[test]
fn exported_file_uses_names_and_a_stable_order_and_omits_defaults() {
    let expected = "\
policies:
- name: Cluster Care
  scope: cluster
  exceptActions: []
  quorum:
    minApprovals: 1
- name: Production Deploy Gate
  scope: environment
  actions:
  - release.deploy
  quorum:
    minApprovals: 2
    minDistinctTeams: 2
    requiredTeamIds:
    - SRE
    requiredOrgRoles:
    - tech-lead
  reminders:
    remindAfterHours: 4
    escalateAfterHours: 24
    escalateTo: SRE
bindings:
- policy: Cluster Care
  cluster: eu-1
  mode: observe
- policy: Production Deploy Gate
  environment: api/production
";
    let file = PolicyFile::from_facts(&organization_facts());
    assert_eq!(file.to_yaml(), expected);
    assert_eq!(PolicyFile::read(expected), Ok(file));
}

#[cfg(feature = "cases")]
#[test]
fn parse_error_includes_the_line_and_field() {
    let parse_error = |text: &str| PolicyFile::read(text).unwrap_err().to_string();
    let with_typo = "policies:\n- name: Gate\n  scope: project\n  quorom: {}\nbindings: []\n";
    assert!(
        parse_error(with_typo).starts_with("4:3: document 1: policies[0].quorom: unknown field `quorom`"),
        "{}",
        parse_error(with_typo)
    );
    assert!(
        parse_error("policies: []\n").contains("missing field `bindings`"),
        "nothing is unbound by leaving out a key"
    );
    assert!(parse_error("").contains("the file is empty"));
    let two = "policies: []\nbindings: []\n---\npolicies: []\nbindings: []\n";
    assert!(parse_error(two).contains("only one document"), "{}", parse_error(two));
}

#[test]
fn file_that_matches_the_current_state_plans_no_changes() {
    assert_eq!(plan(|_| {}).changes, []);
}

#[test]
fn policy_missing_from_the_file_is_archived_and_unbound() {
    let plan = plan(|file| {
        file.policies.retain(|policy| policy.name != "Production Deploy Gate");
        file.bindings.retain(|binding| binding.policy != "Production Deploy Gate");
    });
    let gone = (Verb::Archive, "Production Deploy Gate", "api / production".to_owned(), Some(Change::Weaker));
    assert_eq!(plan_steps(&plan), [gone]);
    assert_eq!(plan.archives().collect::<Vec<_>>(), ["Production Deploy Gate"]);
}

#[test]
fn plan_warns_about_problems_in_the_policies_it_changes() {
    let warnings_for = |change: fn(&mut PolicyFile)| -> Vec<(String, String)> {
        plan(change).warnings.into_iter().map(|warning| (warning.code, warning.description)).collect()
    };
    // Expect two warnings: the environment doesn't exist, so the policy never applies.
    let typo_warnings = warnings_for(|file| file.policies[0].conditions.environments.push("Prodution".into()));
    let codes: Vec<&str> = typo_warnings.iter().map(|(code, _)| code.as_str()).collect();
    assert_eq!(codes, ["never-active", "unknown-environment"]);
    assert!(typo_warnings[1].1.ends_with("Did you mean production?"), "{}", typo_warnings[1].1);

    let nobody = |file: &mut PolicyFile| file.policies[0].approvers = Some(ApproversBody::default());
    let [(code, message)] = &warnings_for(nobody)[..] else { panic!("{:?}", warnings_for(nobody)) };
    assert!(code == "cannot-be-satisfied" && message.starts_with("Not enough people can approve this: "), "{message}");
    let sentence = plan(nobody).changes[0].description.clone().unwrap();
    assert!(sentence.contains("1 approval that no one can give"), "{sentence}");

    assert_eq!(warnings_for(|file| file.policies[0].description = "Fine".into()), []);
}

#[test]
fn plan_reports_the_effect_of_an_edit_on_strength_with_an_example() {
    let plan = plan(|file| file.policies[1].quorum.min_approvals = 1);
    assert_eq!(plan_steps(&plan), [(Verb::Save, "Production Deploy Gate", String::new(), Some(Change::Same))]);
    assert_eq!(plan.changes[0].version, Some(2));
    let [field] = &plan.changes[0].fields[..] else { panic!("{:?}", plan.changes[0].fields) };
    assert_eq!((field.field.as_str(), field.was.as_str(), field.is.as_str()), ("Approvals", "2", "1"));
    let plan = self::plan(|file| file.policies[1].quorum.min_distinct_teams = 0);
    assert_eq!(plan.changes[0].effect, Some(Change::Weaker), "two of one team are enough now");
    assert_eq!(plan.changes[0].examples.len(), 1);
    let plan = self::plan(|file| file.policies[1].actions.clear());
    assert_eq!(plan.changes[0].effect, Some(Change::Stronger));
}

#[test]
fn reminder_change_is_planned_and_does_not_affect_strength() {
    let plan = plan(|file| file.policies[1].reminders = None);
    assert_eq!(plan_steps(&plan), [(Verb::Save, "Production Deploy Gate", String::new(), Some(Change::Same))]);
    let fields: Vec<_> =
        plan.changes[0].fields.iter().map(|field| format!("{}: {} -> {}", field.field, field.was, field.is)).collect();
    assert_eq!(fields, ["Reminder: After 4 hours -> None", "Escalation: SRE is notified after 24 hours -> None"]);
    let refusal = plan_errors(|file| {
        let reminders = file.policies[1].reminders.as_mut().unwrap();
        reminders.escalate_to = Some("galaxy".into());
    });
    assert!(format!("{refusal:?}").contains("team `galaxy` not found"), "{refusal:?}");
}

#[test]
fn new_version_of_a_policy_that_is_enforced_nowhere_has_no_effect() {
    // The policy is in observe mode.
    let plan = plan(|file| file.policies[0].quorum.min_approvals = 2);
    assert_eq!(plan_steps(&plan), [(Verb::Save, "Cluster Care", String::new(), None)]);
    assert_eq!((plan.changes[0].fields.len(), plan.changes[0].examples.as_slice()), (1, &[][..]));
    // The same file also unbinds the policy.
    let plan = self::plan(|file| {
        file.policies[1].quorum.min_distinct_teams = 0;
        file.bindings.remove(1);
    });
    let saved = plan.changes.iter().find(|it| it.change == Verb::Save).unwrap();
    assert_eq!((saved.effect, saved.examples.as_slice()), (None, &[][..]));
}

#[test]
fn plan_adds_and_removes_bindings_and_changes_their_mode() {
    let plan = plan(|file| {
        file.bindings[0].mode = Mode::Enforce;
        file.bindings[1].environment = Some("api/Staging".to_owned());
    });
    let gate = "Production Deploy Gate";
    assert_eq!(
        plan_steps(&plan),
        [
            (Verb::Unbind, gate, "api / production".to_owned(), Some(Change::Weaker)),
            (Verb::SetMode, "Cluster Care", "eu-1".to_owned(), Some(Change::Stronger)),
            (Verb::Bind, gate, "api / staging".to_owned(), Some(Change::Stronger)),
        ]
    );
}

#[test]
fn a_policy_changes_its_scope_together_with_its_bindings() {
    let file = edited_file(|file| {
        file.policies[1].scope = "project".to_owned();
        file.bindings[1] =
            BindingEntry { policy: "Production Deploy Gate".into(), project: Some("api".into()), ..Default::default() };
    });
    let before = organization_facts();
    let set = file.changes(&before, uuid::Uuid::nil).unwrap();
    let after = Facts { policies: set.apply(&before).unwrap().policies.into(), ..before };
    assert_eq!(PolicyFile::from_facts(&after), file);
}

#[test]
fn unknown_names_are_rejected_with_their_field_path() {
    let team = plan_errors(|file| file.policies[1].quorum.required_team_ids.push("SRF".to_owned()));
    assert_eq!(team.message_for("policies[1].quorum.requiredTeamIds"), Some("team `SRF` not found"));
    let place = plan_errors(|file| file.bindings[1].environment = Some("api/prod".to_owned()));
    let message = place.message_for("bindings[1].environment").unwrap();
    assert!(
        message.contains("environment `api/prod` not found: this organization has") && message.contains("api/staging"),
        "{message}"
    );
    let policy = plan_errors(|file| file.bindings[0].policy = "Gate".to_owned());
    assert!(policy.message_for("bindings[0].policy").unwrap().contains("this file has Cluster Care"));
    let scope = plan_errors(|file| {
        file.bindings[0].cluster = None;
        file.bindings[0].organization = Some(true);
    });
    assert!(scope.message_for("bindings[0].organization").unwrap().contains("has the scope cluster"));
}

#[test]
fn duplicate_policies_and_bindings_are_rejected() {
    let policy = plan_errors(|file| file.policies.push(file.policies[0].clone()));
    assert!(policy.message_for("policies[2].name").unwrap().contains("`Cluster Care` is the name of another policy"));
    let binding = plan_errors(|file| file.bindings.push(file.bindings[1].clone()));
    assert!(binding.message_for("bindings[2]").unwrap().contains("already bound there"));
    let both = plan_errors(|file| file.bindings[1].organization = Some(true));
    assert!(both.message_for("bindings[1]").unwrap().contains("exactly one"));
}

#[test]
fn policy_with_a_deleted_team_can_stay_unchanged_but_cannot_be_copied() {
    let teams = roster().teams().filter(|team| team.name != "SRE").cloned().collect::<Vec<_>>();
    let facts = Facts {
        roster: Roster::new(roster().members().cloned(), teams, roster().roles().cloned()),
        ..organization_facts()
    };
    let file = PolicyFile::from_facts(&facts);
    assert_eq!(file.plan(&facts, noon()).unwrap().changes, []);
    let empty = Facts { policies: PolicySet::default().into(), ..facts };
    assert!(file.plan(&empty, noon()).unwrap_err().message_for("policies[1].quorum.requiredTeamIds").is_some());
}

#[test]
fn plan_base_digest_changes_when_the_policies_change() {
    let before = organization_facts();
    let mut after = organization_facts();
    let gate: Policy = production_gate();
    bind(&mut after, 8, &gate, Place::Environment(STAGING), Mode::Enforce);
    assert_ne!(PolicyFile::from_facts(&before).digest(), PolicyFile::from_facts(&after).digest());
    assert_eq!(plan(|_| {}).base, PolicyFile::from_facts(&before).digest());
}
