//! Recognizes documents that are meant for another tool, or come from one that isn't read, and says what to send instead.

use super::tree::Node;
use governance::payloads::change_summary::advice::{self, with_advice};

/// Returns a note if the document reports changes in a format that isn't read. Its keys would give invented counts.
pub(super) fn unread_report(document: &Node<'_>) -> Option<String> {
    let has = |keys: &[&str]| keys.iter().all(|key| document.get(key).is_some());
    if has(&["@level", "@message"]) {
        Some(with_advice(t!(reader.plan_stream), advice::PLAN_FILE))
    } else if has(&["terraform_version"]) && (has(&["values"]) || has(&["lineage"])) {
        Some(with_advice(t!(reader.terraform_state), advice::PLAN))
    } else if has(&["steps", "changeSummary"])
        || document.get("steps").and_then(|steps| steps.items().first()?.get("urn")).is_some()
    {
        Some(t!(reader.pulumi_preview).to_owned())
    } else {
        let is_change = |change: &Node<'_>| change.get("ResourceChange").is_some();
        let has_changes = document.get("Changes").is_some_and(|changes| changes.items().iter().any(is_change));
        (has_changes || has(&["ChangeSetId"])).then(|| t!(reader.change_set).to_owned())
    }
}

/// Whether the document is a template in which even a new image or size can replace a resource.
pub(super) fn is_cloud_template(document: &Node<'_>) -> bool {
    let is_resource = |(_, resource): &(_, Node<'_>)| resource.text_of("Type").is_some_and(|name| name.contains("::"));
    document.get("AWSTemplateFormatVersion").is_some()
        || document.get("Resources").is_some_and(|resources| resources.entries().iter().any(is_resource))
}

/// Whether the document is a strategic merge patch, in which a missing field stays and a present one can be deleted.
pub(super) fn is_patch(document: &Node<'_>) -> bool {
    let mut has_directive = false;
    document.for_each(&mut |node| has_directive |= node.get("$patch").or(node.get("$retainKeys")).is_some());
    has_directive
}

/// Returns the note for a change whose effect is unknown. `kind` is a Kubernetes kind or a type of resource, if any.
pub(super) fn advice(kind: &str, document: Option<&Node<'_>>) -> String {
    let has = |key: &str| document.is_some_and(|document| document.get(key).is_some());
    let lists_resources = document.and_then(|document| document.get("resources")?.items().first()?.text()).is_some();
    match kind {
        "HelmRelease" | "HelmChart" | "helm_release" => with_advice(t!(reader.helm_input), advice::HELM),
        "Kustomization" | "Component" => with_advice(t!(reader.kustomize_input), advice::KUSTOMIZE),
        _ if document.is_some_and(is_patch) => with_advice(t!(reader.kustomize_input), advice::KUSTOMIZE),
        "Application" | "ApplicationSet" => with_advice(t!(reader.argocd_input), advice::ARGOCD),
        "" if document.is_some_and(is_cloud_template) => {
            with_advice(t!(reader.cloudformation_input), advice::CLOUDFORMATION)
        }
        "" if has("databaseChangeLog") => with_advice(t!(reader.liquibase_input), advice::LIQUIBASE),
        "" if lists_resources => with_advice(t!(reader.kustomize_input), advice::KUSTOMIZE),
        "" => with_advice(t!(reader.other_input), advice::CHART_VALUES),
        kind if kind.contains('_') => t!(reader.template_input, resource = super::model::short_name(kind)),
        kind => with_advice(&t!(reader.custom_resource, kind = super::model::short_name(kind)), advice::OPERATOR),
    }
}
