//! The JSON of a cluster's gate: its settings, its state, and the configuration that connects Kubernetes to it.

use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::{ClusterId, EnvironmentId, MemberId};
use crate::organization::resources::{ClusterGateMode, ClusterGateSettings, Place};
use crate::payloads::danger::Dangers;
use crate::support::fields::{FieldErrors, required_line};
use crate::support::glob::matches_glob;
use crate::support::visible::one_line;
use crate::wire::Ref;
use crate::wire::policies::ChangeOutcome;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

mod input;

pub use input::ClusterGateInput;

/// The limit on each list and map of a gate's settings.
pub const MAX_GATE_ENTRIES: usize = 1000;
/// The limit on the name of a Kubernetes user or group, in characters.
pub const MAX_USER_CHARS: usize = 300;

/// The API server checks trusted patterns on every call, within a budget of its own.
const MAX_PATTERNS: usize = 50;

/// Every request to Kubernetes is in one of these groups, so trusting one would turn the gate off.
const EVERYONE: [&str; 2] = ["system:authenticated", "system:unauthenticated"];

/// The user of a request without a login.
const ANONYMOUS: &str = "system:anonymous";

/// `PATCH /clusters/{id}/gate`. A field that you leave out keeps its value. A list or map is replaced as a whole.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ClusterGateBody {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mode: Option<ClusterGateMode>,
    /// The environment of each namespace, as `project/name` or by id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub namespaces: Option<BTreeMap<String, String>>,
    /// The member or service account for each Kubernetes user, by email address, name or id. In a user, `*` matches any
    /// text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub users: Option<BTreeMap<String, String>>,
    /// The text that the API server puts before email addresses, such as `oidc:`. `*` matches any text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user_prefix: Option<String>,
    /// The Kubernetes users that pass unasked, besides the cluster's own controllers. `*` matches any text, also in groups.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trusted_users: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trusted_groups: Option<Vec<String>>,
    /// The namespaces that the gate isn't asked about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exempt_namespaces: Option<Vec<String>>,
    /// Empty if the cluster has no Argo CD.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub argocd_namespace: Option<String>,
    /// The fields that an object can have beyond its approved manifest, such as `spec.template.spec.priority`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub free_paths: Option<Vec<String>>,
    /// Whether the API server must send the gate's key as a bearer token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub require_token: Option<bool>,
}

impl ClusterGateBody {
    /// Describes all settings by names that [`Self::apply_to`] resolves again. Leaves out deleted environments.
    pub fn from_settings(settings: &ClusterGateSettings, facts: &Facts) -> Self {
        let Facts { resources, roster, .. } = facts;
        let path = |id: EnvironmentId| {
            let environment = resources.environment(id)?;
            Some(format!("{}/{}", resources.project(environment.project)?.slug, environment.name))
        };
        let name = |id: MemberId| {
            let name = roster.member(id).map_or(roster.member_name(id), |member| &member.email);
            if roster.find_actor(name) == Some(id) { name.to_owned() } else { id.to_string() }
        };
        let list = |names: &BTreeSet<String>| Some(names.iter().cloned().collect());
        Self {
            mode: Some(settings.mode),
            namespaces: Some(
                settings.namespaces.iter().filter_map(|(key, id)| Some((key.clone(), path(*id)?))).collect(),
            ),
            users: Some(settings.users.iter().map(|(user, id)| (user.clone(), name(*id))).collect()),
            user_prefix: Some(settings.user_prefix.clone()),
            trusted_users: list(&settings.trusted_users),
            trusted_groups: list(&settings.trusted_groups),
            exempt_namespaces: list(&settings.exempt_namespaces),
            argocd_namespace: Some(settings.argocd_namespace.clone()),
            free_paths: list(&settings.free_paths),
            require_token: Some(settings.require_token),
        }
    }

    /// Returns the settings of the cluster's gate after this change, or every invalid field. A gate keeps its
    /// tolerances, and gets them when it's turned on.
    pub fn apply_to(&self, cluster: ClusterId, facts: &Facts) -> Result<ClusterGateSettings, FieldErrors> {
        let mut settings = facts.resources.gate(cluster).cloned().unwrap_or_default();
        let errors = &mut FieldErrors::default();
        let is_turned_on =
            settings.mode == ClusterGateMode::Off && self.mode.is_some_and(|mode| mode != ClusterGateMode::Off);
        settings.mode = self.mode.unwrap_or(settings.mode);
        settings.require_token = self.require_token.unwrap_or(settings.require_token);
        if let Some(pairs) = &self.namespaces {
            let find = |text: &str| find_environment(text, cluster, facts);
            settings.namespaces = check_map(errors, "namespaces", pairs, check_namespace, find);
        }
        if let Some(pairs) = &self.users {
            let unknown = |text: &str| t!(cluster_gate.unknown_member, text = quote(text));
            let find = |text: &str| facts.roster.find_actor(text).ok_or_else(|| unknown(text));
            settings.users = check_map(errors, "users", pairs, check_name, find);
        }
        let lists: [(_, _, _, Check); 4] = [
            ("trustedUsers", &self.trusted_users, &mut settings.trusted_users, check_name),
            ("trustedGroups", &self.trusted_groups, &mut settings.trusted_groups, check_group),
            ("exemptNamespaces", &self.exempt_namespaces, &mut settings.exempt_namespaces, check_namespace),
            ("freePaths", &self.free_paths, &mut settings.free_paths, check_path),
        ];
        for (field, given, setting, check) in lists {
            if let Some(names) = given.as_ref().filter(|names| is_within_limit(errors, field, names.len())) {
                *setting = names.iter().map(|name| check(errors, field, name)).collect();
            }
        }
        let texts: [(_, _, _, Check); 2] = [
            ("userPrefix", &self.user_prefix, &mut settings.user_prefix, check_prefix),
            ("argocdNamespace", &self.argocd_namespace, &mut settings.argocd_namespace, check_namespace),
        ];
        for (field, given, setting, check) in texts {
            if let Some(text) = given {
                *setting = if text.trim().is_empty() { String::new() } else { check(errors, field, text) };
            }
        }
        for (field, names) in [("trustedUsers", &settings.trusted_users), ("trustedGroups", &settings.trusted_groups)] {
            if names.iter().filter(|name| name.contains('*')).count() > MAX_PATTERNS {
                errors.add(field, t!(cluster_gate.too_many_patterns, max = MAX_PATTERNS));
            }
        }
        for name in settings.namespaces.keys().filter(|name| settings.exempt_namespaces.contains(*name)) {
            errors.add("namespaces", t!(cluster_gate.namespace_is_exempt, name));
        }
        std::mem::take(errors).or(if is_turned_on { settings.with_tolerances() } else { settings })
    }
}

/// Trims and validates one name of a field.
type Check = fn(&mut FieldErrors, &str, &str) -> String;

fn quote(text: &str) -> String {
    one_line(text, 80)
}

fn is_within_limit(errors: &mut FieldErrors, field: &str, count: usize) -> bool {
    if count > MAX_GATE_ENTRIES {
        errors.add(field, t!(cluster_gate.too_many, max = MAX_GATE_ENTRIES));
    }
    count <= MAX_GATE_ENTRIES
}

fn check_map<T>(
    errors: &mut FieldErrors,
    field: &str,
    pairs: &BTreeMap<String, String>,
    check_key: Check,
    find: impl Fn(&str) -> Result<T, String>,
) -> BTreeMap<String, T> {
    if !is_within_limit(errors, field, pairs.len()) {
        return BTreeMap::new();
    }
    let resolve = |(key, text): (&String, &String)| {
        let key = check_key(errors, field, key);
        Some((key, find(text).map_err(|message| errors.add(field, message)).ok()?))
    };
    pairs.iter().filter_map(resolve).collect()
}

fn check_name(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let pattern = text.trim();
    if pattern.contains('*') && (!pattern.contains(char::is_alphanumeric) || matches_glob(pattern, ANONYMOUS)) {
        errors.add(field, t!(cluster_gate.pattern_too_wide, text = quote(text)));
    }
    required_line(errors, field, text, MAX_USER_CHARS)
}

fn check_group(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    if EVERYONE.iter().any(|group| matches_glob(text.trim(), group)) {
        errors.add(field, t!(cluster_gate.group_of_everyone, text = quote(text)));
        return String::new();
    }
    check_name(errors, field, text)
}

/// Without a separator after a pattern, `not-ana@example.com` would be Ana.
fn check_prefix(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    if text.contains('*') && !text.trim().ends_with(['/', ':']) {
        errors.add(field, t!(cluster_gate.prefix_needs_separator));
    }
    check_name(errors, field, text)
}

fn check_namespace(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let name = text.trim();
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if !(1..=63).contains(&name.len()) || !name.chars().all(is_allowed) || name.trim_matches('-') != name {
        errors.add(field, t!(cluster_gate.namespace_invalid, text = quote(name)));
    }
    name.to_owned()
}

fn check_path(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let path = text.trim();
    if !path.contains('.') || path.split('.').any(str::is_empty) || path.contains(['[', ' ', '*']) {
        errors.add(field, t!(cluster_gate.path_invalid, text = quote(path)));
    }
    required_line(errors, field, path, MAX_USER_CHARS)
}

fn find_environment(text: &str, cluster: ClusterId, facts: &Facts) -> Result<EnvironmentId, String> {
    let resources = &facts.resources;
    let environment =
        resources.find_environment_path(text).ok_or_else(|| resources.environment_path_lookup_error(text))?;
    match environment.cluster.filter(|host| *host != cluster) {
        Some(host) => Err(t!(
            cluster_gate.environment_elsewhere,
            text = quote(text),
            cluster = Place::Cluster(host).name(resources)
        )),
        None => Ok(environment.id),
    }
}

/// A cluster's gate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ClusterGateView {
    /// All settings, in the form in which you can send them back.
    pub settings: ClusterGateBody,
    /// The last time that the cluster called, to the minute. Absent if it never did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub last_seen_at: Option<Timestamp>,
    /// Whether that call came through a configuration for other settings or an earlier key. If so, connect again.
    pub outdated: bool,
    /// The Kubernetes users of the last 30 days who would have been asked, were unknown, or would be stopped by an
    /// outage. The most recent come first. Empty unless you have `policies.manage`.
    pub users: Vec<ObservedUser>,
    /// The names of the service accounts whose approved releases cover a sync in Argo CD.
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub sync_accounts: Vec<String>,
}

/// A Kubernetes user who has made a change where something is protected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ObservedUser {
    pub name: String,
    /// The member or service account that the user acts as now. Absent for an unknown user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub member: Option<Ref>,
    pub trusted: bool,
    /// The number of protected changes. If it's 0, only an outage would stop the user.
    pub changes: u64,
    /// A description such as "Scale Deployment shop/checkout".
    pub last_change: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub last_seen_at: Timestamp,
}

/// `POST /clusters/{id}/gate/connection`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ConnectionBody {
    /// Makes the gate enforce. Otherwise a gate that is off starts to observe, and any other keeps its mode.
    pub enforce: bool,
    /// The `https` URL at which the API server reaches Countersign. Defaults to the public URL.
    pub gate_url: String,
    /// The certificates of a private authority for that URL, as PEM.
    pub ca_certificate: String,
    /// The reason for changing the mode, if that needs approval.
    pub reason: String,
}

/// The result of connecting a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ConnectionView {
    /// Whether the mode took effect or needs approval.
    pub change: ChangeOutcome,
    pub mode: ClusterGateMode,
    /// The ValidatingWebhookConfiguration as YAML. Absent while the change needs approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub configuration: Option<String>,
    /// The bearer token for the API server's admission configuration. Present only with `requireToken`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
}

/// A change that passed under a request whose payload doesn't show it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PassedChange {
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// A description such as "Scale Deployment shop/checkout: replicas 3 → 0". It shows no secret.
    pub text: String,
    /// The dangers that were found in the change. What a command does is unknown.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::payloads::danger::Danger>))]
    pub dangers: Dangers,
}

/// `GET /requests/{id}/passed`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PassedChanges {
    /// The oldest first.
    pub items: Vec<PassedChange>,
    /// The time at which running access ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub access_ends_at: Option<Timestamp>,
    /// Whether you can end that access now.
    pub can_end_access: bool,
}

impl PassedChanges {
    pub fn new(items: impl IntoIterator<Item = (Timestamp, String)>) -> Self {
        Self {
            items: items.into_iter().map(|(at, text)| PassedChange { at, text, dangers: Dangers::NONE }).collect(),
            ..Self::default()
        }
    }
}
