//! Property tests of exporting and applying policy files.

use crate::config;
use crate::policies::complete;
use crate::world::any_world;
use governance::action::{ActionBody, Actions, CustomAction};
use governance::policy::PolicySet;
use governance::policy_file::PolicyFile;
use governance::{Action, Facts, Scope, Template};
use proptest::prelude::*;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Builds a custom action. `variant` is 0 for none, 1 for critical with a schema, 2 for archived and otherwise plain.
fn own(key: &str, form: u8) -> Option<CustomAction> {
    let body = ActionBody { key: key.to_owned(), ..ActionBody::default() };
    let schema = Some(serde_json::json!({ "required": ["plan"], "maxProperties": 2 }));
    let body = match form {
        0 => return None,
        1 => ActionBody { risk: "critical".to_owned(), payload_schema: schema, ..body },
        _ => body,
    };
    Some(CustomAction { archived: form == 2, ..body.check().unwrap() })
}

/// Generates facts that a real organization could have. Every member and action that a policy names exists, no quorum
/// is empty, and each binding is unique and at its policy's scope.
fn any_organization() -> impl Strategy<Value = Facts> {
    (any_world(), 0u8..4, 0u8..4).prop_map(|(world, first, second)| {
        let actions = Actions::new(own("own.first", first).into_iter().chain(own("own.second", second)));
        let named =
            actions.all().map(|definition| definition.action).find(|action| matches!(action, Action::Custom(_)));
        let directory = world.facts.directory.clone().with_actions(actions);
        let mut facts = Facts { roster: complete(&world.facts.roster), directory, ..world.facts };
        let PolicySet { policies, bindings } = &mut *facts.policies;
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
fn applied(file: &PolicyFile, facts: &Facts) -> Facts {
    let mut minted = 1000;
    let changes = file.changes(facts, || {
        minted += 1;
        Uuid::from_u128(minted)
    });
    let applied = changes.unwrap().applied(facts).unwrap();
    let directory = facts.directory.clone().with_actions(applied.actions);
    Facts { policies: applied.policies.into(), directory, ..facts.clone() }
}

fn templates(facts: &Facts) -> Vec<&Template> {
    let mut all: Vec<&Template> = facts.policies.policies.iter().map(|policy| &policy.template).collect();
    all.sort_by(|a, b| a.name.cmp(&b.name));
    all
}

fn nothing_to_do(file: &PolicyFile, facts: &Facts) -> bool {
    file.changes(facts, || unreachable!("no ID is needed if nothing is created")).unwrap().changes.is_empty()
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn an_export_applied_to_an_empty_organization_gives_the_same_policies_and_bindings(facts in any_organization()) {
        let file = PolicyFile::of(&facts);
        prop_assert!(nothing_to_do(&file, &facts));
        let directory = facts.directory.clone().with_actions(Actions::default());
        let copy = applied(&file, &Facts { policies: PolicySet::default().into(), directory, ..facts.clone() });
        prop_assert_eq!(templates(&copy), templates(&facts));
        prop_assert_eq!(&PolicyFile::of(&copy), &file);
        prop_assert!(nothing_to_do(&file, &copy));
    }

    #[test]
    fn whatever_was_there_before_a_file_makes_it_equal(facts in any_organization(), other in any_organization()) {
        let directory = facts.directory.clone().with_actions(other.directory.actions().clone());
        let other = Facts { roster: facts.roster.clone(), directory, ..other };
        let mut file = PolicyFile::of(&other);
        file.actions.get_or_insert_default();
        let after = applied(&file, &facts);
        prop_assert_eq!(templates(&after), templates(&other));
        prop_assert_eq!(PolicyFile::of(&after), PolicyFile::of(&other));
        prop_assert!(nothing_to_do(&file, &after));
    }

    #[test]
    fn a_file_without_actions_leaves_them_as_they_are(facts in any_organization(), other in any_world()) {
        let file = PolicyFile { actions: None, ..PolicyFile::of(&facts) };
        let (roster, directory) = (facts.roster.clone(), facts.directory.clone());
        let mut other = Facts { roster, directory, ..other.facts };
        other.policies.bindings.clear();
        let after = applied(&file, &other);
        prop_assert_eq!(after.directory.actions(), facts.directory.actions());
    }

    #[test]
    fn a_file_reads_back_as_it_was_written(facts in any_organization()) {
        let file = PolicyFile::of(&facts);
        let json = serde_json::to_string(&file).unwrap();
        prop_assert_eq!(&serde_json::from_str::<PolicyFile>(&json).unwrap(), &file);
        #[cfg(feature = "cases")]
        prop_assert_eq!(PolicyFile::read(&file.to_yaml()), Ok(file));
    }
}
