//! Property tests of exporting and applying policy files.

use crate::properties::config;
use crate::properties::policies::with_all_members;
use crate::properties::world::any_world;
use governance::authoring::policy_file::PolicyFile;
use governance::organization::action::{ActionBody, Actions, CustomAction};
use governance::policy::PolicySet;
use governance::{Action, Facts, Scope, Template};
use proptest::prelude::*;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Builds a custom action by `variant`: 0 is none, 1 is critical with a schema, 2 is archived, others use defaults.
fn custom_action(key: &str, variant: u8) -> Option<CustomAction> {
    let body = ActionBody { key: key.to_owned(), ..ActionBody::default() };
    let schema = Some(serde_json::json!({ "required": ["plan"], "maxProperties": 2 }));
    let body = match variant {
        0 => return None,
        1 => ActionBody { risk: "critical".to_owned(), payload_schema: schema, ..body },
        _ => body,
    };
    Some(CustomAction { archived: variant == 2, ..body.check().unwrap() })
}

/// Generates facts that a real organization could have. Every member and action that a policy names exists, no quorum
/// is empty, and each binding is unique and at its policy's scope.
fn any_organization() -> impl Strategy<Value = Facts> {
    (any_world(), 0u8..4, 0u8..4).prop_map(|(world, first, second)| {
        let actions =
            Actions::new(custom_action("own.first", first).into_iter().chain(custom_action("own.second", second)));
        let named =
            actions.all().map(|definition| definition.action).find(|action| matches!(action, Action::Custom(_)));
        let resources = world.facts.resources.clone().with_actions(actions);
        let mut facts = Facts { roster: with_all_members(&world.facts.roster), resources, ..world.facts };
        let PolicySet { policies, bindings, .. } = &mut *facts.policies;
        for policy in policies {
            for actions in [&mut policy.template.actions, &mut policy.template.except_actions] {
                if let Some(own) = named.filter(|_| actions.remove(&Action::ManifestApply)) {
                    actions.insert(own);
                }
            }
            let first = bindings.iter().find(|binding| binding.policy == policy.id);
            policy.template.scope = first.map_or(Scope::Project, |binding| binding.place.scope());
            bindings.retain(|other| other.policy != policy.id || other.place.scope() == policy.template.scope);
            if policy.template.quorum.asks_for_nothing() {
                policy.template.quorum.min_approvals = 1;
            }
        }
        let mut seen = BTreeSet::new();
        bindings.retain(|binding| seen.insert((binding.policy, binding.place)));
        facts
    })
}

/// Returns the facts after the file is applied.
fn apply_file(file: &PolicyFile, facts: &Facts) -> Facts {
    let mut last_id = 1000;
    let changes = file.changes(facts, || {
        last_id += 1;
        Uuid::from_u128(last_id)
    });
    let applied = changes.unwrap().apply(facts).unwrap();
    let resources = facts.resources.clone().with_actions(applied.actions);
    Facts { policies: applied.policies.into(), resources, ..facts.clone() }
}

fn templates_by_name(facts: &Facts) -> Vec<&Template> {
    let mut all: Vec<&Template> = facts.policies.policies.iter().map(|policy| &policy.template).collect();
    all.sort_by(|a, b| a.name.cmp(&b.name));
    all
}

fn has_no_changes(file: &PolicyFile, facts: &Facts) -> bool {
    file.changes(facts, || unreachable!("no ID is needed if nothing is created")).unwrap().changes.is_empty()
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn export_applied_to_an_empty_organization_recreates_its_policies(facts in any_organization()) {
        let file = PolicyFile::from_facts(&facts);
        prop_assert!(has_no_changes(&file, &facts));
        let resources = facts.resources.clone().with_actions(Actions::default());
        let copy = apply_file(&file, &Facts { policies: PolicySet::default().into(), resources, ..facts.clone() });
        prop_assert_eq!(templates_by_name(&copy), templates_by_name(&facts));
        prop_assert_eq!(&PolicyFile::from_facts(&copy), &file);
        prop_assert!(has_no_changes(&file, &copy));
    }

    #[test]
    fn applying_a_file_makes_any_organization_match_it(facts in any_organization(), other in any_organization()) {
        let resources = facts.resources.clone().with_actions(other.resources.actions().clone());
        let other = Facts { roster: facts.roster.clone(), resources, ..other };
        let mut file = PolicyFile::from_facts(&other);
        file.actions.get_or_insert_default();
        let after = apply_file(&file, &facts);
        prop_assert_eq!(templates_by_name(&after), templates_by_name(&other));
        prop_assert_eq!(PolicyFile::from_facts(&after), PolicyFile::from_facts(&other));
        prop_assert!(has_no_changes(&file, &after));
    }

    #[test]
    fn file_without_actions_leaves_custom_actions_unchanged(facts in any_organization(), other in any_world()) {
        let file = PolicyFile { actions: None, ..PolicyFile::from_facts(&facts) };
        let (roster, resources) = (facts.roster.clone(), facts.resources.clone());
        let mut other = Facts { roster, resources, ..other.facts };
        other.policies.bindings.clear();
        let after = apply_file(&file, &other);
        prop_assert_eq!(after.resources.actions(), facts.resources.actions());
    }

    #[test]
    fn file_round_trips_through_json_and_yaml(facts in any_organization()) {
        let file = PolicyFile::from_facts(&facts);
        let json = serde_json::to_string(&file).unwrap();
        prop_assert_eq!(&serde_json::from_str::<PolicyFile>(&json).unwrap(), &file);
        #[cfg(feature = "cases")]
        prop_assert_eq!(PolicyFile::read(&file.to_yaml()), Ok(file));
    }
}
