//! What the API server adds to the objects of built-in kinds, and what it leaves out.

use crate::generated::{TOKEN_VOLUME_PREFIX, mask_name};
use crate::json::text;
use serde_json::{Map, Value, json};
use std::sync::LazyLock;

/// The end of a field's path, with `|` between alternatives, and the field's possible defaults. `null` stands for any
/// value, where the cluster chooses one. A prefix such as `Job: ` limits a default to that kind.
static DEFAULTS: LazyLock<Map<String, Value>> =
    LazyLock::new(|| serde_json::from_str(include_str!("defaults.json")).expect("defaults.json is an object"));

/// Fields that the API server leaves out if they're false, 0 or empty. It keeps such values of other fields, like
/// `allowPrivilegeEscalation: false`, so if one of those is missing, someone has removed it.
const OMITTED_IF_ZERO: &str = "annotations labels matchLabels nodeSelector data binaryData limits requests parameters \
    hostNetwork hostPID hostIPC readOnly stdin stdinOnce tty paused publishNotReadyAddresses unschedulable globalDefault \
    initialDelaySeconds minReadySeconds hostPort nodePort";

pub(super) fn is_default(kind: &str, path: &[&str], value: &Value, siblings: &Map<String, Value>) -> bool {
    match path {
        [.., "ports", "targetPort"] => siblings.get("port") == Some(value),
        // Each is a copy of the other, and the other must be in the manifest.
        [.., "spec", "serviceAccount"] => siblings.get("serviceAccountName") == Some(value),
        ["spec", "policyTypes"] if siblings.contains_key("egress") => *value == json!(["Ingress", "Egress"]),
        ["spec", "policyTypes"] => *value == json!(["Ingress"]),
        ["spec", "clusterIP"] => value != "None",
        _ => listed(kind, path).any(|allowed| allowed.as_array().is_none_or(|allowed| allowed.contains(value))),
    }
}

/// Whether a field that is missing gets exactly this value.
pub(crate) fn is_sole_default(kind: &str, path: &[&str], value: &Value) -> bool {
    listed(kind, path).filter_map(Value::as_array).any(|allowed| allowed.iter().eq([value]))
}

fn listed(kind: &str, path: &[&str]) -> impl Iterator<Item = &'static Value> {
    DEFAULTS.iter().filter_map(move |(pattern, allowed)| {
        let (only_kind, pattern) = pattern.split_once(": ").unwrap_or((kind, pattern));
        (only_kind == kind && ends_with(path, pattern)).then_some(allowed)
    })
}

/// Whether the API server copies this value from another field of `object`, which is compared in its own place.
pub(super) fn is_copy(object: &Value, path: &[&str], value: &Value, siblings: &Map<String, Value>) -> bool {
    let kind = || text(object, &["spec", "names", "kind"]);
    match (text(object, &["kind"]), path) {
        ("Job" | "ReplicationController", ["metadata", "labels", key]) => {
            object["spec"]["template"]["metadata"]["labels"][key] == *value
        }
        ("Pod", [.., "resources", "requests"]) => siblings.get("limits") == Some(value),
        ("LimitRange", ["spec", "limits", "default"]) => siblings.get("max") == Some(value),
        ("LimitRange", ["spec", "limits", "defaultRequest"]) => {
            ["default", "min"].into_iter().find_map(|key| siblings.get(key)) == Some(value)
        }
        ("CustomResourceDefinition", ["spec", "names", "listKind"]) => *value == format!("{}List", kind()),
        ("CustomResourceDefinition", ["spec", "names", "singular"]) => *value == kind().to_lowercase(),
        _ => false,
    }
}

/// Whether the API server writes this value for a missing field: an empty text that means nothing, such as a
/// StatefulSet's `serviceName`, or the port that a pod in the host's network has anyway.
pub(super) fn is_filled_in(object: &Value, path: &[&str], value: &Value, siblings: &Map<String, Value>) -> bool {
    match path {
        [.., "ports", "hostPort"] => {
            object["spec"]["hostNetwork"] == true && siblings.get("containerPort") == Some(value)
        }
        _ => value == "" && is_surely_omitted(path, value),
    }
}

/// Like [`is_omitted`], but not in maps whose keys are the user's own, and count even without a value.
pub(crate) fn is_surely_omitted(path: &[&str], value: &Value) -> bool {
    let is_own_key = matches!(path, [.., "selector" | "binaryData" | "parameters" | "volumeAttributes" | "options", _]);
    !is_own_key && is_omitted(path, value)
}

/// Returns the deprecated field that the API server reads if the one at `path` is missing.
pub(super) fn former_name(path: &[&str]) -> Option<&'static str> {
    matches!(path, [.., "spec", "serviceAccountName"]).then_some("serviceAccount")
}

pub(crate) fn ends_with(path: &[&str], pattern: &str) -> bool {
    let mut keys = path.iter().rev();
    pattern.rsplit(' ').all(|choices| keys.next().is_some_and(|key| choices.split('|').any(|choice| choice == *key)))
}

/// Whether admission adds this item to a list of a new pod.
pub(super) fn is_default_item(path: &[&str], item: &Value) -> bool {
    let name = text(item, &["name"]);
    let is_token_volume = mask_name(name, TOKEN_VOLUME_PREFIX).is_some();
    match path {
        ["spec", "tolerations"] => {
            ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"].iter().any(|key| {
                *item == json!({ "key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300 })
            })
        }
        ["spec", "containers" | "initContainers", "volumeMounts"] if is_token_volume => {
            *item
                == json!({ "name": name, "readOnly": true, "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount" })
        }
        ["spec", "volumes"] if is_token_volume => {
            let namespace =
                json!({ "path": "namespace", "fieldRef": { "apiVersion": "v1", "fieldPath": "metadata.namespace" } });
            let sources = json!([
                { "serviceAccountToken": { "expirationSeconds": 3607, "path": "token" } },
                { "configMap": { "name": "kube-root-ca.crt", "items": [{ "key": "ca.crt", "path": "ca.crt" }] } },
                { "downwardAPI": { "items": [namespace] } },
            ]);
            *item == json!({ "name": name, "projected": { "defaultMode": 420, "sources": sources } })
        }
        _ => false,
    }
}

/// Whether Helm adds this field to the objects of a release.
pub(super) fn is_helm_mark(path: &[&str], value: &Value) -> bool {
    match path {
        ["metadata", "labels", "app.kubernetes.io/managed-by"] => value == "Helm",
        ["metadata", "annotations", "meta.helm.sh/release-name" | "meta.helm.sh/release-namespace"] => true,
        _ => false,
    }
}

/// Whether the API server reads this value of a manifest as if the field were missing, and can fill in a default.
pub(super) fn means_unset(path: &[&str], wanted: &Value) -> bool {
    wanted.is_null()
        || (wanted == 0 && matches!(path, [.., "ports", "nodePort"]))
        || (wanted == "" && matches!(path, [.., "spec", "clusterIP" | "serviceAccountName"] | [.., "imagePullPolicy"]))
}

/// Whether the API server leaves out a field that has this value.
pub(super) fn is_omitted(path: &[&str], wanted: &Value) -> bool {
    let is_listed = || path.last().is_some_and(|key| OMITTED_IF_ZERO.split(' ').any(|listed| listed == *key));
    match wanted {
        Value::Array(items) => items.is_empty(),
        // Maps keep their empty values, and an empty storage class means "none" instead of "the default".
        Value::String(text) => {
            text.is_empty()
                && !matches!(
                    path,
                    [.., "storageClassName"]
                        | [.., "labels" | "matchLabels" | "annotations" | "nodeSelector" | "data", _]
                )
        }
        Value::Object(fields) => fields.is_empty() && is_listed(),
        _ => (wanted == false || wanted == 0) && is_listed(),
    }
}

/// Whether the API server drops this field, because it belongs to a container's security context and stands in the
/// pod's, or the other way round.
pub(super) fn is_misplaced(path: &[&str]) -> bool {
    match path {
        [.., "spec" | "containers" | "initContainers", "securityContext", "enabled"] => true,
        [.., "spec", "securityContext", key] => {
            matches!(
                *key,
                "readOnlyRootFilesystem" | "allowPrivilegeEscalation" | "capabilities" | "privileged" | "procMount"
            )
        }
        [.., "containers" | "initContainers", "securityContext", key] => {
            matches!(*key, "fsGroup" | "fsGroupChangePolicy" | "supplementalGroups" | "sysctls")
        }
        _ => false,
    }
}
