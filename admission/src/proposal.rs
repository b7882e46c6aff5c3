//! The actions, targets and difference that a request asks for.

use crate::change::{Change, Obstacle, Tool};
use crate::documents::Documents;
use crate::json::text;
use crate::manifest::label;
use crate::release::{Release, ReleaseHistory};
use crate::review::Operation;
use crate::sync_notes::{MAX_LISTED_OBJECTS, object_name, sync_notes};
use crate::{argocd, helm};
use governance::gate::CLUSTER_ACTIONS;
use governance::ids::ClusterId;
use governance::organization::resources::ClusterGateSettings;
use governance::payloads::change_summary::{ChangeSummary, SummaryLine};
use governance::payloads::danger::{Danger, Doubt};
use governance::support::visible::one_line;
use governance::wire::requests::MAX_PAYLOAD_BYTES;
use governance::{Action, Payload, Resources, Target};
use reader::read_changes;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;

const MAX_NOTES: usize = 20;

/// Argo CD's names for the cluster that it runs in.
const OWN_CLUSTER: [&str; 2] = ["https://kubernetes.default.svc", "in-cluster"];

/// Built-in kinds without a namespace, besides those that start with `Cluster`. A manifest doesn't mark them.
const CLUSTER_WIDE_KINDS: [&str; 7] = [
    "APIService",
    "CustomResourceDefinition",
    "IngressClass",
    "PersistentVolume",
    "PriorityClass",
    "RuntimeClass",
    "StorageClass",
];

/// One change, or all changes of one command. It holds no hash of a Secret's value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// The action that names the request, followed by the others.
    pub actions: Vec<Action>,
    pub targets: BTreeSet<Target>,
    /// One line for each change.
    pub titles: Vec<String>,
    documents: Documents,
    /// Whether the documents don't show the effect, as for a command, a token or a sync.
    is_opaque: bool,
    /// Whether every change is such a call, and edits no object.
    edits_nothing: bool,
    /// Whether something is deleted that the documents show as an update.
    deletes: bool,
    /// Sentences for approvers about what the documents don't show.
    #[serde(default)]
    notes: Vec<String>,
    /// The names of the objects that a sync deletes.
    #[serde(default)]
    pruned: Vec<String>,
}

impl Change {
    /// Returns the targets of the change, which the gate of `cluster` received. If an Application's destination is
    /// unknown, that is an obstacle, and every target is possible.
    pub fn targets(&self, cluster: ClusterId, resources: &Resources) -> (BTreeSet<Target>, Option<Obstacle>) {
        let at = |namespace: &str| resources.namespace_target(cluster, namespace);
        let mut targets = BTreeSet::from([at(&self.object.namespace)]);
        targets.extend(self.release().into_iter().flat_map(|release| release.targets(cluster, resources)));
        let unread = self.obstacle.filter(|obstacle| obstacle.is_unread());
        let is_unread_release = unread.is_some() && helm::is_release(self) && self.operation != Operation::Delete;
        let deletes_definition = self.is("apiextensions.k8s.io", "customresourcedefinitions")
            && self.actions.contains(&Action::ResourceDelete);
        if is_unread_release || deletes_definition {
            // Its objects, or its custom resources, can be in any namespace.
            targets.extend(resources.gate_targets(cluster));
        }
        if matches!(self.tool, Some(Tool::ArgoCd(_))) && self.actions.len() == 1 {
            targets.clear();
        }
        // The trusted controller carries an Application's changes to its destination, and its deletion too.
        let applications = [&self.old, &self.new].into_iter().filter(|_| self.is_application());
        let further = argocd::further_namespaces(self);
        for application in applications.filter(|application| !application.is_null()) {
            let destination = &application["spec"]["destination"];
            let Some(destination) = find_destination(destination, further.as_deref(), cluster, resources) else {
                let all = resources.clusters().flat_map(|any| resources.gate_targets(any.id));
                return (all.collect(), unread.or(Some(Obstacle::UnknownDestination)));
            };
            targets.extend(destination);
        }
        (targets, self.obstacle)
    }

    /// Returns every action that this change and its tool's later calls can have.
    pub fn possible_actions(&self) -> Vec<Action> {
        let later: &[Action] = match self.tool {
            Some(Tool::Helm(_)) => {
                &[Action::ManifestApply, Action::ClusterScale, Action::ClusterRestart, Action::ResourceDelete]
            }
            // The gate asks about its hooks as a sync, also in a rollback.
            Some(Tool::ArgoCd(_)) if self.has_tolerances => &[Action::ClusterSync],
            _ => &[],
        };
        let issues_token = self.release().is_some_and(Release::issues_token).then_some(Action::TokenIssue);
        ordered(self.actions.iter().chain(later).copied().chain(issues_token))
    }

    pub fn release(&self) -> Option<&Release> {
        match &self.tool {
            Some(Tool::Helm(release)) => Some(release),
            _ => None,
        }
    }
}

/// Returns the targets at an Application's destination and in the `further` namespaces of its cluster. If those are
/// unknown, or the cluster has no gate that maps them and would stop a hook elsewhere, that's every environment there.
pub(crate) fn find_destination(
    destination: &Value,
    further: Option<&[&str]>,
    own: ClusterId,
    resources: &Resources,
) -> Option<BTreeSet<Target>> {
    let names = ["name", "server"].map(|key| text(destination, &[key]).trim_end_matches('/'));
    let name = names.into_iter().find(|name| !name.is_empty())?;
    let cluster = if OWN_CLUSTER.contains(&name) { own } else { resources.find_cluster(name)?.id };
    let at = |namespace| resources.namespace_target(cluster, namespace);
    let stops_hooks = |gate: &&ClusterGateSettings| {
        resources.gate(own).is_none_or(|own| !own.sees_hooks() || (gate.sees_hooks() && gate.mode >= own.mode))
    };
    Some(match resources.gate(cluster).filter(stops_hooks).and(further) {
        Some(further) => further.iter().copied().chain([text(destination, &["namespace"])]).map(at).collect(),
        None => resources.gate_targets(cluster),
    })
}

/// Returns an object's namespace, or an empty one for an object of the whole cluster.
pub(crate) fn namespace_of<'a>(object: &'a Value, default: &'a str) -> &'a str {
    match (text(object, &["kind"]), text(object, &["metadata", "namespace"])) {
        ("Namespace", _) => text(object, &["metadata", "name"]),
        // A plain `Cluster`, as of CloudNativePG, is in a namespace.
        (kind, _) if (kind.starts_with("Cluster") && kind != "Cluster") || CLUSTER_WIDE_KINDS.contains(&kind) => "",
        (_, "") => default,
        (_, namespace) => namespace,
    }
}

impl Release {
    /// Returns the targets of the release's record, and of the objects that it applies or deletes.
    pub fn targets(&self, cluster: ClusterId, resources: &Resources) -> BTreeSet<Target> {
        let namespaces = self.all_objects().chain(self.dropped.objects()).map(|object| self.namespace_of(object));
        let namespaces = namespaces.chain([self.namespace.as_str()]);
        let everywhere = self.deletes_definition().then(|| resources.gate_targets(cluster));
        namespaces
            .map(|name| resources.namespace_target(cluster, name))
            .chain(everywhere.into_iter().flatten())
            .collect()
    }

    pub(crate) fn all_objects(&self) -> impl Iterator<Item = &Value> {
        self.objects.objects().iter().chain(self.hooks.objects())
    }

    pub(crate) fn namespace_of<'a>(&'a self, object: &'a Value) -> &'a str {
        namespace_of(object, &self.namespace)
    }

    fn notes(&self, title: &str, history: &ReleaseHistory, has_tolerances: bool) -> Vec<String> {
        let list = |names: Vec<String>| (!names.is_empty()).then(|| one_line(&names.join(", "), 1000));
        let undone = list(self.undone.keys().filter_map(|at| self.objects.objects().get(*at)).map(label).collect());
        let accounts = list(self.hook_users().into_iter().filter(|_| has_tolerances).collect());
        let is_unknown = !self.is_uninstall && self.revision > 1 && history.replaced_by(self).is_none();
        // Messages and the command show only the first note.
        let first = undone.map_or_else(|| format!("{title}."), |objects| t!(titles.undoes, title, objects));
        let notes = [
            Some(if is_unknown { t!(titles.replaces_unknown, first) } else { first }),
            (history.has_failed_since() && history.replaced_by(self).is_some())
                .then(|| t!(titles.failed_since).to_owned()),
            accounts.map(|accounts| t!(titles.hook_accounts, accounts)),
            list(self.generated.iter().cloned().collect()).map(|names| t!(titles.generated, names)),
        ];
        notes.into_iter().flatten().collect()
    }

    fn issues_token(&self) -> bool {
        !self.is_uninstall && self.all_objects().any(|object| object["type"] == "kubernetes.io/service-account-token")
    }

    /// Returns the actions in the release besides its own. Without the release that it replaces, any number of replicas
    /// can be new.
    fn further_actions(&self, history: &ReleaseHistory) -> Vec<Action> {
        if self.is_uninstall {
            return Vec::new();
        }
        let replicas = |object: &Value| object["spec"]["replicas"].as_u64();
        // A failed release can have left any of its numbers.
        let scales = match history.replaced_by(self).filter(|_| !history.has_failed_since()) {
            _ if self.revision == 1 => false,
            None => self.objects.objects().iter().any(|object| replicas(object).is_some()),
            Some(current) => {
                let mut pairs =
                    current.objects.pair_with(&self.objects).into_iter().filter_map(|(old, new)| old.zip(new));
                pairs.any(|(old, new)| replicas(old) != replicas(new))
            }
        };
        let scales_back = |(at, current): (&usize, &Value)| {
            !current.is_null() && self.objects.objects().get(*at).is_some_and(|new| replicas(new) != replicas(current))
        };
        let scales = scales || !self.unscaled.is_empty() || self.undone.iter().any(scales_back);
        // The caller says that it's a rollback, so believe it only for a release that was deployed.
        let applies = !history.has_deployed(self);
        let actions = [
            (applies, Action::ManifestApply),
            (scales, Action::ClusterScale),
            (!self.dropped.is_empty(), Action::ResourceDelete),
            (self.issues_token(), Action::TokenIssue),
        ];
        actions.into_iter().filter_map(|(holds, action)| holds.then_some(action)).collect()
    }
}

impl Proposal {
    /// `history` is that of the change's Helm release. Other changes ignore it.
    pub fn new(change: &Change, targets: BTreeSet<Target>, history: &ReleaseHistory) -> Self {
        let title = change.title();
        let mut actions = ordered(change.actions.iter().copied());
        let documents = match change.release() {
            Some(release) => {
                let further =
                    release.further_actions(history).into_iter().filter(|action| !change.actions.contains(action));
                actions.extend(further);
                release.documents(&title, history.replaced_by(release), change.has_sync_tolerances)
            }
            None => change.documents(),
        };
        let is_opaque = matches!(change.tool, Some(Tool::ArgoCd(_)))
            || change.obstacle.is_some_and(Obstacle::is_unread)
            || [Action::CommandExecute, Action::TokenIssue].iter().any(|action| actions.contains(action));
        let deletes = change.actions.contains(&Action::ResourceDelete);
        let edits_nothing = change.operation == Operation::Connect
            || change.object.subresource == "token"
            || (matches!(change.tool, Some(Tool::ArgoCd(_))) && change.actions.len() == 1);
        let notes = match &change.tool {
            Some(Tool::ArgoCd(sync)) if sync.revision.is_some() => sync_notes(change, sync),
            Some(Tool::Helm(release)) => release.notes(&title, history, change.has_tolerances),
            _ => Vec::new(),
        };
        let pruned = match change.tool {
            Some(Tool::ArgoCd(_)) => argocd::pruned_objects(change).into_iter().map(object_name).collect(),
            _ => Vec::new(),
        };
        Self { actions, targets, titles: vec![title], documents, is_opaque, edits_nothing, deletes, notes, pruned }
    }

    /// Joins the changes of one command. Returns `None` if there are none.
    pub fn join(all: impl IntoIterator<Item = Self>) -> Option<Self> {
        all.into_iter().reduce(|mut all, next| {
            // A release's further actions are only possible, so they don't name the request.
            let main = ordered(all.actions.first().into_iter().chain(next.actions.first()).copied()).first().copied();
            all.actions = ordered(all.actions.into_iter().chain(next.actions));
            all.actions.sort_by_key(|action| Some(*action) != main);
            all.targets.extend(next.targets);
            all.titles.extend(next.titles);
            all.notes.extend(next.notes);
            all.pruned.extend(next.pruned);
            all.documents = all.documents.join(next.documents);
            all.is_opaque |= next.is_opaque;
            all.edits_nothing &= next.edits_nothing;
            all.deletes |= next.deletes;
            all
        })
    }

    /// Returns the target that names the request: its only environment if it has just one, and otherwise the cluster.
    pub fn target(&self) -> Target {
        let mut environments = self.targets.iter().filter(|target| target.environment.is_some());
        match (environments.next(), environments.next()) {
            (Some(only), None) => *only,
            _ => Target { cluster: self.targets.first().and_then(|first| first.cluster), ..Target::ORGANIZATION },
        }
    }

    /// Returns the size of the longer text of the payload.
    pub fn size(&self) -> usize {
        self.documents.after.len().max(self.documents.before.as_ref().map_or(0, String::len))
    }

    /// Whether a payload that has `size` bytes has room for this proposal.
    pub fn fits_after(&self, size: usize) -> bool {
        size + self.size() <= MAX_PAYLOAD_BYTES
    }

    pub fn payload(&self) -> Payload {
        let Documents { before, after } = self.documents.clone();
        Payload::Text { media_type: "application/yaml".to_owned(), text: after, before }
    }

    /// Reads the payload for its dangers. That takes up to a second for the largest.
    pub fn summary(&self) -> ChangeSummary {
        let mut summary = read_changes(&self.payload()).summary();
        if let (true, [first, others @ ..]) = (self.edits_nothing, &self.titles[..]) {
            summary.headline =
                if others.is_empty() { first.clone() } else { t!(titles.and_more, first, count = others.len()) };
            (summary.counts, summary.lines, summary.more) = Default::default();
        }
        // The payload shows only the operation, so the lines link to its start.
        let removal = |name: &String| SummaryLine {
            text: t!(titles.prunes, name),
            dangers: Danger::Destroy.into(),
            line: "A1".to_owned(),
            count: 1,
        };
        summary.lines.splice(..0, self.pruned.iter().take(MAX_LISTED_OBJECTS).map(removal));
        summary.more += self.pruned.len().saturating_sub(MAX_LISTED_OBJECTS);
        summary.counts.destroy += self.pruned.len();
        if self.deletes || !self.pruned.is_empty() {
            summary.dangers |= Danger::Destroy.into();
        }
        if self.is_opaque {
            summary.doubt = Some(Doubt::Unreadable);
            summary.notes.insert(0, t!(titles.opaque).to_owned());
        }
        summary.notes.splice(..0, self.notes.iter().take(MAX_NOTES).cloned());
        summary
    }
}

fn ordered(actions: impl Iterator<Item = Action>) -> Vec<Action> {
    let actions: BTreeSet<Action> = actions.collect();
    CLUSTER_ACTIONS.iter().copied().filter(|action| actions.contains(action)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn database_cluster_is_in_a_namespace() {
        for (kind, namespace) in [("Cluster", "shop"), ("ClusterRole", "")] {
            assert_eq!(namespace_of(&serde_json::json!({ "kind": kind }), "shop"), namespace);
        }
    }
}
