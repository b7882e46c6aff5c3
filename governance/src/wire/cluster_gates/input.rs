//! A change of a gate's settings, which can also name the service accounts that can sync.

use super::{ClusterGateBody, is_within_limit, quote};
use crate::facts::Facts;
use crate::ids::{ClusterId, MemberId};
use crate::organization::people::Roster;
use crate::organization::resources::{ClusterGateMode, ClusterGateSettings};
use crate::support::fields::FieldErrors;
use crate::support::names;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

/// `PATCH /clusters/{id}/gate`. A field that you leave out keeps its value. A list or map is replaced as a whole.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = ClusterGateUpdate))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ClusterGateInput {
    pub mode: Option<ClusterGateMode>,
    /// The environment of each namespace, as `project/name` or by id.
    pub namespaces: Option<BTreeMap<String, String>>,
    /// The member or service account for each Kubernetes user, by email address, name or id. In a user, `*` matches any
    /// text.
    pub users: Option<BTreeMap<String, String>>,
    /// The text that the API server puts before email addresses, such as `oidc:`. `*` matches any text.
    pub user_prefix: Option<String>,
    /// The Kubernetes users that pass unasked, besides the cluster's own controllers. `*` matches any text, also in groups.
    pub trusted_users: Option<Vec<String>>,
    pub trusted_groups: Option<Vec<String>>,
    /// The namespaces that the gate isn't asked about.
    pub exempt_namespaces: Option<Vec<String>>,
    /// Empty if the cluster has no Argo CD.
    pub argocd_namespace: Option<String>,
    /// The service accounts whose approved releases cover a sync in Argo CD, by name or id.
    pub sync_accounts: Option<Vec<String>>,
    /// The fields that an object can have beyond its approved manifest, such as `spec.template.spec.priority`.
    pub free_paths: Option<Vec<String>>,
    /// Whether the API server must send the gate's key as a bearer token.
    pub require_token: Option<bool>,
    /// Turns on the tolerances of a gate that lacks them. In REST, connecting the cluster does that.
    #[serde(skip)]
    pub adds_tolerances: bool,
}

impl From<ClusterGateBody> for ClusterGateInput {
    fn from(body: ClusterGateBody) -> Self {
        Self {
            mode: body.mode,
            namespaces: body.namespaces,
            users: body.users,
            user_prefix: body.user_prefix,
            trusted_users: body.trusted_users,
            trusted_groups: body.trusted_groups,
            exempt_namespaces: body.exempt_namespaces,
            argocd_namespace: body.argocd_namespace,
            sync_accounts: None,
            free_paths: body.free_paths,
            require_token: body.require_token,
            adds_tolerances: false,
        }
    }
}

impl ClusterGateInput {
    /// Returns the settings of the cluster's gate after this change, or every invalid field.
    pub fn apply_to(self, cluster: ClusterId, facts: &Facts) -> Result<ClusterGateSettings, FieldErrors> {
        let body = ClusterGateBody {
            mode: self.mode,
            namespaces: self.namespaces,
            users: self.users,
            user_prefix: self.user_prefix,
            trusted_users: self.trusted_users,
            trusted_groups: self.trusted_groups,
            exempt_namespaces: self.exempt_namespaces,
            argocd_namespace: self.argocd_namespace,
            free_paths: self.free_paths,
            require_token: self.require_token,
        };
        let applied = body.apply_to(cluster, facts);
        let mut errors = applied.as_ref().err().cloned().unwrap_or_default();
        let accounts = self.sync_accounts.map(|names| find_accounts(&mut errors, &names, &facts.roster));
        errors.or(())?;
        let mut settings = applied?;
        if let Some(accounts) = accounts {
            settings.sync_accounts = accounts;
        }
        Ok(if self.adds_tolerances { settings.with_tolerances() } else { settings })
    }
}

fn find_accounts(errors: &mut FieldErrors, texts: &[String], roster: &Roster) -> BTreeSet<MemberId> {
    let mut found = BTreeSet::new();
    if !is_within_limit(errors, "syncAccounts", texts.len()) {
        return found;
    }
    for text in texts.iter().map(|text| text.trim()) {
        let id = text.parse().ok();
        match roster.service_accounts().find(|account| Some(account.id) == id || names::same(&account.name, text)) {
            Some(account) => found.extend([account.id]),
            None => errors.add("syncAccounts", t!(cluster_gate.unknown_account, text = quote(text))),
        }
    }
    found
}
