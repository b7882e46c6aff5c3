//! The settings of a cluster's gate, the admission webhook that Kubernetes asks about each change (docs/guides/kubernetes.md).

use super::gate_json::GateJson;
use super::{Resources, Target};
use crate::ids::{ClusterId, EnvironmentId, MemberId};
use crate::organization::people::Roster;
use crate::payloads::payload::Digest;
use crate::support::glob::matches_glob;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The users of Kubernetes's own controllers. Other `system:` users, and the group `system:masters`, are asked.
const CONTROLLER_USERS: [&str; 3] = ["system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"];
const CONTROLLER_GROUPS: [&str; 2] = ["system:nodes", "system:serviceaccounts:kube-system"];
const ARGOCD_CONTROLLER: &str = "argocd-application-controller";
/// Starts the Kubernetes user of someone who logs in with a token of their access. Their ID follows.
pub const MEMBER_USER_PREFIX: &str = "countersign:member:";

/// The control planes of EKS, AKS and GKE, and the components that any provider runs outside the cluster.
const PROVIDER_USERS: [&str; 18] = [
    "eks:*",
    "aksService",
    "hcpService",
    "system:gke-*",
    "system:addon-manager",
    "system:cloud-controller-manager",
    "system:cluster-autoscaler",
    "system:clustermetrics",
    "system:gcp-controller-manager",
    "system:kubestore-collector",
    "system:l7-lb-controller",
    "system:maintenance-controller",
    "system:managed-certificate-controller",
    "system:node-problem-detector",
    "system:pdcsi-controller",
    "system:snapshot-controller",
    "system:vpa-admission-controller",
    "system:vpa-recommender",
];

/// The tolerances in words, as approvers of a gate's change read them.
pub const GATE_TOLERANCES: &[&str] = &[
    t!(cluster_gate.tolerates_machinery),
    t!(cluster_gate.tolerates_status),
    t!(cluster_gate.tolerates_outage),
    t!(cluster_gate.tolerates_argocd),
    t!(cluster_gate.tolerates_rollback),
    t!(cluster_gate.tolerates_additions),
    t!(cluster_gate.tolerates_generated),
    t!(cluster_gate.tolerates_access),
];

/// The further tolerances that let a Helm release finish with one approval.
pub const RELEASE_TOLERANCES: &[&str] = &[t!(cluster_gate.tolerates_runs), t!(cluster_gate.tolerates_defaults)];

/// The further tolerances for Argo CD and for hooks.
pub const SYNC_TOLERANCES: &[&str] = &[
    t!(cluster_gate.tolerates_confirmation),
    t!(cluster_gate.tolerates_return),
    t!(cluster_gate.tolerates_dropped_hook),
];

/// The effect of a cluster's gate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = GateMode))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum ClusterGateMode {
    /// Allows everything.
    #[default]
    Off,
    /// Allows everything, and records who would have been asked.
    Observe,
    /// Denies protected changes until they're approved.
    Enforce,
}

impl ClusterGateMode {
    pub const ALL: [Self; 3] = [Self::Off, Self::Observe, Self::Enforce];
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "GateJson", into = "GateJson")]
pub struct ClusterGateSettings {
    pub mode: ClusterGateMode,
    /// Other namespaces count as the cluster alone.
    pub namespaces: BTreeMap<String, EnvironmentId>,
    /// The member or service account for each Kubernetes user whose name isn't a member's email address.
    pub users: BTreeMap<String, MemberId>,
    /// The text that the API server puts before email addresses, such as `oidc:`.
    pub user_prefix: String,
    pub trusted_users: BTreeSet<String>,
    pub trusted_groups: BTreeSet<String>,
    /// The namespaces that the gate isn't asked about, so that it can't block Countersign's own upgrade.
    pub exempt_namespaces: BTreeSet<String>,
    /// Empty if the cluster has no Argo CD.
    pub argocd_namespace: String,
    /// The fields that an object can have beyond its approved manifest, such as `spec.template.spec.priority`.
    pub free_paths: BTreeSet<String>,
    /// Whether the API server must send the gate's key as a bearer token, instead of in the URL.
    pub require_token: bool,
    /// The service accounts whose approved releases cover a sync in Argo CD. The gate trusts each to send what the commit
    /// renders.
    pub sync_accounts: BTreeSet<MemberId>,
    /// Whether [`GATE_TOLERANCES`] hold. Each set has its own switch, so that an upgrade loosens no gate.
    pub has_tolerances: bool,
    /// Whether [`RELEASE_TOLERANCES`] hold, too.
    pub has_release_tolerances: bool,
    /// Whether [`SYNC_TOLERANCES`] hold, too.
    pub has_sync_tolerances: bool,
}

impl Default for ClusterGateSettings {
    fn default() -> Self {
        Self {
            mode: ClusterGateMode::Off,
            namespaces: BTreeMap::new(),
            users: BTreeMap::new(),
            user_prefix: String::new(),
            trusted_users: BTreeSet::new(),
            trusted_groups: BTreeSet::new(),
            exempt_namespaces: BTreeSet::from(["countersign".to_owned()]),
            argocd_namespace: "argocd".to_owned(),
            free_paths: BTreeSet::new(),
            require_token: false,
            sync_accounts: BTreeSet::new(),
            has_tolerances: false,
            has_release_tolerances: false,
            has_sync_tolerances: false,
        }
    }
}

impl ClusterGateSettings {
    /// Returns the digest that a change stores as its base, to detect concurrent edits.
    pub fn digest(&self) -> Digest {
        Digest::compute(serde_json::to_string(self).unwrap_or_default())
    }

    /// Turns on all tolerances.
    #[must_use]
    pub fn with_tolerances(self) -> Self {
        Self { has_tolerances: true, has_release_tolerances: true, has_sync_tolerances: true, ..self }
    }

    /// Whether the cluster sends the gate the hooks of Argo CD, whichever cluster that runs in.
    pub fn sees_hooks(&self) -> bool {
        self.has_tolerances && !self.argocd_namespace.is_empty()
    }

    fn provider_users(&self) -> &'static [&'static str] {
        if self.has_tolerances { &PROVIDER_USERS } else { &[] }
    }

    /// Returns the users that pass unasked: the controllers of Kubernetes and Argo CD, and the listed ones.
    pub fn all_trusted_users(&self) -> Vec<String> {
        let argocd = (!self.argocd_namespace.is_empty()).then(|| self.argocd_account(ARGOCD_CONTROLLER));
        let built_in = CONTROLLER_USERS.iter().chain(self.provider_users()).map(|user| (*user).to_owned());
        built_in.chain(argocd).chain(self.trusted_users.clone()).collect()
    }

    pub fn all_trusted_groups(&self) -> Vec<String> {
        CONTROLLER_GROUPS.map(str::to_owned).into_iter().chain(self.trusted_groups.clone()).collect()
    }

    /// Returns the Kubernetes user of one of Argo CD's service accounts.
    pub fn argocd_account(&self, name: &str) -> String {
        format!("system:serviceaccount:{}:{name}", self.argocd_namespace)
    }

    pub fn trusts(&self, user: &str, groups: &[String]) -> bool {
        let is_listed = |list: &BTreeSet<String>, name: &str| {
            list.contains(name) || list.iter().any(|entry| entry.contains('*') && matches_glob(entry, name))
        };
        let is_argocd = !self.argocd_namespace.is_empty() && user == self.argocd_account(ARGOCD_CONTROLLER);
        is_argocd
            || CONTROLLER_USERS.contains(&user)
            || self.provider_users().iter().any(|pattern| matches_glob(pattern, user))
            || is_listed(&self.trusted_users, user)
            || groups
                .iter()
                .any(|group| CONTROLLER_GROUPS.contains(&&**group) || is_listed(&self.trusted_groups, group))
    }

    /// Returns the active member or service account that a Kubernetes user acts as. A mapped name wins over an address,
    /// and that over the longest mapped pattern, so that no pattern lets a member act as someone else.
    pub fn requester(&self, user: &str, roster: &Roster) -> Option<MemberId> {
        if let Some(mapped) = self.users.get(user) {
            return roster.can_act(*mapped).then_some(*mapped);
        }
        if let Some(id) = user.strip_prefix(MEMBER_USER_PREFIX) {
            return roster.active(id.parse().ok()?).map(|member| member.id);
        }
        let named: Vec<_> = roster.members().filter(|member| self.names(user, &member.email)).collect();
        if !named.is_empty() {
            let mut active = named.iter().filter(|member| member.active);
            return active.next().filter(|_| active.next().is_none()).map(|member| member.id);
        }
        let patterns = self.users.iter().filter(|(pattern, _)| pattern.contains('*') && matches_glob(pattern, user));
        let (_, mapped) = patterns.max_by_key(|(pattern, _)| pattern.len())?;
        roster.can_act(*mapped).then_some(*mapped)
    }

    /// Whether the user is the prefix and this address. After a pattern, `-` can stand for `@`, as in the names of EKS.
    fn names(&self, user: &str, email: &str) -> bool {
        let split = user.len().checked_sub(email.len()).and_then(|at| user.split_at_checked(at));
        split.is_some_and(|(prefix, name)| {
            let is_dashed = || self.user_prefix.contains('*') && name.eq_ignore_ascii_case(&email.replace('@', "-"));
            (name.eq_ignore_ascii_case(email) || is_dashed()) && matches_glob(&self.user_prefix, prefix)
        })
    }
}

impl Resources {
    #[must_use]
    pub fn with_gate(mut self, cluster: ClusterId, settings: ClusterGateSettings) -> Self {
        if let Some(cluster) = self.0.clusters.get_mut(&cluster) {
            cluster.gate = Some(settings);
        }
        self
    }

    /// Returns the settings of a cluster's gate, or `None` if it was never set up.
    pub fn gate(&self, cluster: ClusterId) -> Option<&ClusterGateSettings> {
        self.cluster(cluster)?.gate.as_ref()
    }

    /// Returns the gates that let no protected sync start without a request.
    pub fn sync_gates(&self) -> impl Iterator<Item = (ClusterId, &ClusterGateSettings)> {
        let gates = self.clusters().filter_map(|cluster| Some((cluster.id, cluster.gate.as_ref()?)));
        gates.filter(|(_, gate)| gate.mode == ClusterGateMode::Enforce && gate.sees_hooks())
    }

    /// Returns the target of a change in a namespace: the cluster, with the environment that its gate maps it to.
    pub fn namespace_target(&self, cluster: ClusterId, namespace: &str) -> Target {
        self.mapped_target(cluster, self.gate(cluster).and_then(|gate| gate.namespaces.get(namespace).copied()))
    }

    /// Like [`Self::namespace_target`], given the mapping. A deleted environment counts as none.
    pub(crate) fn mapped_target(&self, cluster: ClusterId, environment: Option<EnvironmentId>) -> Target {
        let environment = environment.and_then(|id| self.environment(id));
        Target { cluster: Some(cluster), ..environment.map_or(Target::ORGANIZATION, Target::for_environment) }
    }

    /// Returns [`Self::gate_targets`] without the cluster itself.
    pub(crate) fn environments_on(&self, cluster: ClusterId) -> impl Iterator<Item = Target> + use<> {
        self.gate_targets(cluster).into_iter().filter(|target| target.environment.is_some())
    }

    /// Returns the cluster, and each environment that it hosts or that its gate maps a namespace to.
    pub fn gate_targets(&self, cluster: ClusterId) -> BTreeSet<Target> {
        let hosted = self.environments().filter(|environment| environment.cluster == Some(cluster));
        let hosted =
            hosted.map(|environment| Target { cluster: Some(cluster), ..Target::for_environment(environment) });
        let mapped = self.gate(cluster).into_iter().flat_map(|gate| gate.namespaces.keys().map(String::as_str));
        mapped.chain([""]).map(|namespace| self.namespace_target(cluster, namespace)).chain(hosted).collect()
    }
}
