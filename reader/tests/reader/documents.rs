use super::*;
use governance::payloads::danger::{Danger, Doubt};
use reader::LineKind;

#[test]
fn manifest_lists_its_five_dangers_first_each_with_its_line() {
    let summary = summary_of_file(Some("samples/manifest-old.yaml"), "samples/manifest-new.yaml");
    let lines: Vec<String> = summary.lines.iter().map(|line| format!("{} {}", line.line, line.to_text())).collect();
    assert_eq!((summary.headline.as_str(), summary.doubt, summary.more), ("Destroys 1, changes 10", None, 0));
    assert_eq!(
        lines,
        [
            "B63 [destroy] Remove PersistentVolumeClaim api/customer-uploads",
            "A40 [destroy] Deployment api/worker: replicas 4 → 0",
            "A73 [privilege] ClusterRole api: added * to verbs, added secrets to resources, removed get from verbs",
            "A29 [privilege] Deployment api/api: privileged false → true",
            "A59 [exposure] Service api/api: type ClusterIP → LoadBalancer",
            "A27 Deployment api/api and Deployment api/worker: image 1.5.0 → 1.5.1",
            "A7 ConfigMap api/api-config: LOG_LEVEL info → debug",
            "A8 ConfigMap api/api-config: TIMEOUT 30 → 45",
            "A32 Deployment api/api: memory 512Mi → 1Gi",
        ]
    );
}

#[test]
fn output_of_helm_and_kustomize_is_read() {
    let routine = summary_of_file(Some("helm/old.yaml"), "helm/routine.yaml");
    assert_eq!(
        routine.to_text(5),
        ["nginx 1.4.0 → 1.5.0. No other setting changed.", "Deployment prod-shop: image 1.4.0 → 1.5.0"]
    );
    assert_eq!(verdict(&summary_of_file(Some("helm/old.yaml"), "helm/new.yaml")), "destroy exposure secret");
    let lines = dangerous_lines(&summary_of_file(Some("kustomize/old.yaml"), "kustomize/new.yaml"));
    assert_eq!(lines[0], "[destroy] Remove PersistentVolumeClaim shop/orders-data");
    assert_eq!(
        lines[1..],
        [
            "[privilege] DaemonSet shop/agent: added hostNetwork: true, added volumes hostPath.path: /",
            "[exposure] NetworkPolicy shop/agent: added {} to ingress",
            "[secret] Secret shop/agent-credentials: token changed, metadata.name changed",
        ]
    );
}

#[test]
fn without_before_removals_are_unknown() {
    let summary = summary_of_file(None, "samples/manifest-new.yaml");
    assert_eq!((summary.headline.as_str(), summary.doubt), ("Adds or changes 5", Some(Doubt::NoBefore)));
    assert_eq!(summary.notes, ["Without the current version, removals can't be known."]);
    assert_eq!(verdict(&summary), "destroy privilege exposure");
}

/// Reads a case of the form `Kind|old|new`. A dash stands for a missing object.
fn verdict_of_change(case: &str) -> String {
    let [kind, old, new] = case.split('|').collect::<Vec<_>>()[..] else { panic!("{case}") };
    let manifest = |body: &str| match body {
        "-" => "{kind: Namespace, metadata: {name: a}}".to_owned(),
        _ => format!("{{kind: Namespace, metadata: {{name: a}}}}\n---\n{{apiVersion: v1, kind: {kind}, {body}}}"),
    };
    verdict(&summary(YAML, Some(&manifest(old)), &manifest(new)))
}

#[test]
fn each_rule_finds_its_danger_and_spares_routine_changes() {
    assert_all(
        [
            ("Deployment|spec: {replicas: 2}|spec: {replicas: 0}", "destroy"),
            ("Deployment|spec: {}|spec: {replicas: 0x0}", "destroy"),
            ("Deployment|spec: {replicas: 0}|spec: {replicas: 2}", ""),
            ("Deployment|-|spec: {replicas: 0}", ""),
            ("Deployment|metadata: {namespace: a}|metadata: {namespace: b}", "destroy"),
            ("Pod|spec: {}|spec: {hostPID: yes}", "privilege"),
            ("Pod|spec: {privileged: true}|spec: {privileged: false}", ""),
            ("Pod|spec: {runAsNonRoot: true}|spec: {}", "privilege"),
            ("Pod|spec: {}|spec: {capabilities: {add: [NET_RAW]}}", "privilege"),
            ("Pod|spec: {serviceAccountName: a}|spec: {serviceAccountName: b}", "privilege"),
            ("Pod|spec: {volumes: [{name: a, hostPath: {path: /}}]}|spec: {volumes: []}", ""),
            ("Pod|spec: {resources: {limits: {cpu: 1}}}|spec: {resources: {limits: {cpu: 2}}}", ""),
            ("Pod|x: 1|x: &a {privileged: false}, y: {<<: *a, privileged: true}", "privilege"),
            ("Pod|x: 1|x: 1, spec: {privileged: true, privileged: false}", "?"),
            ("RoleBinding|subjects: [{name: a}]|subjects: [{name: b}]", "privilege"),
            ("Role|metadata: {labels: {v: 1}}|metadata: {labels: {v: 2}}", ""),
            (
                "ClusterRole|metadata: {labels: {}}|metadata: {labels: {rbac.authorization.k8s.io/aggregate-to-view: 'true'}}",
                "privilege",
            ),
            ("Role|rules: []|-", "destroy privilege"),
            ("Ingress|-|spec: {}", "exposure"),
            (
                "Ingress|metadata: {annotations: {a/whitelist-source-range: 10.0.0.0/8}}|metadata: {annotations: {}}",
                "exposure",
            ),
            ("Service|spec: {type: LoadBalancer}|spec: {type: ClusterIP}", ""),
            ("Service|spec: {loadBalancerSourceRanges: [10.0.0.0/8]}|spec: {}", "exposure"),
            ("NetworkPolicy|spec: {ingress: []}|spec: {ingress: [{}]}", "exposure"),
            ("NetworkPolicy|spec: {ingress: [{from: [a], ports: [1]}]}|spec: {ingress: [{ports: [1]}]}", "exposure"),
            ("NetworkPolicy|spec: {ingress: [{from: [a]}]}|spec: {ingress: []}", ""),
            ("NetworkPolicy|-|spec: {podSelector: {}, policyTypes: [Ingress]}", ""),
            ("NetworkPolicy|spec: {}|-", "destroy exposure"),
            (
                "Service|spec: {type: LoadBalancer, ports: []}|spec: {type: LoadBalancer, ports: [{port: 22}]}",
                "exposure",
            ),
            ("Service|metadata: {annotations: {a/aws-load-balancer-internal: 'true'}}|metadata: {}", "exposure"),
            ("ConfigMap|data: {}|data: {V2__reset_password.sql: 'DROP TABLE a;'}", "destroy"),
            ("ConfigMap|data: {mapRoles: a}|data: {mapRoles: 'system:masters'}", "privilege"),
            ("Pod|spec: {}|spec: {seccompProfile: {type: Unconfined}}", "privilege"),
            ("Pod|spec: {}|spec: {seccompProfile: {type: RuntimeDefault}}", ""),
            ("Pod|spec: {}|spec: {appArmorProfile: {type: Unconfined}}", "privilege"),
            (
                "Pod|metadata: {}|metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/a: unconfined}}",
                "privilege",
            ),
            ("Pod|spec: {}|spec: {seLinuxOptions: {type: spc_t}}", "privilege"),
            ("Pod|spec: {}|spec: {procMount: Unmasked}", "privilege"),
            ("Pod|spec: {}|spec: {sysctls: [{name: kernel.msgmax, value: '1'}]}", "privilege"),
            ("Pod|spec: {}|spec: {httpGet: {host: 10.0.0.1}}", "privilege"),
            ("Pod|metadata: {name: a, annotations: {helm.sh/hook: test}}|metadata: {name: b}", ""),
            ("Secret|metadata: {name: a, annotations: {helm.sh/hook: test}}|-", "destroy"),
            ("Namespace|metadata: {}|metadata: {annotations: {helm.sh/hook: pre-upgrade}}", "destroy"),
            ("Namespace|metadata: {}|metadata: {annotations: {helm.sh/hook-delete-policy: hook-succeeded}}", "destroy"),
            ("Namespace|metadata: {annotations: {helm.sh/hook: pre-upgrade}}|metadata: {}", ""),
            ("PersistentVolumeClaim|metadata: {}|metadata: {annotations: {argocd.argoproj.io/hook: Sync}}", "destroy"),
            (
                "PersistentVolumeClaim|metadata: {}|metadata: {annotations: {argocd.argoproj.io/sync-options: Force=true}}",
                "destroy",
            ),
            (
                "PersistentVolume|metadata: {annotations: {argocd.argoproj.io/sync-options: Force=true}}|metadata: {}",
                "destroy",
            ),
            (
                "Namespace|metadata: {annotations: {helm.sh/hook: pre-install}}|metadata: {annotations: {helm.sh/hook: pre-install, a: b}}",
                "",
            ),
            (
                "Namespace|metadata: {annotations: {helm.sh/hook: pre-install}}|metadata: {annotations: {helm.sh/hook: pre-install, argocd.argoproj.io/tracking-id: a}}",
                "destroy",
            ),
            ("Job|metadata: {}|metadata: {annotations: {argocd.argoproj.io/sync-options: Force=true}}", ""),
            ("ConfigMap|metadata: {name: a-2c4h6k8m9t}|metadata: {name: a-bbdf5g7h2k}", ""),
            ("ConfigMap|metadata: {name: a-2c4h6k8m9t}|-", "destroy"),
            ("Ingress|spec: {rules: [{host: a}, {host: b}]}|spec: {rules: [{host: a}]}", ""),
            (
                "Service|spec: {loadBalancerSourceRanges: [10.0.0.0/8]}|spec: {loadBalancerSourceRanges: [10.1.0.0/16]}",
                "",
            ),
            (
                "Service|spec: {loadBalancerSourceRanges: [10.1.0.0/16]}|spec: {loadBalancerSourceRanges: [10.0.0.0/8]}",
                "exposure",
            ),
            ("Service|spec: {}|spec: {loadBalancerSourceRanges: [10.0.0.0/8]}", ""),
            ("NetworkPolicy|spec: {ingress: [{cidr: 10.0.0.0/8}]}|spec: {ingress: [{cidr: 10.1.0.0/16}]}", ""),
            (
                "NetworkPolicy|spec: {ingress: [{except: [10.0.0.0/8]}]}|spec: {ingress: [{except: [10.1.0.0/16]}]}",
                "exposure",
            ),
            ("StatefulSet|-|$patch: delete, metadata: {name: db}", "destroy"),
            ("StatefulSet|$patch: delete, metadata: {name: db}|-", "?"),
            ("StatefulSet|spec: {}|spec: {volumes: [{name: a, $patch: delete}]}", "?"),
            ("ConfigMap|data: {}|data: {init.sql: 'CALL purge();'}", "?"),
            ("ConfigMap|data: {}|data: {mysql: '8.0'}", ""),
            ("PersistentVolume|spec: {persistentVolumeReclaimPolicy: Retain}|spec: {}", "destroy"),
            ("Stream|subjects: [a]|subjects: [b]", ""),
            ("Secret|data: {a: YQ==}|data: {a: Yg==}", "secret"),
            ("Pod|env: [{name: API_TOKEN, value: a}]|env: [{name: API_TOKEN, value: b}]", "secret"),
            ("Pod|url: 'pg://a:one@db/x'|url: 'pg://a:two@db/x'", "secret"),
            ("Pod|url: 'pg://a:one@db/x'|url: 'pg://a:one@db/y'", ""),
            ("ConfigMap|data: {a: \"x: 1\\n\"}|data: {a: \"x: 1\\nhostNetwork: true\\n\"}", "privilege"),
        ],
        verdict_of_change,
    );
}

#[test]
fn input_for_another_tool_is_a_doubt_unless_the_change_is_routine() {
    let release = "apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, spec:";
    let kustomization = "apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization";
    let bucket = "Resources: {A: {Type: 'AWS::EC2::Instance', Properties:";
    // Each case has the old and the new text between `<`, `|` and `>`, and a part of its note.
    let cases = [
        ("postgresql: {enabled: <true|false>}", "helm template"),
        ("tags: {database: <true|false>}", "helm template"),
        ("httpRoute: {enabled: <false|true>}", ""),
        ("image: {tag: <1.4.0|1.5.0>}, replicaCount: <2|3>, logLevel: <info|debug>", ""),
        ("resources: {limits: {memory: <1Gi|2Gi>}}, env: [{name: LOG_LEVEL, value: <info|debug>}]", ""),
        ("services: {web: {image: a}<, db: {image: b, replicas: 1}|>}", "helm template"),
        ("version: <1.4.0|1.5.0>", ""),
        ("postgresql: {version: <15|16>}", "helm template"),
        (&format!("{release} {{values: {{postgresql: {{enabled: <true|false>}}}}}}"), "helm diff"),
        (&format!("{release} {{chart: {{spec: {{version: <1.0.0|2.0.0>}}}}}}"), "helm diff"),
        (&format!("{release} {{values: {{image: {{tag: <a|b>}}}}}}"), ""),
        (&format!("{kustomization}, resources: [a.yaml<, database.yaml|>]"), "kustomize build"),
        (&format!("{kustomization}, namespace: <a|b>"), "kustomize build"),
        (&format!("{kustomization}, images: [<|{{name: api, newTag: b}}>]"), ""),
        ("resources: [a.yaml<, database.yaml|>]", "kustomize build"),
        (&format!("{bucket} {{Image: <a|b>}}}}}}"), "change set"),
        ("databaseChangeLog: [<|{dropTable: {tableName: a}}>]", "update-sql"),
        ("apiVersion: db.example.com/v1, kind: Database, spec: {engine: <a|b>}", "kind Database"),
        ("apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, spec: {interval: <1s|2s>}", ""),
    ];
    for (case, advice) in cases {
        let side = |index: usize| {
            let choose = |part: &str| match part.split_once('>') {
                Some((choices, rest)) => format!("{}{rest}", choices.split('|').nth(index).unwrap()),
                None => part.to_owned(),
            };
            format!("{{{}}}", case.split('<').map(choose).collect::<String>())
        };
        let summary = summary(YAML, Some(&side(0)), &side(1));
        assert_eq!(summary.doubt, (!advice.is_empty()).then_some(Doubt::Unreadable), "{case}: {:?}", summary.notes);
        assert!(summary.notes.concat().contains(advice), "{case}: {:?}", summary.notes);
    }
}

#[test]
fn reports_that_are_not_read_get_no_counts() {
    for (media_type, text, advice) in [
        (TEXT, "{\"@level\":\"info\",\"@message\":\"a\"}\n{\"@level\":\"info\",\"@message\":\"b\"}\n", "show -json"),
        (JSON, r#"{"format_version":"1.0","terraform_version":"1.9.0","values":{}}"#, "state"),
        (JSON, r#"{"steps":[{"op":"create","urn":"a"}],"changeSummary":{"create":1}}"#, "Pulumi"),
        (JSON, r#"{"Changes":[{"ResourceChange":{"Action":"Remove"}}]}"#, "change sets"),
        (DIFF, "Stack shop\nResources\n[-] AWS::S3::Bucket Reports destroy\n- a b\n", "format"),
    ] {
        let summary = summary(media_type, None, text);
        assert_eq!((summary.headline.as_str(), verdict(&summary).as_str()), ("No summary", "?"), "{text}");
        assert!(summary.notes.concat().contains(advice), "{:?}", summary.notes);
    }
}

#[test]
fn lines_that_destroy_an_object_match_the_headline() {
    for (before, path) in [(Some("samples/manifest-old.yaml"), "samples/manifest-new.yaml"), (None, "tofu/aws.txt")] {
        let summary = summary_of_file(before, path);
        let lines = summary.lines.iter().filter(|line| line.dangers.contains(Danger::Destroy));
        let kinds: Vec<_> = lines.map(|line| LineKind::of(line, summary.format)).collect();
        assert_eq!(kinds, [vec![LineKind::Object; summary.counts.destroy], vec![LineKind::Stop]].concat());
        let count = |mark: &str| summary.to_text(50).iter().filter(|line| line.starts_with(mark)).count();
        assert_eq!([count("[destroy]"), count("[destroy risk]")], [summary.counts.destroy, 1]);
    }
    let backups = summary(YAML, Some("backup_retention_period: 14"), "backup_retention_period: 0");
    assert_eq!(LineKind::of(&backups.lines[0], backups.format), LineKind::Fields);
}

#[test]
fn items_of_a_list_are_objects() {
    let list = r#"{"kind":"List","items":[{"kind":"Service","metadata":{"name":"a"},"spec":{"type":"LoadBalancer"}}]}"#;
    let summary =
        summary(JSON, Some(r#"{"kind":"Service","metadata":{"name":"a"},"spec":{"type":"ClusterIP"}}"#), list);
    assert_eq!(summary.to_text(5), ["1 change", "[exposure] Service a: type ClusterIP → LoadBalancer"]);
}

#[test]
fn an_unreadable_document_is_named_and_the_others_are_read() {
    let (old, new) = (fixture("samples/manifest-old.yaml"), fixture("samples/manifest-new.yaml"));
    let summary = summary(YAML, Some(&old), &new.replace("  TIMEOUT", " TIMEOUT"));
    assert_eq!(summary.notes, ["Line 8 couldn't be read: the syntax is invalid."]);
    assert_eq!(
        (summary.headline.as_str(), verdict(&summary).as_str()),
        ("8 changes, and maybe more", "destroy privilege exposure ?")
    );
}

#[test]
fn other_text_is_not_read() {
    for (media_type, text) in [
        (TEXT, "kubectl delete namespace api\n"),
        (TEXT, "set -e\nrm -rf /;\n"),
        (TEXT, "TOKEN=a rm -rf /\n"),
        (TEXT, "Plan: hunter2 to add\n"),
        (TEXT, "A=1\rB=2\r"),
        (TEXT, " \n"),
        (YAML, ""),
        (YAML, "rm -rf /\n"),
        ("text/x-shellscript", "A=1\n"),
    ] {
        let summary = summary(media_type, None, text);
        assert_eq!((summary.headline.as_str(), verdict(&summary).as_str()), ("No summary", "?"), "{text}");
    }
}
