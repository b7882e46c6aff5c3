//! Tells approvers what an Argo CD sync changes: its commits, a link to compare them, and the objects that differ.

use crate::application::{one_or_many, revisions, sources};
use crate::argocd::{Uncompared, extraneous_objects, is_hash, last_hooks, pruned_objects, uncompared_parts};
use crate::change::{Change, Sync};
use crate::json::{items, text};
use crate::sync_history::SyncHistory;
use governance::support::visible::one_line;
use serde_json::Value;
use url::Url;

const MAX_SOURCES: usize = 10;
pub(crate) const MAX_LISTED_OBJECTS: usize = 20;

pub(crate) fn sync_notes(change: &Change, Sync { was_compared, is_automatic, .. }: &Sync) -> Vec<String> {
    let sync = &change.new["operation"]["sync"];
    let last = items(&change.old, &["status", "history"]).last().unwrap_or(&Value::Null);
    let (earlier, earlier_sources) = (revisions(last), one_or_many(last, "source", "sources"));
    let describe = |(index, (source, to)): (usize, (&Value, &str))| {
        let is_same_repository = earlier_sources.get(index).is_some_and(|old| old["repoURL"] == source["repoURL"]);
        let Some(from) = earlier.get(index) else { return t!(titles.first_sync, to = shorten(to)) };
        let link = compare_url(source, from, to).filter(|_| is_same_repository && *from != to);
        let revisions = t!(titles.revisions, from = shorten(from), to = shorten(to));
        link.map_or(revisions.clone(), |link| t!(titles.compare, revisions, link))
    };
    let pairs = sources(sync, &change.new["spec"]).iter().zip(revisions(sync)).take(MAX_SOURCES);
    let hooks = list(last_hooks(change)).map(|objects| t!(titles.last_hooks, objects));
    let objects = if *was_compared { describe_objects(change) } else { t!(titles.not_compared).to_owned() };
    let healing = uncompared_parts(change).filter(|_| *is_automatic).map(|parts| describe_healing(change, &parts));
    let mut notes = Vec::from_iter(pairs.enumerate().map(describe).chain([healing.unwrap_or(objects)]).chain(hooks));
    if SyncHistory::new(change).was_rolled_back() {
        // Messages and the command show only the first note.
        notes[0] = t!(titles.was_rolled_back, note = notes[0]);
    }
    notes
}

fn describe_healing(change: &Change, parts: &[Uncompared]) -> String {
    let sentences = parts.iter().map(|part| match part {
        Uncompared::IgnoredFields => t!(titles.heals_ignored_fields).to_owned(),
        Uncompared::GloballyIgnoredFields => t!(titles.heals_globally_ignored_fields).to_owned(),
        Uncompared::Pruning => {
            t!(titles.heals_by_pruning, objects = list(extraneous_objects(change)).unwrap_or_default())
        }
        Uncompared::Hooks => t!(titles.heals_with_hooks).to_owned(),
    });
    Vec::from_iter([t!(titles.healing).to_owned()].into_iter().chain(sentences)).join(" ")
}

fn describe_objects(change: &Change) -> String {
    let pruned = pruned_objects(change);
    let all = items(&change.old, &["status", "resources"]).iter().filter(|object| object["status"] == "OutOfSync");
    // The summary has a line for each of the first pruned objects.
    let has_line = |object: &Value| pruned.iter().take(MAX_LISTED_OBJECTS).any(|one| *one == object);
    match list(all.filter(|object| !has_line(object))) {
        Some(objects) => t!(titles.out_of_sync, objects),
        None if pruned.is_empty() => t!(titles.in_sync).to_owned(),
        None => t!(titles.only_prunes).to_owned(),
    }
}

/// Names an object of an Application's status: "Deployment shop/checkout".
pub(crate) fn object_name(object: &Value) -> String {
    let path = [text(object, &["namespace"]), text(object, &["name"])].join("/");
    one_line(&format!("{} {}", text(object, &["kind"]), path.trim_start_matches('/')), 200)
}

/// Names the objects of an Application's status. Returns `None` if there are none.
fn list<'a>(mut objects: impl Iterator<Item = &'a Value>) -> Option<String> {
    let name = |object: &Value| {
        let name = object_name(object);
        if object["requiresPruning"] == true { t!(titles.removed_object, name) } else { name }
    };
    let first = Vec::from_iter(objects.by_ref().take(MAX_LISTED_OBJECTS).map(name)).join(", ");
    match objects.count() {
        0 => Some(first).filter(|first| !first.is_empty()),
        count => Some(t!(titles.and_more, first, count)),
    }
}

fn shorten(revision: &str) -> String {
    if is_hash(revision) { revision[..8].to_owned() } else { one_line(revision, 80) }
}

/// Returns the page that compares two commits. A host that isn't known is taken for one like GitHub or Gitea.
fn compare_url(source: &Value, from: &str, to: &str) -> Option<String> {
    let repository = text(source, &["repoURL"]);
    let url = match repository.strip_prefix("git@") {
        Some(rest) => Url::parse(&format!("ssh://{}", rest.replacen(':', "/", 1))),
        None => Url::parse(repository),
    };
    let url = url.ok().filter(|_| is_hash(from) && is_hash(to) && repository.len() <= 500)?;
    let (host, path) = (url.host_str()?, url.path().trim_end_matches('/').trim_end_matches(".git"));
    // Built from its parts, because the URL can hold a password.
    let origin = match url.scheme() {
        "http" | "https" => url.origin().ascii_serialization(),
        "ssh" => format!("https://{host}"),
        _ => return None,
    };
    Some(match host {
        "bitbucket.org" => format!("{origin}{path}/branches/compare/{to}%0D{from}"),
        "dev.azure.com" => format!("{origin}{path}/branchCompare?baseVersion=GC{from}&targetVersion=GC{to}"),
        "ssh.dev.azure.com" => return None,
        _ if host.contains("gitlab") => format!("{origin}{path}/-/compare/{from}...{to}"),
        _ => format!("{origin}{path}/compare/{from}...{to}"),
    })
}
