//! The JSON of a gate's settings. Signed events and approved payloads hold it, so it must not change.
//!
//! The tolerances and the accounts that can sync are marker texts among the free paths. No one can enter a marker as a
//! path, because a path has no space.

use super::{ClusterGateMode, ClusterGateSettings};
use crate::ids::{EnvironmentId, MemberId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const TOLERANCES: &str = "(tolerances 1)";
const RELEASE_TOLERANCES: &str = "(tolerances 2)";
const SYNC_TOLERANCES: &str = "(tolerances 3)";
/// The account's ID follows.
const SYNC_ACCOUNT_PREFIX: &str = "(syncs) ";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct GateJson {
    mode: ClusterGateMode,
    namespaces: BTreeMap<String, EnvironmentId>,
    users: BTreeMap<String, MemberId>,
    user_prefix: String,
    trusted_users: BTreeSet<String>,
    trusted_groups: BTreeSet<String>,
    exempt_namespaces: BTreeSet<String>,
    argocd_namespace: String,
    free_paths: BTreeSet<String>,
    require_token: bool,
}

impl From<ClusterGateSettings> for GateJson {
    fn from(settings: ClusterGateSettings) -> Self {
        let mut free_paths = settings.free_paths;
        free_paths.extend(settings.sync_accounts.iter().map(|id| format!("{SYNC_ACCOUNT_PREFIX}{id}")));
        for (is_on, marker) in [
            (settings.has_tolerances, TOLERANCES),
            (settings.has_release_tolerances, RELEASE_TOLERANCES),
            (settings.has_sync_tolerances, SYNC_TOLERANCES),
        ] {
            if is_on {
                free_paths.insert(marker.to_owned());
            }
        }

        Self {
            mode: settings.mode,
            namespaces: settings.namespaces,
            users: settings.users,
            user_prefix: settings.user_prefix,
            trusted_users: settings.trusted_users,
            trusted_groups: settings.trusted_groups,
            exempt_namespaces: settings.exempt_namespaces,
            argocd_namespace: settings.argocd_namespace,
            free_paths,
            require_token: settings.require_token,
        }
    }
}

impl From<GateJson> for ClusterGateSettings {
    fn from(json: GateJson) -> Self {
        let mut free_paths = json.free_paths;
        let sync_account = |entry: &String| entry.strip_prefix(SYNC_ACCOUNT_PREFIX)?.parse::<MemberId>().ok();
        let sync_accounts = free_paths.iter().filter_map(sync_account).collect();
        free_paths.retain(|entry| sync_account(entry).is_none());
        let has_tolerances = free_paths.remove(TOLERANCES);
        let has_release_tolerances = free_paths.remove(RELEASE_TOLERANCES);
        let has_sync_tolerances = free_paths.remove(SYNC_TOLERANCES);

        Self {
            mode: json.mode,
            namespaces: json.namespaces,
            users: json.users,
            user_prefix: json.user_prefix,
            trusted_users: json.trusted_users,
            trusted_groups: json.trusted_groups,
            exempt_namespaces: json.exempt_namespaces,
            argocd_namespace: json.argocd_namespace,
            free_paths,
            require_token: json.require_token,
            sync_accounts,
            has_tolerances,
            has_release_tolerances,
            has_sync_tolerances,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_settings_keep_their_bytes() {
        let stored = r#"{"mode":"enforce","namespaces":{},"users":{},"userPrefix":"oidc:","trustedUsers":["flux"],"trustedGroups":[],"exemptNamespaces":["countersign"],"argocdNamespace":"argocd","freePaths":["(syncs) 00000000-0000-0000-0000-000000000007","(tolerances 1)","(tolerances 3)","spec.priority"],"requireToken":true}"#;
        let settings: ClusterGateSettings = serde_json::from_str(stored).unwrap();
        assert_eq!(settings.free_paths, ["spec.priority".to_owned()].into());
        assert_eq!(settings.sync_accounts, [MemberId(uuid::Uuid::from_u128(7))].into());
        assert!(settings.has_tolerances && !settings.has_release_tolerances && settings.has_sync_tolerances);
        assert_eq!(serde_json::to_string(&settings).unwrap(), stored);
    }
}
