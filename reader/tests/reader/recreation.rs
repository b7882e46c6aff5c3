//! Objects with data that Helm or Argo CD deletes, and creates again.

use super::{TEXT, YAML, dangerous_lines, summary, verdict};

const CLAIM: &str = "PersistentVolumeClaim";
const DEFINITION: &str = "CustomResourceDefinition";
const NEIGHBOUR: &str = "kind: ConfigMap\nmetadata: { name: settings }\n";

/// The starts of payloads, and the commands that they stand for.
const HEADINGS: [(&str, &str); 4] = [
    ("", "upgrade"),
    ("# Applied by argocd app sync\n", "sync"),
    ("# Shop\r# Applied by argocd app sync\r", "sync"),
    ("kind: ConfigMap\nmetadata: { name: a, annotations: { argocd.argoproj.io/tracking-id: a } }\n---\n", "sync"),
];

fn object(kind: &str, annotations: &str) -> String {
    format!("kind: {kind}\nmetadata: {{ name: orders, annotations: {{ {annotations} }} }}\n")
}

#[test]
fn command_decides_what_is_replaced_whatever_the_old_version_says() {
    let all = "upgrade sync";
    for (kind, annotations, commands) in [
        (CLAIM, "helm.sh/hook: pre-upgrade", all),
        (CLAIM, "helm.sh/hook: 'test, Post-Upgrade', helm.sh/resource-policy: keep", all),
        (CLAIM, "helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: 'hook-failed,hook-succeeded'", all),
        (CLAIM, "helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: hook-failed", "sync"),
        (CLAIM, "helm.sh/hook: pre-install, helm.sh/hook-delete-policy: never", "sync"),
        (CLAIM, "helm.sh/hook: pre-install", "sync"),
        (CLAIM, "helm.sh/hook: 'test,pre-delete'", ""),
        ("PersistentVolume", "helm.sh/hook: pre-rollback", all),
        ("Namespace", "helm.sh/hook: post-install, helm.sh/hook-delete-policy: before-hook-creation", "sync"),
        (DEFINITION, "helm.sh/hook: 'pre-install,pre-upgrade'", "sync"),
        (DEFINITION, "helm.sh/hook: crd-install", ""),
        (DEFINITION, "argocd.argoproj.io/hook: PreSync", all),
        (CLAIM, "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookSucceeded", all),
        (CLAIM, "argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed", all),
        (CLAIM, "argocd.argoproj.io/hook: SyncFail", all),
        (CLAIM, "argocd.argoproj.io/hook: Skip", ""),
        (CLAIM, "argocd.argoproj.io/sync-options: 'Force=true,Replace=true'", all),
        (CLAIM, "argocd.argoproj.io/sync-options: Force=true", ""),
        ("Job", "argocd.argoproj.io/hook: PreSync", ""),
    ] {
        let (cause, _) = annotations.split_once(':').unwrap();
        let line = format!("[destroy] Replace {kind} orders, forced by {cause}");
        for (heading, command) in HEADINGS {
            let text = format!("{heading}{NEIGHBOUR}---\n{}", object(kind, annotations));
            let expected = Vec::from_iter(commands.contains(command).then_some(line.as_str()));
            for before in [None, Some(NEIGHBOUR), Some(&text)] {
                assert_eq!(dangerous_lines(&summary(YAML, before, &text)), expected, "{text}\nafter {before:?}");
            }
        }
    }
}

#[test]
fn hook_that_looks_new_is_one_change() {
    let hook = object(CLAIM, "helm.sh/hook: pre-upgrade");
    let found = summary(YAML, Some(NEIGHBOUR), &format!("{NEIGHBOUR}---\n{hook}spec: {{ volumeMode: Block }}\n"));
    assert_eq!((found.lines.len(), found.more), (1, 0));
}

#[test]
fn hook_is_deleted_by_its_name() {
    let hook = object(CLAIM, "argocd.argoproj.io/hook: Sync");
    let twice = format!("{hook}---\n{hook}");
    assert_eq!(verdict(&summary(YAML, Some(&twice), &twice)), "destroy");
    let unnamed = hook.replace("name:", "generateName:");
    assert_eq!(verdict(&summary(YAML, Some(&unnamed), &unnamed)), "");
}

#[test]
fn helm_diff_marks_a_hook_that_it_prints() {
    for (phase, expected) in [("pre-upgrade", "destroy"), ("pre-install", "")] {
        let metadata = format!("  metadata:\n    name: orders\n    annotations:\n      helm.sh/hook: {phase}\n");
        let labels = "    labels:\n-     team: a\n+     team: b\n";
        let diff = format!("shop, orders, {CLAIM} (v1) has changed:\n  kind: {CLAIM}\n{metadata}{labels}");
        assert_eq!(verdict(&summary(TEXT, None, &diff)), expected, "{diff}");
    }
}

#[test]
fn recreated_object_is_a_danger_unless_its_kind_is_known_to_have_no_data() {
    let causes = [
        "argocd.argoproj.io/hook: PreSync",
        "helm.sh/hook: pre-upgrade",
        "argocd.argoproj.io/sync-options: 'Force=true,Replace=true'",
    ];
    for (version, kind, expected) in [
        ("postgresql.cnpg.io/v1", "Cluster", "destroy"),
        ("", "Cluster", "destroy"),
        ("argoproj.io/v1alpha1", "Application", "destroy"),
        ("secretsmanager.aws.upbound.io/v1beta1", "Secret", "destroy"),
        ("snapshot.storage.k8s.io/v1", "VolumeSnapshot", "destroy"),
        ("objectstorage.k8s.io/v1alpha1", "BucketClaim", "destroy"),
        ("external-secrets.io/v1alpha1", "PushSecret", "destroy"),
        ("kyverno.io/v1", "ClusterPolicy", "destroy"),
        ("monitoring.coreos.com/v1", "Prometheus", "destroy"),
        ("operator.tekton.dev/v1alpha1", "TektonConfig", "destroy"),
        ("monitoring.coreos.com/v1", "ServiceMonitor", ""),
        ("v1", "Secret", ""),
        ("batch/v1", "Job", ""),
        ("apps/v1", "StatefulSet", ""),
        ("rbac.authorization.k8s.io/v1", "RoleBinding", ""),
        ("storage.k8s.io/v1", "StorageClass", ""),
        ("external-secrets.io/v1", "ExternalSecret", ""),
        ("argoproj.io/v1alpha1", "Workflow", ""),
    ] {
        let unchanged = |annotations| {
            let text = format!("apiVersion: '{version}'\n{}spec: {{ size: 3 }}\n", object(kind, annotations));
            verdict(&summary(YAML, Some(&text), &text))
        };
        assert_eq!(causes.map(unchanged), [expected; 3], "{version} {kind}");
        assert_eq!(unchanged("helm.sh/hook: pre-install"), "", "{version} {kind}");
    }
}

#[test]
fn stateful_set_holds_data_if_either_version_deletes_its_claims() {
    let hook = object("StatefulSet", "helm.sh/hook: pre-upgrade");
    let with =
        |policy| format!("{hook}spec: {{ persistentVolumeClaimRetentionPolicy: {{ whenDeleted: {policy} }} }}\n");
    for (old, new, expected) in
        [("Delete", "Delete", "destroy"), ("Delete", "Retain", "destroy"), ("Retain", "Retain", "")]
    {
        assert_eq!(verdict(&summary(YAML, Some(&with(old)), &with(new))), expected, "{old} to {new}");
    }
}

#[test]
fn only_a_forced_apply_can_delete_a_definition() {
    for (options, expected) in [("Force=true", "destroy"), ("Force=true,Replace=true", "")] {
        let definition = object(DEFINITION, &format!("argocd.argoproj.io/sync-options: '{options}'"));
        let with = |scope| format!("{definition}spec: {{ scope: {scope} }}\n");
        assert_eq!(verdict(&summary(YAML, Some(&with("Cluster")), &with("Namespaced"))), expected, "{options}");
    }
}

#[test]
fn external_secret_holds_data_only_if_it_generates_its_value() {
    let hook = object("ExternalSecret", "argocd.argoproj.io/hook: PreSync");
    for (source, expected) in [("generatorRef", "destroy"), ("storeRef", "")] {
        let text = format!("{hook}spec: {{ dataFrom: [{{ sourceRef: {{ {source}: {{ name: key }} }} }}] }}\n");
        assert_eq!(verdict(&summary(YAML, Some(&text), &text)), expected, "{source}");
    }
}
