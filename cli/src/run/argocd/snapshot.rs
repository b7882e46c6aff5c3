//! Reads an Application, its commit's manifests and its live objects from Argo CD.

use super::command::SyncArgs;
use admission::live::{current_version, earlier_hooks, find_hook, hook_flags, last_sync_flags};
use governance::Payload;
use governance::payloads::danger::Dangers;
use reader::{SYNC_COMMENT, read_changes};
use serde_json::Value;
use std::collections::BTreeMap;

/// The limit on the memory of one Application's objects.
const MAX_PARSED_BYTES: usize = 512 * 1024 * 1024;

/// A commit's manifests and the objects that they would replace, at one moment.
pub(super) struct Snapshot {
    /// The commit's manifests, as Argo CD printed them.
    pub rendered: String,
    pub payload: String,
    pub before: Option<String>,
    pub is_syncing: bool,
}

impl Snapshot {
    pub fn read(args: &SyncArgs, sends_live: bool) -> Result<Self, String> {
        // The gate learns from Argo CD's comparison where a commit lands, so that must be up to date.
        let application = args.read("get", &["--refresh", "--output", "json"])?;
        let application: Value = serde_json::from_str(&application).map_err(|error| t!(argocd.unreadable, error))?;
        args.check_sources(&application)?;
        let namespace = &application["spec"]["destination"]["namespace"];

        let rendered = args.render(&[])?;
        let objects = parse_objects(&rendered, namespace)?;
        let mut live = parse_objects(&args.read("manifests", &["--source", "live"])?, namespace)?;
        // The sync prunes again what a finalizer has kept, so approvers must see that.
        let has_leftover = live.iter().any(|object| object["metadata"]["deletionTimestamp"].is_string());
        let heading = heading(&objects);
        let mut before = None;
        if sends_live || has_leftover {
            for object in &objects {
                live.extend(read_hook(args, object, &live, namespace));
            }
            let synced = render_last_sync(args, &application, namespace).unwrap_or_default();
            live.extend(earlier_hooks(synced, &objects, &live));
            before = Some(to_yaml(&heading, &current_version(live, &objects, &application)));
        }
        let payload = to_yaml(&heading, &objects);
        Ok(Self { rendered, payload, before, is_syncing: !application["operation"].is_null() })
    }

    /// Returns the dangers by the name of their object, and under `application` all that can't be ruled out.
    pub fn dangers(&self, application: &str) -> BTreeMap<String, Dangers> {
        let media_type = "application/yaml".to_owned();
        let payload = Payload::Text { media_type, text: self.payload.clone(), before: self.before.clone() };
        let changes = read_changes(&payload);
        let mut found = BTreeMap::from([(application.to_owned(), changes.summary().assessment().possible_dangers())]);
        for object in changes.objects {
            let dangers = object.all_dangers();
            *found.entry(object.name).or_default() |= dangers;
        }
        found
    }
}

/// A failure isn't an error, because Argo CD before 3.2 lacks the command.
fn read_hook(args: &SyncArgs, object: &Value, live: &[Value], namespace: &Value) -> Option<Value> {
    let printed = args.read("get-resource", &hook_flags(object)?);
    let found = printed.and_then(|text| parse_objects(&text, namespace));
    find_hook(found.unwrap_or_default(), object, live)
}

/// A failure isn't an error, because that commit can be gone. Its hooks then count as new.
fn render_last_sync(args: &SyncArgs, application: &Value, namespace: &Value) -> Option<Vec<Value>> {
    let rendered = args.read("manifests", &last_sync_flags(application)?).ok()?;
    parse_objects(&rendered, namespace).ok()
}

/// Leaves out the Application's own namespace, which live objects always name and a commit's need not.
fn parse_objects(text: &str, namespace: &Value) -> Result<Vec<Value>, String> {
    let parsed = governance::support::yaml::parse_as_json(text, MAX_PARSED_BYTES);
    let mut objects = parsed.map_err(|error| t!(argocd.unreadable, error))?;
    for metadata in objects.iter_mut().filter_map(|object| object.get_mut("metadata")?.as_object_mut()) {
        metadata.retain(|key, value| key != "namespace" || value != namespace);
    }
    Ok(objects)
}

/// Argo CD deletes more of Helm's hooks than Helm does, so a payload that has any must say who applies it.
fn heading(objects: &[Value]) -> String {
    let has_helm_hook = objects.iter().any(|object| object["metadata"]["annotations"]["helm.sh/hook"].is_string());
    if has_helm_hook { format!("{SYNC_COMMENT}\n") } else { String::new() }
}

fn to_yaml(heading: &str, objects: &[Value]) -> String {
    let documents = Vec::from_iter(objects.iter().map(governance::support::yaml::write));
    format!("{heading}{}", documents.join("---\n"))
}
