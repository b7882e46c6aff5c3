//! Whether an action on a target needs someone else's approval (docs/reference/rules.md, section 19).

use governance::authoring::analysis::{ApprovalNeed, Protection, ProtectionAnalysis};
use governance::authoring::changes::binding_options;
use governance::policy::{Change, ChangeSet, Quorum};
use governance::samples::{self, noon};
use governance::{Action, Facts, Mode, Place, Policy, Scope, Target};
use serde_json::{Value, json};

/// Returns a policy that needs one approval, with some fields of its stored form replaced.
fn policy(number: u128, fields: Value) -> Policy {
    fn merge(stored: &mut Value, fields: Value) {
        match fields {
            Value::Object(fields) => fields.into_iter().for_each(|(name, value)| merge(&mut stored[name], value)),
            other => *stored = other,
        }
    }
    let mut policy = samples::policy(number, &format!("Policy {number}"), Scope::Organization, Quorum::default());
    let mut stored = json!(policy.template);
    merge(&mut stored, fields);
    policy.template = serde_json::from_value(stored).unwrap();
    policy
}

fn bound(all: impl IntoIterator<Item = Value>) -> Facts {
    samples::facts_with(all.into_iter().zip(1..).map(|(fields, number)| (policy(number, fields), Place::Organization)))
}

fn production(facts: &Facts) -> Target {
    Target::for_environment(facts.resources.find_environment_path("api/production").unwrap())
}

fn deploying(facts: &Facts) -> Protection {
    ProtectionAnalysis::new(facts, noon()).protection(Action::ReleaseDeploy, production(facts))
}

fn hours(start: u8, end: u8) -> Value {
    json!({ "conditions": { "hours": { "start": start, "end": end } } })
}

fn weekends() -> Value {
    json!({ "conditions": { "weekdays": ["saturday", "sunday"] } })
}

#[test]
fn each_kind_of_protection_has_its_label() {
    use ApprovalNeed::{Always, Never, Sometimes};
    let mut off_hours = hours(18, 9);
    off_hours["conditions"]["weekdays"] = json!(["saturday", "sunday"]);
    off_hours["conditions"]["timeMatch"] = json!("any");
    for (policies, need, label) in [
        (vec![], Never, "Unprotected"),
        (vec![json!({ "quorum": { "minApprovals": 2 } })], Always, "2 approvals"),
        (vec![hours(6, 18), hours(18, 6)], Always, "1 approval"),
        (vec![hours(6, 18), hours(19, 6)], Sometimes, "No approval daily 18–19"),
        (vec![hours(9, 18)], Sometimes, "No approval at some hours"),
        (vec![weekends()], Sometimes, "No approval Mon–Fri"),
        (vec![off_hours], Sometimes, "No approval Mon–Fri 9–18"),
        (vec![json!({ "conditions": { "changes": ["destroy"] } })], Sometimes, "Dangerous changes only"),
        (vec![json!({ "requesterCanApprove": true })], Never, "Self-approval"),
        (vec![json!({ "requesterCanApprove": true, "quorum": { "minApprovals": 2 } })], Always, "2 approvals"),
        (vec![json!({ "quorum": { "minApprovals": 0 }, "waitMinutes": 60 })], Never, "Unprotected"),
        (vec![json!({ "conditions": { "labels": { "tier": ["none"] } } })], Never, "Unprotected"),
    ] {
        let found = deploying(&bound(policies.clone()));
        assert_eq!((found.needs_approval, found.label.as_str()), (need, label), "{policies:?}");
    }
    let mut observed = bound([json!({})]);
    observed.policies.bindings[0].mode = Mode::Observe;
    assert_eq!((deploying(&observed).needs_approval, deploying(&observed).label.as_str()), (Never, "Test mode"));
}

#[test]
fn gap_says_when_it_is() {
    let says = deploying(&bound([weekends()])).gap.unwrap().description;
    assert!(says.starts_with("A request can run without anyone else's approval: Monday to Friday, all day"), "{says}");
}

#[test]
fn day_and_night_in_different_zones_have_a_gap_when_only_one_changes_its_clocks() {
    let in_zone = |mut fields: Value, zone: &str| {
        fields["conditions"]["timezone"] = zone.into();
        fields
    };
    let with_day_in =
        |zone| deploying(&bound([in_zone(hours(6, 18), zone), in_zone(hours(18, 6), "UTC")])).needs_approval;
    assert_eq!(with_day_in("Atlantic/Reykjavik"), ApprovalNeed::Always);
    assert_eq!(with_day_in("Europe/London"), ApprovalNeed::Sometimes);
}

#[test]
fn least_need_is_that_of_the_weakest_hour() {
    let mut night = hours(18, 6);
    night["quorum"] = json!({ "minApprovals": 3 });
    let found = deploying(&bound([json!({ "quorum": { "minApprovals": 2 } }), night]));
    assert_eq!((found.approvals, found.requires.as_deref()), (2, Some("2 approvals")));
}

#[test]
fn need_names_only_what_every_request_needs() {
    let teams: Vec<_> = samples::facts_with([]).roster.teams().map(|team| team.id).collect();
    let with_team = |mut fields: Value, team: usize| {
        fields["quorum"] = json!({ "requiredTeamIds": [teams[team]] });
        fields
    };
    let requires =
        |night| deploying(&bound([with_team(hours(6, 18), 0), with_team(hours(18, 6), night)])).requires.unwrap();
    assert!(requires(0).starts_with("1 approval from "), "{}", requires(0));
    assert_eq!(requires(1), "1 approval");
}

#[test]
fn policy_that_no_one_can_satisfy_is_named() {
    let found = deploying(&bound([json!({ "quorum": { "minApprovals": 40 } })]));
    assert_eq!(found.needs_approval, ApprovalNeed::Always);
    assert!(found.unsatisfiable[0].starts_with("No one can satisfy Policy 1: it needs"), "{:?}", found.unsatisfiable);
    assert_eq!(deploying(&bound([json!({})])).unsatisfiable, [""; 0]);
}

#[test]
fn change_warns_only_of_the_gaps_that_it_opens() {
    let deploy = json!({ "actions": ["release.deploy"] });
    let warnings = |facts: &Facts| {
        ChangeSet::from(Change::Unbind { binding: facts.policies.bindings[0].id }).opened_gaps(facts, noon())
    };
    assert_eq!(warnings(&bound([deploy.clone(), deploy.clone()])), []);
    let [warning] = &warnings(&bound([deploy, weekends()]))[..] else { panic!() };
    assert_eq!((warning.code.as_str(), warning.policy.as_str()), ("opens-gap", "Policy 1"));
    assert!(
        warning.description.starts_with("Opens a gap: Deploy can then run on api / production"),
        "{}",
        warning.description
    );
}

#[test]
fn policies_that_close_a_gap_are_offered_first() {
    let mut facts = bound([weekends(), json!({}), json!({ "conditions": { "environments": ["staging"] } })]);
    facts.policies.bindings.clear();
    let options = binding_options(&facts, &[(Action::ReleaseDeploy, production(&facts))], noon());
    let found: Vec<_> = options.iter().map(|option| (option.name.as_str(), option.protected)).collect();
    assert_eq!(found, [("Policy 2", 1), ("Policy 1", 0)]);
}
