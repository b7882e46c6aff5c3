//! Presets for commonly protected custom actions, which an organization can turn on.

use super::{Action, ActionType, Definition, Risk};
use crate::support::scope::Scope;
use std::borrow::Cow;

/// A preset's key, name, verb and description.
type PresetText = [&'static str; 4];

/// Presets that target an environment. A freeze blocks them.
const ENVIRONMENT_PRESETS: [(PresetText, Risk); 4] = [
    (
        [
            "terraform.apply",
            t!(actions.terraform_apply_name),
            t!(actions.terraform_apply_verb),
            t!(actions.terraform_apply_description),
        ],
        Risk::High,
    ),
    (
        [
            "terraform.destroy",
            t!(actions.terraform_destroy_name),
            t!(actions.terraform_destroy_verb),
            t!(actions.terraform_destroy_description),
        ],
        Risk::Critical,
    ),
    (
        [
            "database.migrate",
            t!(actions.database_migration_name),
            t!(actions.database_migration_verb),
            t!(actions.database_migration_description),
        ],
        Risk::High,
    ),
    (
        [
            "feature_flag.change",
            t!(actions.feature_flag_change_name),
            t!(actions.feature_flag_change_verb),
            t!(actions.feature_flag_change_description),
        ],
        Risk::Medium,
    ),
];

const ANY_TARGET_PRESETS: [(PresetText, Risk); 3] = [
    (
        [
            "secret.read",
            t!(actions.secret_read_name),
            t!(actions.secret_read_verb),
            t!(actions.secret_read_description),
        ],
        Risk::High,
    ),
    (
        [
            "access.grant",
            t!(actions.access_grant_name),
            t!(actions.access_grant_verb),
            t!(actions.access_grant_description),
        ],
        Risk::High,
    ),
    (
        [
            "infrastructure.change",
            t!(actions.infrastructure_change_name),
            t!(actions.infrastructure_change_verb),
            t!(actions.infrastructure_change_description),
        ],
        Risk::High,
    ),
];

/// Returns the presets. An organization can use them unchanged or customize them.
pub fn ready_made() -> Vec<Definition> {
    let define = |([key, name, verb, description], risk): (PresetText, Risk), targets: &'static [Scope]| {
        Some(Definition {
            action: Action::Custom(key.parse().ok()?),
            name: Cow::Borrowed(name),
            verb: Cow::Borrowed(verb),
            description: Cow::Borrowed(description),
            risk,
            targets: Cow::Borrowed(targets),
            kind: if targets.contains(&Scope::Organization) { ActionType::Security } else { ActionType::Project },
            // Reading a secret or granting access doesn't change an environment.
            blocked_by_freeze: !matches!(key, "secret.read" | "access.grant"),
            // A newer Terraform plan makes the older one obsolete.
            replaces_older: key.starts_with("terraform."),
            words: None,
        })
    };
    let environment_presets = ENVIRONMENT_PRESETS.into_iter().filter_map(|row| define(row, &[Scope::Environment]));
    environment_presets.chain(ANY_TARGET_PRESETS.into_iter().filter_map(|row| define(row, &Scope::ALL))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_presets_have_valid_keys() {
        assert_eq!(ready_made().len(), 7);
    }
}
