//! `run --argocd`: takes the payload from Argo CD, and runs the approved sync.

mod command;
mod sync;

use crate::request_args::RequestArgs;
use admission::live::{current_version, earlier_hooks, find_hook, hook_flags, last_sync_flags};
use command::SyncArgs;
use serde_json::Value;
use std::ffi::OsString;
use std::io::Write;
use tempfile::NamedTempFile;

/// The limit on the memory of one Application's objects.
const MAX_PARSED_BYTES: usize = 512 * 1024 * 1024;

/// A sync, with the manifests that its request shows.
pub(super) struct Release {
    args: SyncArgs,
    /// The commit's manifests, as Argo CD printed them.
    rendered: String,
    payload: NamedTempFile,
    before: Option<NamedTempFile>,
}

impl Release {
    pub fn read(command: &[OsString], sends_live: bool) -> Result<Self, String> {
        let args = SyncArgs::parse(command)?;
        // The gate learns from Argo CD's comparison where a commit lands, so that must be up to date.
        let application = args.read("get", &["--refresh", "--output", "json"])?;
        let application: Value = serde_json::from_str(&application).map_err(|error| t!(argocd.unreadable, error))?;
        let namespace = &application["spec"]["destination"]["namespace"];

        let rendered = args.render(&[])?;
        let objects = parse_objects(&rendered, namespace)?;
        let mut live = parse_objects(&args.read("manifests", &["--source", "live"])?, namespace)?;
        // The sync prunes again what a finalizer has kept, so approvers must see that.
        let has_leftover = live.iter().any(|object| object["metadata"]["deletionTimestamp"].is_string());
        let mut before = None;
        if sends_live || has_leftover {
            for object in &objects {
                live.extend(read_hook(&args, object, &live, namespace));
            }
            let synced = render_last_sync(&args, &application, namespace).unwrap_or_default();
            live.extend(earlier_hooks(synced, &objects, &live));
            before = Some(save(&current_version(live, &objects, &application))?);
        }
        Ok(Self { args, rendered, payload: save(&objects)?, before })
    }

    pub fn add_payload_to(&self, request: &mut RequestArgs) {
        let path = |file: &NamedTempFile| file.path().display().to_string();
        request.payload = Some(path(&self.payload));
        request.before = self.before.as_ref().map(path);
    }
}

/// A failure isn't an error, because Argo CD before 3.2 lacks the command. The hook then counts as new.
fn read_hook(args: &SyncArgs, object: &Value, live: &[Value], namespace: &Value) -> Option<Value> {
    let printed = args.read("get-resource", &hook_flags(object)?).ok()?;
    find_hook(parse_objects(&printed, namespace).ok()?, object, live)
}

/// A failure isn't an error, because that commit can be gone. Its hooks then count as new.
fn render_last_sync(args: &SyncArgs, application: &Value, namespace: &Value) -> Option<Vec<Value>> {
    let rendered = args.read("manifests", &last_sync_flags(application)?).ok()?;
    parse_objects(&rendered, namespace).ok()
}

/// Leaves out the Application's own namespace, which live objects always name and a commit's need not.
fn parse_objects(text: &str, namespace: &Value) -> Result<Vec<Value>, String> {
    let parsed = governance::yaml::parse_as_json(text, MAX_PARSED_BYTES);
    let mut objects = parsed.map_err(|error| t!(argocd.unreadable, error))?;
    for metadata in objects.iter_mut().filter_map(|object| object.get_mut("metadata")?.as_object_mut()) {
        metadata.retain(|key, value| key != "namespace" || value != namespace);
    }
    Ok(objects)
}

fn save(objects: &[Value]) -> Result<NamedTempFile, String> {
    let text = Vec::from_iter(objects.iter().map(governance::yaml::write)).join("---\n");
    let mut file = NamedTempFile::with_suffix(".yaml").map_err(|error| t!(argocd.not_saved, error))?;
    file.write_all(text.as_bytes()).map_err(|error| t!(argocd.not_saved, error))?;
    Ok(file)
}
