//! Reads the sync that a request's bound command names, and compares an Application's operation with it.

use crate::application::{revisions, sources};
use crate::argocd::is_hash;
use crate::change::Change;
use crate::json::{items, remove, text};
use governance::Action;
use governance::support::visible::one_line;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The words that end a command in a shell's script.
const SEPARATORS: [&str; 4] = ["&&", "||", "|", ";"];

/// The arguments of `argocd app sync` that approvers agree to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyncCommand {
    namespace: Option<String>,
    name: String,
    /// The revisions by the position of their source, from 1. Never empty.
    revisions: BTreeMap<usize, String>,
    prunes: bool,
}

impl SyncCommand {
    /// Finds `app sync NAME --revision REVISION` in a command, also in the script of `sh -c`. Returns `None` unless it
    /// has exactly one.
    pub fn parse(command: &[String]) -> Option<Self> {
        let spaced = command.join(" ").replace(';', " ; ");
        let words = Vec::from_iter(spaced.split_whitespace());
        let mut starts = (0..words.len()).filter(|at| words[*at..].starts_with(&["app", "sync"]));
        let (Some(start), None) = (starts.next(), starts.next()) else { return None };
        let own_words = words[start + 2..].split(|word| SEPARATORS.contains(word)).next()?;
        let (application, flags) = own_words.split_first()?;

        let flag_namespaces = [values(flags, "--app-namespace"), values(flags, "-N")].concat();
        let (namespace, name) = match (application.split_once('/'), &flag_namespaces[..]) {
            (None, []) => (None, *application),
            (None, [namespace]) => (Some(*namespace), *application),
            (Some((namespace, name)), []) => (Some(namespace), name),
            _ => return None,
        };
        Some(Self {
            namespace: namespace.map(str::to_owned),
            name: name.to_owned(),
            revisions: parse_revisions(flags)?,
            prunes: flags.contains(&"--prune"),
        })
    }

    /// Whether the change is to this Application. A name alone is in Argo CD's own namespace.
    pub fn names(&self, change: &Change, argocd_namespace: &str) -> bool {
        let namespace = self.namespace.as_deref().unwrap_or(argocd_namespace);
        change.is_application() && change.object.namespace == namespace && change.object.name == self.name
    }

    /// Whether a sync by this command is such an action.
    pub const fn covers(action: &Action) -> bool {
        matches!(action, Action::ClusterSync | Action::ClusterRollback)
    }

    /// Returns the path of the first field at which the change is more than a plain sync of these revisions.
    pub fn difference(&self, change: &Change) -> Option<String> {
        let operation = &change.new["operation"];
        let is_plain = change.actions.iter().all(Self::covers) || only_adds_blanks(change);
        if !is_plain || change.old["spec"] != change.new["spec"] {
            return Some("spec".to_owned());
        }
        if change.obstacle.is_some() || !self.has_revisions(&operation["sync"], &change.new["spec"]) {
            return Some("operation.sync.revision".to_owned());
        }
        // A field that a later Argo CD adds could do anything.
        let is_known = |key: &str| ["sync", "initiatedBy", "info", "retry"].contains(&key);
        if let Some((key, _)) = fields(operation).find(|(key, _)| !is_known(key)) {
            return Some(format!("operation.{}", one_line(key, 80)));
        }
        let (key, _) = fields(&operation["sync"]).find(|(key, value)| !self.allows(key, value, &change.new["spec"]))?;
        Some(format!("operation.sync.{}", one_line(key, 80)))
    }

    /// Returns the flags that move this command to the commits that Argo CD has compared, unless the change syncs those.
    /// `countersign run --argocd` reads these flags from a denial, so their form must stay.
    pub fn flags_for_compared(&self, change: &Change) -> Option<String> {
        let compared = revisions(&change.old["status"]["sync"]);
        let synced = revisions(&change.new["operation"]["sync"]);
        let mut flags = Vec::new();
        let mut has_moved = false;
        for (position, (commit, own)) in (1..).zip(compared.into_iter().zip(synced)) {
            if !self.revisions.contains_key(&position) || !is_hash(commit) {
                continue;
            }
            has_moved |= commit != own;
            flags.extend(revision_flags(&change.new["spec"], position, commit));
        }
        has_moved.then(|| flags.join(" "))
    }

    /// A source that the command doesn't name must stay at the fixed revision that the Application gives it.
    fn has_revisions(&self, sync: &Value, spec: &Value) -> bool {
        let sources = sources(sync, spec);
        let expected = (1..).zip(sources).map(|(position, source)| match self.revisions.get(&position) {
            Some(named) => named.as_str(),
            None => text(source, &["targetRevision"]),
        });
        self.revisions.keys().all(|position| (1..=sources.len()).contains(position)) && expected.eq(revisions(sync))
    }

    fn allows(&self, key: &str, value: &Value, spec: &Value) -> bool {
        match key {
            "revision" | "revisions" => true,
            "source" | "sources" => *value == spec[key],
            "prune" => self.prunes || *value == false,
            "syncOptions" => value.as_array().is_some_and(|own| own == items(spec, &["syncPolicy", "syncOptions"])),
            // The other strategy skips the hooks, and `force` deletes what it can't update.
            "syncStrategy" => *value == json!({ "hook": {} }),
            _ => false,
        }
    }
}

/// Returns the flags of `argocd` that put the source at this position, from 1, at this revision.
pub(crate) fn revision_flags(spec: &Value, position: usize, revision: &str) -> Vec<String> {
    match items(spec, &["sources"]) {
        [] => vec![format!("--revision={revision}")],
        _ => vec![format!("--revisions={revision}"), format!("--source-positions={position}")],
    }
}

/// Argo CD's server writes its whole structure. So its first write adds empty fields to the status of an Application
/// that kubectl created.
fn only_adds_blanks(change: &Change) -> bool {
    let [old, new] = [&change.old, &change.new].map(|whole| {
        let mut rest = whole.clone();
        remove(&mut rest, &["operation"]);
        remove(&mut rest, &["status", "operationState"]);
        remove_blanks(&mut rest["status"]);
        rest
    });
    change.new["status"]["operationState"].is_null() && old == new
}

fn remove_blanks(value: &mut Value) {
    let Some(object) = value.as_object_mut() else { return };
    object.values_mut().for_each(remove_blanks);
    object.retain(|_, field| *field != "" && *field != json!({}));
}

fn fields(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flat_map(Map::iter)
}

/// Reads `--revision`, or `--revisions` with their `--source-positions`.
fn parse_revisions(flags: &[&str]) -> Option<BTreeMap<usize, String>> {
    let several = values(flags, "--revisions");
    let positions = values(flags, "--source-positions").into_iter().flat_map(|list| list.split(','));
    let positions: Vec<usize> = positions.map(|position| position.parse().ok()).collect::<Option<_>>()?;
    match values(flags, "--revision")[..] {
        [only] if several.is_empty() => Some(BTreeMap::from([(1, only.to_owned())])),
        [] if !several.is_empty() && positions.len() == several.len() => {
            let named = BTreeMap::from_iter(positions.into_iter().zip(several.iter().map(|one| (*one).to_owned())));
            (named.len() == several.len()).then_some(named)
        }
        _ => None,
    }
}

/// Returns each value of a flag, whether a space or an equals sign comes before it.
fn values<'a>(words: &[&'a str], flag: &str) -> Vec<&'a str> {
    let value_at = |(at, word): (usize, &&'a str)| match word.strip_prefix(flag)? {
        "" => words.get(at + 1).copied(),
        rest => rest.strip_prefix('='),
    };
    words.iter().enumerate().filter_map(value_at).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(script: &str) -> Option<SyncCommand> {
        SyncCommand::parse(&["sh".into(), "-c".into(), script.into()])
    }

    #[test]
    fn command_names_one_application_and_its_revisions() {
        let plain = parse("argocd app sync api --revision abc").unwrap();
        assert_eq!((plain.name.as_str(), plain.prunes), ("api", false));
        for same in [
            "argocd app manifests api --revision def | cmp - a && ./argocd --grpc-web app sync api --revision=abc",
            "argocd app sync api --revision abc; argocd app wait api --revision def --prune",
            "argocd app sync api --revisions abc --source-positions 1",
        ] {
            assert_eq!(parse(same).as_ref(), Some(&plain), "{same}");
        }
        assert_eq!(
            parse("argocd app sync api -N team --revision abc"),
            parse("argocd app sync team/api --revision abc")
        );
        for unclear in [
            "argocd app sync",
            "argocd app sync api",
            "argocd app sync api --revision",
            "argocd app sync api --revision abc --revision def",
            "argocd app sync api --revision abc && argocd app sync web --revision abc",
            "argocd app sync api --revisions abc",
            "argocd app sync api --revisions abc --revisions def --source-positions 1,1",
            "argocd app sync team/api -N other --revision abc",
        ] {
            assert_eq!(parse(unclear), None, "{unclear}");
        }
    }

    #[test]
    fn unnamed_source_must_stay_at_its_own_revision() {
        let command = parse("argocd app sync api --revisions abc --source-positions 2").unwrap();
        let has_revisions = |chart: &str, revisions: [&str; 2]| {
            let spec = json!({ "sources": [{ "targetRevision": chart }, { "targetRevision": "main" }] });
            command.has_revisions(&json!({ "revisions": revisions }), &spec)
        };
        assert!(has_revisions("1.2.3", ["1.2.3", "abc"]));
        assert!(!has_revisions("1.2.x", ["1.2.3", "abc"]));
        assert!(!has_revisions("1.2.3", ["1.2.4", "abc"]));
        assert!(!has_revisions("1.2.3", ["abc", "1.2.3"]));
    }
}
