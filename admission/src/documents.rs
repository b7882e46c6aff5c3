//! Writes changes as the YAML that approvers read: the old and the new version of each object.

use crate::change::{Change, Tool};
use crate::json::{get, remove, set, text};
use crate::manifest::Manifest;
use crate::release::Release;
use crate::review::Operation;
use crate::secrets;
use governance::Action;
use governance::support::visible::one_line;
use governance::support::yaml;
use reader::HELM_COMMENT;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

const MAX_TITLE_CHARS: usize = 200;

/// The texts of a payload. Those of several changes can be joined.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Documents {
    /// `None` if the old versions are unknown.
    pub before: Option<String>,
    pub after: String,
}

impl Documents {
    pub fn join(self, next: Self) -> Self {
        // Helm's comment counts only as the first line.
        let goes_first = next.after.starts_with(HELM_COMMENT) && !self.after.starts_with(HELM_COMMENT);
        let (first, second) = if goes_first { (next, self) } else { (self, next) };
        let before = first.before.zip(second.before).map(|(first, second)| first + &second);
        Self { before, after: first.after + &second.after }
    }
}

impl Change {
    /// Describes the change in one line, such as "Scale Deployment shop/checkout".
    pub fn title(&self) -> String {
        let name = match (self.object.namespace.as_str(), &self.object.name) {
            (namespace, name) if namespace.is_empty() || self.is("", "namespaces") => name.clone(),
            (namespace, name) => format!("{namespace}/{name}"),
        };
        let object = format!("{} {name}", self.object_kind());
        let is_only = |action| self.actions.iter().eq([&action]);
        let title = match (&self.tool, self.operation, self.object.subresource.as_str()) {
            (Some(Tool::Helm(release)), ..) => return self.release_title(release),
            (Some(Tool::ArgoCd(_)), ..) if self.actions.contains(&Action::ClusterRollback) => {
                t!(titles.roll_back, object)
            }
            (Some(Tool::ArgoCd(_)), ..) => t!(titles.sync, object),
            (Some(Tool::Debug { .. }), ..) => t!(titles.debug, object),
            (_, Operation::Connect, "exec") => t!(titles.exec, object),
            (_, Operation::Connect, how) => t!(titles.connect, object, how),
            (_, _, "eviction") => t!(titles.evict, object),
            (_, _, "token") => t!(titles.token, object),
            (_, Operation::Create, _) => t!(titles.create, object),
            _ if is_only(Action::ResourceDelete) => t!(titles.delete, object),
            _ if is_only(Action::ClusterScale) => t!(titles.scale, object),
            _ if is_only(Action::ClusterRestart) => t!(titles.restart, object),
            _ => t!(titles.update, object),
        };
        one_line(&title, MAX_TITLE_CHARS)
    }

    fn release_title(&self, release: &Release) -> String {
        let name = one_line(&format!("{}/{}", release.namespace, release.name), MAX_TITLE_CHARS);
        match release.revision {
            _ if release.is_uninstall => t!(titles.helm_uninstall, name),
            _ if self.actions.contains(&Action::ClusterRollback) => t!(titles.helm_rollback, name),
            1 => t!(titles.helm_install, name),
            _ => t!(titles.helm_upgrade, name),
        }
    }

    /// Returns the kind of the object itself. The review of a subresource has a kind such as `Scale`.
    pub(crate) fn object_kind(&self) -> &str {
        match self.object.resource.as_str() {
            _ if self.object.subresource.is_empty() => &self.kind,
            "pods" => "Pod",
            "nodes" => "Node",
            "services" => "Service",
            "serviceaccounts" => "ServiceAccount",
            "deployments" => "Deployment",
            "statefulsets" => "StatefulSet",
            "replicasets" => "ReplicaSet",
            resource if self.kind == "Scale" => resource,
            _ => &self.kind,
        }
    }

    /// Returns what the digest covers, with as much of the object as the dangers depend on.
    pub(crate) fn documents(&self) -> Documents {
        let title = self.title();
        let subresource = self.object.subresource.as_str();
        let is_deletion = self.operation == Operation::Delete || subresource == "eviction";
        let (before, after) = match self.operation {
            _ if is_deletion => {
                let options = t!(titles.options, options = one_line(&self.after.to_string(), usize::MAX));
                let before = render(&title, Some(self.identified(json!({}))), None).0;
                return Documents { before: Some(before), after: format!("---\n# {title}\n# {options}\n") };
            }
            Operation::Connect => (Some(json!({})), json!({ subresource: self.after })),
            Operation::Create if subresource == "token" => (Some(json!({})), json!({ "request": self.after["spec"] })),
            Operation::Create => (None, self.after.clone()),
            Operation::Update | Operation::Delete => {
                let (before, after) = self.updated_fields();
                (Some(before), after)
            }
        };
        let (before, after) =
            render(&title, before.map(|fields| self.identified(fields)), Some(self.identified(after)));
        Documents { before: Some(before), after }
    }

    fn updated_fields(&self) -> (Value, Value) {
        let (mut before, mut after) = (self.before.clone(), self.after.clone());
        let (replicas, service_type) = (["spec", "replicas"], ["spec", "type"]);
        if self.actions.contains(&Action::ClusterScale) {
            set(&mut before, &replicas, get(&self.old, &replicas).as_u64().unwrap_or_default().into());
        }
        if self.is("", "services") {
            set(&mut before, &service_type, get(&self.old, &service_type).clone());
            set(&mut after, &service_type, get(&self.new, &service_type).clone());
        }
        if let Some(Tool::ArgoCd(_)) = self.tool {
            // The digest covers these, but the sync doesn't change them.
            set(&mut before, &["spec"], self.old["spec"].clone());
            if after["status"].is_null() {
                set(&mut after, &["status"], before["status"].clone());
            }
        }
        if self.actions.contains(&Action::ResourceDelete) && self.actions.len() == 1 {
            // The object goes away with its last finalizer.
            set(&mut after, &["metadata", "deletionTimestamp"], self.old["metadata"]["deletionTimestamp"].clone());
        }
        (before, after)
    }

    fn identified(&self, mut fields: Value) -> Value {
        set(&mut fields, &["kind"], self.object_kind().into());
        set(&mut fields, &["metadata", "name"], self.object.name.as_str().into());
        if !self.object.namespace.is_empty() && !self.is("", "namespaces") {
            set(&mut fields, &["metadata", "namespace"], self.object.namespace.as_str().into());
        }
        fields
    }
}

impl Release {
    /// Returns the release's objects and hooks. `current` is the release that it replaces, if that is known.
    pub(crate) fn documents(&self, title: &str, current: Option<&Self>, tolerates_renamed_jobs: bool) -> Documents {
        let current = if self.is_uninstall { Some(self) } else { current };
        let is_known = current.is_some() || self.revision == 1;
        let mut heading = format!("# {title}\n");
        let has_job = self.hooks.objects().iter().any(|hook| hook["kind"] == "Job");
        if tolerates_renamed_jobs && has_job {
            heading = format!("{HELM_COMMENT}\n{heading}");
        }
        let (mut before, mut after) = (heading.clone(), heading);
        let none = Manifest::default();
        let objects = if self.is_uninstall { &none } else { &self.objects };
        let parts = [
            ("", objects, current.map_or(&none, |current| &current.objects)),
            (t!(titles.helm_hook), &self.hooks, current.map_or(&none, |current| &current.hooks)),
        ];
        for (comment, new, old) in parts {
            for (position, (old, new)) in old.pair_with(new).into_iter().enumerate() {
                let changed_since = self.undone.get(&position).filter(|_| comment.is_empty());
                let mut old = changed_since.or(old).filter(|old| !old.is_null()).cloned();
                let is_deleted = comment.is_empty() && new.is_none();
                if let Some(old) = &mut old
                    && is_deleted
                    && tolerates_renamed_jobs
                {
                    // Inside a List, a Job only looks like a hook. Helm deletes it, so it must not read as renamed.
                    remove(old, &["metadata", "annotations", "helm.sh/hook"]);
                }
                let (old, new) = render(comment, old, new.cloned());
                before.push_str(&old);
                after.push_str(&new);
            }
        }
        let left_by_failure = self.dropped.dropped_by(current.map_or(&none, |current| &current.objects));
        for object in left_by_failure.into_objects() {
            before.push_str(&render("", Some(object), None).0);
        }
        Documents { before: is_known.then_some(before), after }
    }
}

/// Writes the two versions of one object. A missing version is an empty text.
fn render(comment: &str, mut before: Option<Value>, mut after: Option<Value>) -> (String, String) {
    // In other kinds, a value that looks like a hash is the object's own, and approvers must see it.
    let hides = |object: &Value| secrets::holds_secrets(object) || text(object, &["kind"]) == "Application";
    if before.iter().chain(&after).any(hides) {
        secrets::replace_hashes(before.as_mut(), after.as_mut());
    }
    let comment = if comment.is_empty() { String::new() } else { format!("  # {comment}") };
    let write = |object: Option<Value>| {
        let Some(mut object) = object else { return String::new() };
        object.sort_all_objects();
        // The kind and the name come first, because the page puts an object's heading above its first line.
        let mut take = |key: &str| remove(&mut object, &[key]).map(|value| yaml::write(&json!({ key: value })));
        let kind = take("kind").unwrap_or_default();
        let identity = [take("apiVersion"), take("metadata")].map(Option::unwrap_or_default).concat();
        let rest = if object == json!({}) { String::new() } else { yaml::write(&object) };
        // After a value of several lines, a comment would be part of it.
        let comment = if kind.lines().count() == 1 { &comment } else { "" };
        format!("---\n{}{comment}\n{identity}{rest}", kind.trim_end_matches('\n'))
    };
    (write(before), write(after))
}
