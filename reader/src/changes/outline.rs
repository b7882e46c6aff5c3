//! Finds the workloads and the other objects of a payload that describes a state.

use std::collections::BTreeSet;

use sha2::{Digest, Sha256};

use super::documents::{identity, objects_in, without_hash};
use super::tree::Node;
use super::yaml::Documents;
use governance::payloads::change_summary::ReleaseOutline;

/// Jobs and pods aren't among them, because their names often change with each release.
const WORKLOAD_KINDS: [&str; 7] =
    ["Deployment", "StatefulSet", "DaemonSet", "CronJob", "Rollout", "HelmRelease", "Application"];

/// Limits the size of a stored outline. Each keeps its lowest hashes, so two that share many names keep the same ones.
const MAX_NAMES: usize = 200;

pub(super) fn outline(text: &str, documents: &Documents<'_>) -> ReleaseOutline {
    let mut workloads = BTreeSet::new();
    let mut others = BTreeSet::new();
    let mut services = BTreeSet::new();
    let mut namespaces = BTreeSet::new();
    for object in documents.complete.iter().flat_map(objects_in) {
        let Some((kind, namespace, name)) = identity(object, false).map(without_hash) else {
            workloads.extend(named_workloads(object).into_iter().map(|name| hash_name(&[name])));
            others.extend(object.entries().iter().map(|(key, _)| hash_name(&[key])));
            continue;
        };
        if kind == "Service" {
            services.insert(hash_name(&[namespace, name]));
        }
        let names = match kind {
            "Namespace" => &mut namespaces,
            _ if WORKLOAD_KINDS.contains(&kind) => &mut workloads,
            _ => &mut others,
        };
        names.insert(hash_name(&[kind, namespace, name]));
    }
    // Every part of an environment can repeat its namespace.
    if workloads.is_empty() && others.is_empty() {
        others = namespaces;
    }
    ReleaseOutline {
        leg: None,
        workloads: workloads.into_iter().take(MAX_NAMES).collect(),
        services: services.into_iter().take(MAX_NAMES).collect(),
        others: others.into_iter().take(MAX_NAMES).collect(),
        content: hash(&[text]),
    }
}

/// Returns the family of an ECS task definition, or the services of a Compose file.
fn named_workloads<'n>(document: &'n Node<'_>) -> Vec<&'n str> {
    if let Some(family) = document.get("taskDefinition").unwrap_or(document).text_of("family") {
        return vec![family];
    }
    let services = document.get("services").map(Node::entries).unwrap_or_default();
    let runs_image = |service: &Node<'_>| service.get("image").or(service.get("build")).is_some();
    services.iter().filter(|(_, service)| runs_image(service)).map(|(name, _)| &**name).collect()
}

/// Outlines are stored, so this hash must never change.
fn hash(parts: &[&str]) -> u64 {
    let mut hasher = Sha256::new();
    for part in parts {
        hasher.update(part);
        hasher.update([0]);
    }
    hasher.finalize().iter().take(8).fold(0, |hash, byte| hash << 8 | u64::from(*byte))
}

fn hash_name(parts: &[&str]) -> u32 {
    (hash(parts) >> 32) as u32
}
