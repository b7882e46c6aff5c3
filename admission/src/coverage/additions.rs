//! The fields that a cluster can add to the objects of an approved Helm release, besides the defaults of Kubernetes. A review
//! doesn't say who added a field, so only those pass that neither choose code nor are a known danger.

use crate::argocd::TRACKING_ID;
use governance::Payload;
use reader::read_changes;
use serde_json::{Value, json};

/// The groups below `k8s.io` that the API server itself defines. Others, such as the Gateway API, are custom.
const BUILT_IN_GROUPS: &str = "admissionregistration apiextensions apiregistration certificates coordination discovery \
    events flowcontrol.apiserver internal.apiserver networking node rbac.authorization resource scheduling storage \
    storagemigration";

/// Parts of the keys of fields that choose code, its input or its rights.
const RISKY_FIELDS: &str = "image container command args script exec plugin sidecar env volume mount source repo chart \
    revision version url uri endpoint address host cidr account identity role user group token secret credential \
    password privilege capabilit security runas insecure auth selector template patch snippet raw config remote \
    finalizer owner substitut component ignore";

/// The same for whole words of a key, which are also parts of harmless words.
const RISKY_WORDS: &str =
    "values tag sha digest branch commit path ref refs param params parameters sql query code bundle namespace";

/// Below these keys, even `name` chooses code or rights.
const RISKY_PARENTS: &str = "image source sources chart values ref sourceRef chartRef securityContext env params \
    parameters config substitute";

/// Risky parts of the keys of labels and annotations, whose keys start with a vendor's domain.
const RISKY_MARKS: &str = "inject sidecar image command script snippet exec plugin agent istio linkerd vault dapr \
    apparmor seccomp security privilege aggregate role iam identity account token secret auth cors allow whitelist \
    source-range scheme internal external public expose hostname alias redirect rewrite upstream backend mirror canary \
    middleware actions conditions reflect replicat is-default hook managed-by resource-policy ttl network";

pub(crate) fn is_custom(group: &str) -> bool {
    let is_built_in = |name: &str| BUILT_IN_GROUPS.split_whitespace().any(|known| known == name);
    group.contains('.') && !group.strip_suffix(".k8s.io").is_some_and(is_built_in)
}

fn has_part(key: &str, parts: &str) -> bool {
    let key = key.to_lowercase();
    parts.split_whitespace().any(|part| key.contains(part))
}

pub(super) fn is_risky(key: &str) -> bool {
    // In a reference to another object, `group` says what kind it is.
    let spaced: String =
        key.chars().flat_map(|letter| letter.is_uppercase().then_some(' ').into_iter().chain([letter])).collect();
    let is_risky_word = |word: &str| RISKY_WORDS.split_whitespace().any(|risky| word.eq_ignore_ascii_case(risky));
    key != "group" && (has_part(key, RISKY_FIELDS) || spaced.split([' ', '_', '-']).any(is_risky_word))
}

/// Whether `value` can be added at `path`, in an object of this group.
pub(super) fn is_harmless(group: &str, path: &[&str], value: &Value) -> bool {
    match path {
        [.., "metadata", "labels" | "annotations", key] => {
            // This one only tells Argo CD which Application an object is in.
            (*key == TRACKING_ID || !has_part(key, RISKY_MARKS)) && value.is_string()
        }
        ["metadata" | "operation", ..] | [.., "metadata"] | [.., "metadata", _] | [] => false,
        [parents @ .., _]
            if value != ""
                && parents.iter().any(|parent| RISKY_PARENTS.split_whitespace().any(|risky| risky == *parent)) =>
        {
            false
        }
        [.., key] => is_custom(group) && is_plain(key, value) && !is_known_danger(path, value),
    }
}

/// Whether no field of the value has a risky key, unless it holds an empty text.
fn is_plain(key: &str, value: &Value) -> bool {
    let is_safe = match value {
        Value::Object(fields) => fields.iter().all(|(key, child)| is_plain(key, child)),
        Value::Array(items) => items.iter().all(|item| is_plain(key, item)),
        _ => true,
    };
    // A route's default is a `path` with a type and the value `/`.
    value == "" || (is_safe && (!is_risky(key) || (key == "path" && value["value"] == "/")))
}

fn is_known_danger(path: &[&str], value: &Value) -> bool {
    let tail = &path[path.len().saturating_sub(2)..];
    let added = tail.iter().rev().fold(value.clone(), |value, key| json!({ *key: value }));
    let payload = Payload::Json { json: added.into(), before: Some(json!({}).into()) };
    !read_changes(&payload).summary().dangers.is_empty()
}
