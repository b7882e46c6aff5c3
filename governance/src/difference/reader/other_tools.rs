//! Recognizes documents that are meant for another tool, or come from one that isn't read, and says what to send instead.

use super::tree::Node;

/// Returns a note if the document reports changes in a format that isn't read. Its keys would give invented counts.
pub(super) fn unread_report(document: &Node<'_>) -> Option<&'static str> {
    let has = |keys: &[&str]| keys.iter().all(|key| document.get(key).is_some());
    if has(&["@level", "@message"]) {
        Some(t!(reader.plan_stream))
    } else if has(&["terraform_version"]) && (has(&["values"]) || has(&["lineage"])) {
        Some(t!(reader.terraform_state))
    } else if has(&["steps", "changeSummary"])
        || document.get("steps").and_then(|steps| steps.items().first()?.get("urn")).is_some()
    {
        Some(t!(reader.pulumi_preview))
    } else {
        let is_change = |change: &Node<'_>| change.get("ResourceChange").is_some();
        let has_changes = document.get("Changes").is_some_and(|changes| changes.items().iter().any(is_change));
        (has_changes || has(&["ChangeSetId"])).then_some(t!(reader.change_set))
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
        "HelmRelease" | "HelmChart" | "helm_release" => t!(reader.helm_input).to_owned(),
        "Kustomization" | "Component" => t!(reader.kustomize_input).to_owned(),
        _ if document.is_some_and(is_patch) => t!(reader.kustomize_input).to_owned(),
        "Application" | "ApplicationSet" => t!(reader.argocd_input).to_owned(),
        "" if document.is_some_and(is_cloud_template) => t!(reader.cloudformation_input).to_owned(),
        "" if has("databaseChangeLog") => t!(reader.liquibase_input).to_owned(),
        "" if lists_resources => t!(reader.kustomize_input).to_owned(),
        "" => t!(reader.other_input).to_owned(),
        kind if kind.contains('_') => t!(reader.template_input, resource = super::model::short_name(kind)),
        kind => t!(reader.custom_resource, kind = super::model::short_name(kind)),
    }
}
