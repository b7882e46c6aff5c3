//! Masks the values that the API server or kubectl generates anew for each try. Only values of the generated form are
//! masked, because a mask lets any value of that form pass.

use crate::change::Change;
use crate::json::{MASK, get, get_mut, items, items_mut, mask, text};
use chrono::{DateTime, TimeDelta};
use governance::Timestamp;
use serde_json::{Map, Value};
use std::collections::HashSet;

pub(crate) const TOKEN_VOLUME_PREFIX: &str = "kube-api-access-";

const DELETION_CONFIRMED_AT: &[&str] = &["metadata", "annotations", "argocd.argoproj.io/deletion-approved"];
/// The time by which a client's clock can be ahead.
const MAX_CLOCK_SKEW: TimeDelta = TimeDelta::minutes(5);

const SUFFIX_ALPHABET: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
const SUFFIX_LENGTH: usize = 5;
/// The API server cuts `generateName` to this length.
const MAX_PREFIX_LENGTH: usize = 58;

/// Returns the name with [`MASK`] in place of its random suffix, if it's `prefix` and such a suffix.
pub(crate) fn mask_name(name: &str, prefix: &str) -> Option<String> {
    let suffix = name.strip_prefix(prefix).filter(|_| !prefix.is_empty())?;
    let is_random = suffix.len() == SUFFIX_LENGTH && suffix.bytes().all(|letter| SUFFIX_ALPHABET.contains(&letter));
    is_random.then(|| format!("{prefix}{MASK}"))
}

/// Returns the masked name of a new object, if the API server generated it.
pub(crate) fn mask_generated_name(object: &Value) -> Option<String> {
    let prefix = text(object, &["metadata", "generateName"]);
    mask_name(text(object, &["metadata", "name"]), prefix.get(..MAX_PREFIX_LENGTH).unwrap_or(prefix))
}

/// Returns the masked name of a new pod, if `kubectl debug node/…` generated it.
pub(crate) fn mask_node_debugger_name(pod: &Value) -> Option<String> {
    mask_name(text(pod, &["metadata", "name"]), &format!("node-debugger-{}-", text(pod, &["spec", "nodeName"])))
}

/// Returns the change's new object with its generated values masked. `uid` is that object's.
pub(crate) fn mask_values(change: &Change, uid: &str) -> Value {
    let (old, mut new) = (&change.old, change.new.clone());
    if change.is("", "services") {
        mask_service(old, &mut new);
    } else if change.is("", "pods") {
        mask_pod(old, &mut new);
    } else if change.is("batch", "jobs") && old.is_null() {
        mask_job(&mut new, uid);
    }
    if change.has_tolerances {
        mask_tool_values(change, &mut new);
    }
    new
}

/// Masks the time of `flux reconcile`, and the container of `kubectl debug --copy-to`.
fn mask_tool_values(change: &Change, new: &mut Value) {
    for key in ["reconcile.fluxcd.io/requestedAt", "reconcile.fluxcd.io/forceAt", "reconcile.fluxcd.io/resetAt"] {
        let path = ["metadata", "annotations", key];
        let is_new_time =
            get(new, &path) != get(&change.old, &path) && DateTime::parse_from_rfc3339(text(new, &path)).is_ok();
        mask(get_mut(new, &path).filter(|_| is_new_time));
    }
    if change.is("", "pods") && change.old.is_null() {
        for container in items_mut(new, &["spec", "containers"]) {
            if let Some(masked) = mask_name(text(container, &["name"]), "debugger-") {
                container["name"] = masked.into();
            }
        }
    }
}

/// Masks the time of `argocd app confirm-deletion`. It confirms each sync that starts before it, so a future one stays.
pub(crate) fn mask_confirmation(application: &mut Change, now: Timestamp) {
    let is_new = get(&application.new, DELETION_CONFIRMED_AT) != get(&application.old, DELETION_CONFIRMED_AT);
    let time = DateTime::parse_from_rfc3339(text(&application.new, DELETION_CONFIRMED_AT));
    if is_new && time.is_ok_and(|time| time <= now + MAX_CLOCK_SKEW) {
        mask(get_mut(&mut application.new, DELETION_CONFIRMED_AT));
    }
}

/// Returns the UUID at the end of a new pod's name, as CI runners give them.
pub(crate) fn name_uuid(change: &Change) -> Option<&str> {
    let name = text(&change.new, &["metadata", "name"]);
    let uuid = name.get(name.len().checked_sub(36)?..).filter(|_| change.has_tolerances && change.is("", "pods"))?;
    let is_hex = |part: &str| part.bytes().all(|digit| digit.is_ascii_hexdigit());
    (uuid.split('-').map(str::len).eq([8, 4, 4, 4, 12]) && uuid.split('-').all(is_hex)).then_some(uuid)
}

/// Masks a pod's UUID in its metadata and in its containers' names.
pub(crate) fn mask_uuid(pod: &mut Value, uuid: &str) {
    let replace = |value: &mut Value| {
        if let Value::String(text) = value {
            *text = text.replace(uuid, MASK);
        }
    };
    get_mut(pod, &["metadata", "labels"])
        .and_then(Value::as_object_mut)
        .into_iter()
        .flat_map(Map::values_mut)
        .for_each(replace);
    items_mut(pod, &["spec", "containers"])
        .iter_mut()
        .filter_map(|container| container.get_mut("name"))
        .for_each(replace);
}

fn mask_service(old: &Value, new: &mut Value) {
    if text(old, &["spec", "clusterIP"]).is_empty() && !matches!(text(new, &["spec", "clusterIP"]), "" | "None") {
        mask(get_mut(new, &["spec", "clusterIP"]));
        items_mut(new, &["spec", "clusterIPs"]).iter_mut().for_each(|address| mask(Some(address)));
    }
    if old["spec"]["healthCheckNodePort"].is_null() {
        mask(get_mut(new, &["spec", "healthCheckNodePort"]));
    }
    let old_ports: HashSet<&Value> = items(old, &["spec", "ports"]).iter().map(|port| &port["nodePort"]).collect();
    for port in items_mut(new, &["spec", "ports"]) {
        mask(port.get_mut("nodePort").filter(|number| !old_ports.contains(&**number)));
    }
}

fn mask_pod(old: &Value, new: &mut Value) {
    let known = items(old, &["spec", "ephemeralContainers"]).len();
    for container in items_mut(new, &["spec", "ephemeralContainers"]).iter_mut().skip(known) {
        if let Some(masked) = mask_name(text(container, &["name"]), "debugger-") {
            container["name"] = masked.into();
        }
    }
    let names = items(new, &["spec", "volumes"]).iter().map(|volume| text(volume, &["name"]));
    let generated: Vec<_> =
        names.filter_map(|name| Some((name.to_owned(), mask_name(name, TOKEN_VOLUME_PREFIX)?))).collect();
    // With two such volumes, masks would hide which one is mounted where.
    let ([(name, masked)], true) = (generated.as_slice(), old.is_null()) else { return };
    let rename = |list: &mut [Value]| {
        list.iter_mut().filter(|item| item["name"] == *name).for_each(|item| item["name"] = masked.as_str().into());
    };
    rename(items_mut(new, &["spec", "volumes"]));
    for list in ["initContainers", "containers"] {
        items_mut(new, &["spec", list])
            .iter_mut()
            .for_each(|container| rename(items_mut(container, &["volumeMounts"])));
    }
}

/// Masks the labels that hold the job's uid or its generated name.
fn mask_job(job: &mut Value, uid: &str) {
    let name = mask_generated_name(job).map(|_| text(job, &["metadata", "name"]).to_owned());
    let paths: [&[&str]; 3] =
        [&["metadata", "labels"], &["spec", "selector", "matchLabels"], &["spec", "template", "metadata", "labels"]];
    for path in paths {
        for (key, value) in get_mut(job, path).and_then(Value::as_object_mut).into_iter().flatten() {
            let generated = match key.strip_prefix("batch.kubernetes.io/").unwrap_or(key) {
                "controller-uid" => Some(uid),
                "job-name" => name.as_deref(),
                _ => None,
            };
            mask(Some(value).filter(|value| generated.is_some_and(|generated| **value == generated)));
        }
    }
}
