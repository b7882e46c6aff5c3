//! Changes to a cluster's gate. The gate decides whether policies reach the cluster, so they're changes of policy.

use super::ChangeError;
use super::apply::{ChangeEvent, PolicyWorkingCopy};
use super::safeguards::ProtectedTarget;
use crate::Timestamp;
use crate::authoring::analysis::Change;
use crate::event::EventDetail;
use crate::facts::Facts;
use crate::ids::{ClusterId, MemberId};
use crate::organization::resources::{
    ClusterGateMode, ClusterGateSettings, GATE_TOLERANCES, Place, RELEASE_TOLERANCES, Resources, SYNC_TOLERANCES,
    Target,
};
use crate::payloads::payload::Digest;
use crate::policy::describe::FieldChange;
use std::collections::{BTreeMap, BTreeSet};

impl PolicyWorkingCopy<'_> {
    pub(super) fn set_gate(
        &self,
        id: ClusterId,
        base: Digest,
        settings: &ClusterGateSettings,
    ) -> Result<Option<ChangeEvent>, ChangeError> {
        let resources = &self.facts.resources;
        let cluster = resources.cluster(id).ok_or(ChangeError::Gone(t!(cluster_gate.gone)))?;
        let current = resources.gate(id).cloned().unwrap_or_default();
        if current.digest() != base {
            return Err(ChangeError::Conflict(t!(cluster_gate.changed_meanwhile).to_owned()));
        }
        let describe = |FieldChange { field, was, is }| t!(policy_files.field_change, field, new = is, old = was);
        let fields: Vec<String> = differences(&current, settings, self.facts).into_iter().map(describe).collect();
        Ok((current != *settings).then(|| ChangeEvent {
            subject: format!("cluster {}", cluster.slug),
            place: Some(Place::Cluster(id)),
            detail: EventDetail::ClusterGateChanged { change: t!(cluster_gate.changed, fields = fields.join("; ")) },
        }))
    }
}

/// Returns the targets that the gate protects before or after the change. A new gate that only observes affects none.
pub(super) fn affected_targets(
    id: ClusterId,
    settings: &ClusterGateSettings,
    resources: &Resources,
) -> BTreeSet<Target> {
    let is_new = resources.gate(id).is_none();
    let observing = ClusterGateSettings { mode: ClusterGateMode::Observe, ..ClusterGateSettings::default() };
    if is_new && settings.clone().with_tolerances() == observing.with_tolerances() {
        return BTreeSet::new();
    }
    let after = resources.clone().with_gate(id, settings.clone()).gate_targets(id);
    resources.gate_targets(id).into_iter().chain(after).collect()
}

/// Lists the settings that differ, with one entry for each item of a list.
pub(crate) fn differences(
    before: &ClusterGateSettings,
    after: &ClusterGateSettings,
    facts: &Facts,
) -> Vec<FieldChange> {
    let (mut before, mut after) = (entries(before, facts), entries(after, facts));
    let keys: BTreeSet<(usize, String)> = before.keys().chain(after.keys()).cloned().collect();
    let change = |key: (usize, String)| {
        let (was, is) = (before.remove(&key), after.remove(&key));
        let text = |entry: Option<(String, String)>| entry.map_or(t!(cluster_gate.no).to_owned(), |(_, text)| text);
        (was != is).then(|| FieldChange { field: key.1, was: text(was), is: text(is) })
    };
    keys.into_iter().filter_map(change).collect()
}

/// Returns each setting by its position and label, with its value and its text. Two members can have the same name.
fn entries(settings: &ClusterGateSettings, facts: &Facts) -> BTreeMap<(usize, String), (String, String)> {
    let ClusterGateSettings {
        mode,
        namespaces,
        users,
        user_prefix,
        trusted_users,
        trusted_groups,
        exempt_namespaces,
        argocd_namespace,
        free_paths,
        require_token,
        sync_accounts,
        has_tolerances,
        has_release_tolerances,
        has_sync_tolerances,
    } = settings;
    let plain = |label: String, text: &str| (label, (text.to_owned(), text.to_owned()));
    let one = |label: &str, text: &str| Vec::from_iter((!text.is_empty()).then(|| plain(label.to_owned(), text)));
    let each = |names: &BTreeSet<String>, label: fn(&str) -> String| {
        names.iter().map(|name| plain(label(name), t!(cluster_gate.yes))).collect()
    };
    let tolerances = GATE_TOLERANCES.iter().filter(|_| *has_tolerances);
    let tolerances = tolerances.chain(RELEASE_TOLERANCES.iter().filter(|_| *has_release_tolerances));
    let tolerances = tolerances.chain(SYNC_TOLERANCES.iter().filter(|_| *has_sync_tolerances));
    let sync_account = |id: MemberId| {
        let label = t!(cluster_gate.sync_account, name = facts.roster.member_name(id));
        (label, (id.to_string(), t!(cluster_gate.yes).to_owned()))
    };
    let groups: [Vec<(String, (String, String))>; 12] = [
        one(t!(cluster_gate.mode), mode.into_str()),
        Vec::from_iter(namespaces.iter().map(|(name, id)| {
            (t!(cluster_gate.namespace, name), (id.to_string(), Place::Environment(*id).name(&facts.resources)))
        })),
        Vec::from_iter(users.iter().map(|(name, id)| {
            (t!(cluster_gate.user, name), (id.to_string(), facts.roster.member_name(*id).to_owned()))
        })),
        one(t!(cluster_gate.user_prefix), user_prefix),
        each(trusted_users, |name| t!(cluster_gate.trusted_user, name)),
        each(trusted_groups, |name| t!(cluster_gate.trusted_group, name)),
        each(exempt_namespaces, |name| t!(cluster_gate.exempt_namespace, name)),
        one(t!(cluster_gate.argocd_namespace), argocd_namespace),
        Vec::from_iter(sync_accounts.iter().copied().map(sync_account)),
        each(free_paths, |name| t!(cluster_gate.free_path, name)),
        one(t!(cluster_gate.require_token), if *require_token { t!(cluster_gate.yes) } else { "" }),
        Vec::from_iter(tolerances.map(|label| plain((*label).to_owned(), t!(cluster_gate.yes)))),
    ];
    let numbered = groups.into_iter().enumerate();
    numbered.flat_map(|(at, group)| group.into_iter().map(move |(label, value)| ((at, label), value))).collect()
}

/// Rates a change of a gate. Returns `None` if it's neither weaker nor stronger.
pub(crate) fn effect(id: ClusterId, after: &ClusterGateSettings, facts: &Facts, now: Timestamp) -> Option<Change> {
    let before = facts.resources.gate(id).cloned().unwrap_or_default();
    let target = |gate: &ClusterGateSettings, name: &str| {
        ProtectedTarget::new(id, gate.namespaces.get(name).copied(), facts, now)
    };
    let rate = |setting: &Loosening| match setting {
        Loosening::Namespace(name) => target(&before, name).rate_move(&target(after, name)),
        // Someone whose login is mapped to a colleague can approve their own changes.
        Loosening::MappedUser(_) | Loosening::UserPrefix => Some(Change::Undecided),
        _ => Some(Change::Weaker),
    };
    let ratings = Vec::from_iter(loosenings(&before, after).iter().filter_map(rate));
    if after.mode > before.mode {
        // Nothing was denied before, but exceptions can leave little of the stricter mode.
        ratings.is_empty().then_some(Change::Stronger)
    } else {
        ratings.into_iter().max_by_key(|rating| *rating == Change::Weaker)
    }
}

pub(crate) fn changed_keys<'a, V: PartialEq>(
    before: &'a BTreeMap<String, V>,
    after: &'a BTreeMap<String, V>,
) -> impl Iterator<Item = &'a String> {
    before.keys().chain(after.keys()).filter(|key| before.get(*key) != after.get(*key))
}

/// A setting of a gate that can let more pass than before.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Loosening {
    Mode,
    Namespace(String),
    MappedUser(String),
    UserPrefix,
    TrustedUser(String),
    TrustedGroup(String),
    ExemptNamespace(String),
    FreePath(String),
    SyncAccount(MemberId),
    Tolerances,
    ArgoCdNamespace,
    RequireToken,
}

pub(crate) fn loosenings(before: &ClusterGateSettings, after: &ClusterGateSettings) -> BTreeSet<Loosening> {
    let argocd = &after.argocd_namespace;
    let gains_tolerances = (after.has_tolerances && !before.has_tolerances)
        || (after.has_release_tolerances && !before.has_release_tolerances)
        || (after.has_sync_tolerances && !before.has_sync_tolerances);
    let single = [
        (after.mode < before.mode, Loosening::Mode),
        (after.user_prefix != before.user_prefix, Loosening::UserPrefix),
        (before.mode != ClusterGateMode::Off && gains_tolerances, Loosening::Tolerances),
        (*argocd != before.argocd_namespace && !argocd.is_empty(), Loosening::ArgoCdNamespace),
        (before.require_token && !after.require_token, Loosening::RequireToken),
    ];
    let mut found: BTreeSet<_> = single.into_iter().filter_map(|(is_looser, one)| is_looser.then_some(one)).collect();
    found.extend(changed_keys(&before.namespaces, &after.namespaces).cloned().map(Loosening::Namespace));
    found.extend(changed_keys(&before.users, &after.users).cloned().map(Loosening::MappedUser));
    found.extend(after.trusted_users.difference(&before.trusted_users).cloned().map(Loosening::TrustedUser));
    found.extend(after.trusted_groups.difference(&before.trusted_groups).cloned().map(Loosening::TrustedGroup));
    let exempt = after.exempt_namespaces.difference(&before.exempt_namespaces);
    found.extend(exempt.cloned().map(Loosening::ExemptNamespace));
    found.extend(after.free_paths.difference(&before.free_paths).cloned().map(Loosening::FreePath));
    found.extend(after.sync_accounts.difference(&before.sync_accounts).copied().map(Loosening::SyncAccount));
    found
}
