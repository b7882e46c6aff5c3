//! Tests of comparing a release with the last deployment.

use super::{DIFF, JSON, SQL, YAML, payload, summary};
use governance::Request;
use governance::payloads::change_summary::{SummaryLine, without_advice};
use governance::payloads::comparison::Comparison;
use governance::payloads::danger::Danger;
use governance::reporting::evidence::ApprovalBasis;
use governance::samples::{facts, noon, request_input};

fn deployment(name: &str, image: &str) -> String {
    let containers = format!("[{{ name: app, image: \"{image}\" }}]");
    let spec = format!("{{ template: {{ spec: {{ containers: {containers} }} }} }}");
    format!("---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{ name: {name} }}\nspec: {spec}\n")
}

fn service(name: &str, kind: &str) -> String {
    format!("---\napiVersion: v1\nkind: Service\nmetadata: {{ name: {name} }}\nspec: {{ type: {kind} }}\n")
}

fn release(image: &str) -> String {
    deployment("queue", image) + &service("queue", "LoadBalancer")
}

fn compare_as(media_type: &str, basis: ApprovalBasis, earlier: &str, text: &str) -> Option<Comparison> {
    let request = Request::open(request_input(), &facts(), noon()).unwrap().request;
    let earlier = payload(media_type, None, earlier);
    let base = || reader::Deployed { request: &request, basis: Some(basis), payload: earlier.clone() };
    let payload = payload(media_type, None, text);
    let compare = |alone| Some(reader::compare_with_base(payload.clone(), alone, base(), noon())?.0);
    let alone = reader::Reading::new(&payload);
    let comparison = compare(Some(&alone));
    assert_eq!(comparison, compare(None), "an earlier reading changes nothing");
    assert!(comparison.iter().all(|comparison| comparison.base.has_secrets == reader::has_secrets(&earlier)));
    comparison
}

fn compare(earlier: &str, text: &str) -> Comparison {
    compare_as(YAML, ApprovalBasis::Approved, earlier, text).unwrap()
}

fn shown_lines(comparison: &Comparison) -> Vec<String> {
    comparison.shown_summary().lines.iter().map(|line| line.to_text()).collect()
}

#[test]
fn new_image_is_the_gist_and_an_old_danger_is_only_counted() {
    let found = compare(&release("registry.example/shop/queue:1.0"), &release("registry.example/shop/queue:1.1"));
    assert_eq!(found.gist(), "image queue:1.0 → queue:1.1");
    assert_eq!(found.heading(false), "Since #42, the last deployment (1 of its dangers remains):");
    assert!(found.shown_summary().dangers.is_empty() && found.summary.doubt.is_none(), "{found:#?}");
    assert_eq!(found.unchanged_dangers[0].dangers.words(), ["exposure"]);
}

#[test]
fn image_from_another_registry_is_shown_in_full() {
    let found = compare(&release("registry.example/queue:1.0"), &release("other.example/queue:1.0"));
    assert_eq!(found.gist(), "image registry.example/queue:1.0 → other.example/queue:1.0");
}

#[test]
fn several_images_with_one_new_tag_are_one_change() {
    let all = |queue: &str, mailer: &str| deployment("queue", queue) + &deployment("mailer", mailer);
    let gist = |queue, mailer| compare(&all("queue:1.0", "mailer:1.0"), &all(queue, mailer)).gist();
    assert_eq!(gist("queue:1.1", "mailer:1.1"), "image 1.0 → 1.1");
    assert_eq!(gist("queue:1.1", "mailer:2.0"), "Deployment mailer: image 1.0 → 2.0, and 1 more change");
    assert!(gist("queue:1.1", "other:1.1").contains("other:1.1"));
}

#[test]
fn long_images_that_move_to_another_registry_keep_their_tags_and_share_a_line() {
    let all = |path: &str, tag: &str| {
        ["queue", "mailer"].map(|name| deployment(name, &format!("{path}/{name}:{tag}"))).concat()
    };
    let (old, new) = ("old.example/northwind/services", "europe-west1.registry.example/northwind-shop/services");
    let expected = format!("Deployment mailer and Deployment queue: image 1.0 → 1.1 (registry {old} → {new})");
    assert_eq!(shown_lines(&compare(&all(old, "1.0"), &all(new, "1.1"))), [expected]);
}

#[test]
fn old_danger_is_listed_if_no_one_else_approved_the_base() {
    for basis in [ApprovalBasis::BreakGlass, ApprovalBasis::SelfApproved] {
        let found = compare_as(YAML, basis, &release("queue:1.0"), &release("queue:1.1")).unwrap();
        assert_eq!(found.heading(false), "Since #42, the last deployment, which no one else approved:");
        let first = &shown_lines(&found)[0];
        assert!(first.starts_with("[exposure]") && first.ends_with("(unchanged)"), "{first}");
    }
}

#[test]
fn new_dangers_and_removed_objects_come_before_the_image() {
    let earlier = release("queue:1.0") + &deployment("mailer", "mailer:1.0") + &service("admin", "ClusterIP");
    let found = compare(&earlier, &(release("queue:1.1") + &service("admin", "LoadBalancer")));
    let lines = shown_lines(&found);
    assert!(lines[0].starts_with("[destroy]") && lines[0].contains("mailer"), "{lines:#?}");
    assert!(lines[1].starts_with("[exposure]") && lines[1].contains("admin"), "{lines:#?}");
    assert!(found.leading_image().is_none() && found.gist().contains("mailer"), "{}", found.gist());
    assert_eq!(found.unchanged_dangers.len(), 1, "the new load balancer isn't counted twice");
}

const BEFORE_SYNC: &str = "annotations: { argocd.argoproj.io/hook: PreSync }";

/// Returns a release with Jobs that are named after its version.
fn with_jobs(version: &str, names: &[&str], metadata: &str) -> String {
    let image = format!("queue:{version}");
    let job = |name| deployment(&format!("{name}-{version}, {metadata}"), &image).replace("Deployment", "Job");
    release(&image) + &String::from_iter(names.iter().map(job))
}

#[test]
fn renamed_hook_jobs_are_compared_with_their_earlier_versions() {
    for hook in [BEFORE_SYNC, "annotations: { helm.sh/hook: pre-upgrade }"] {
        let earlier = with_jobs("1.0", &["migrate", "seed"], hook);
        let text = with_jobs("1.1", &["seed", "migrate"], hook);
        let found = compare(&earlier, &text);
        assert_eq!(found.summary.headline, "1.0 → 1.1, and 2 other changes", "{found:#?}");
        assert!(found.summary.dangers.is_empty());
        assert!(summary(YAML, Some(&earlier), &text).dangers.contains(Danger::Destroy), "policies read `before`");
    }
}

#[test]
fn policies_see_a_renamed_helm_hook_only_if_the_first_line_names_helm() {
    let helm_hook = "annotations: { helm.sh/hook: pre-upgrade }";
    for (heading, hook, kind, destroys) in [
        ("# Applied by Helm\n", helm_hook, "Job", false),
        ("# Applied by Helm\r\n", helm_hook, "Job", false),
        ("---\n# Applied by Helm\n", helm_hook, "Job", true),
        ("# Applied by Helm\n", BEFORE_SYNC, "Job", true),
        ("# Applied by Helm\n", helm_hook, "ConfigMap", true),
    ] {
        let text = |version| format!("{heading}{}", with_jobs(version, &["migrate"], hook).replace("Job", kind));
        let found = summary(YAML, Some(&text("1.0")), &text("1.1"));
        assert_eq!(found.dangers.contains(Danger::Destroy), destroys, "{heading}{hook} {kind}");
    }
}

#[test]
fn pre_release_is_part_of_the_version_in_a_hook_name() {
    let hook = "annotations: { helm.sh/hook: pre-upgrade }";
    let text = |version| format!("# Applied by Helm\n{}", with_jobs(version, &["migrate"], hook));
    for (old, new, destroys) in [
        ("1-5-0", "1-6-0-rc-1", false),
        ("1-6-0-beta-2", "1-6-0-rc-1", false),
        ("1.6-snapshot", "1.6", false),
        ("1-5-0", "1-6-0-users", true),
    ] {
        let found = summary(YAML, Some(&text(old)), &text(new));
        assert_eq!(found.dangers.contains(Danger::Destroy), destroys, "{old} {new}");
    }
}

#[test]
fn payload_that_only_names_helm_is_empty() {
    let found = summary(YAML, Some("# Applied by Helm\n"), "# Applied by Helm\n");
    let empty = summary(YAML, Some(""), "");
    assert!(found.doubt.is_some());
    assert_eq!((found.doubt, found.notes), (empty.doubt, empty.notes));
}

#[test]
fn renamed_hook_job_keeps_its_old_and_new_dangers() {
    let plain = |version| with_jobs(version, &["migrate"], BEFORE_SYNC);
    let on_host = |version| plain(version).replace("{ containers:", "{ hostPID: true, containers:");
    let names_job = |line: &SummaryLine| line.text.contains("migrate-1.1") && line.dangers.contains(Danger::Privilege);
    assert!(compare(&plain("1.0"), &on_host("1.1")).summary.lines.iter().any(names_job));
    assert!(compare(&on_host("1.0"), &on_host("1.1")).unchanged_dangers.iter().any(names_job));
}

#[test]
fn only_a_hook_job_with_a_successor_counts_as_renamed() {
    let old = with_jobs("1.0", &["migrate"], BEFORE_SYNC);
    let new = with_jobs("1.1", &["migrate"], BEFORE_SYNC);
    let in_both = |from, to| (old.replace(from, to), new.replace(from, to));
    for (earlier, text) in [
        in_both("Job", "PersistentVolumeClaim"),
        in_both("/hook", "/note"),
        (old.clone(), new.replace("PreSync", "PostSync")),
        (old.clone(), new.replace("annotations", "namespace: other, annotations")),
        (old.clone(), new.replace("migrate", "seed")),
        (with_jobs("1.0", &["migrate-1", "migrate-2"], BEFORE_SYNC), new.clone()),
    ] {
        assert!(compare(&earlier, &text).summary.dangers.contains(Danger::Destroy), "{earlier}\n{text}");
    }
}

#[test]
fn recreated_claim_is_a_new_danger_in_each_release() {
    let text = "kind: PersistentVolumeClaim\nmetadata: { name: orders, annotations: { helm.sh/hook: pre-upgrade } }\n";
    let found = compare(text, text);
    assert_eq!(shown_lines(&found), ["[destroy] Replace PersistentVolumeClaim orders, forced by helm.sh/hook"]);
    assert_eq!(found.unchanged_dangers, []);
}

#[test]
fn tracking_id_is_no_change_of_its_own_if_the_name_changes() {
    let settings = |hash: &str, application: &str| {
        let annotations = format!("{{ argocd.argoproj.io/tracking-id: '{application}:/ConfigMap:shop/env-{hash}' }}");
        format!("kind: ConfigMap\nmetadata: {{ name: env-{hash}, annotations: {annotations} }}\n")
    };
    for (text, field) in [(settings("bbdf5g7h2k", "api"), "name"), (settings("2c4h6k8m9t", "web"), "tracking-id")] {
        let lines = shown_lines(&compare(&settings("2c4h6k8m9t", "api"), &text));
        assert!(matches!(&lines[..], [line] if line.contains(field)), "{lines:?}");
    }
}

#[test]
fn same_payload_has_no_changes_but_keeps_its_dangers() {
    let found = compare(&release("queue:1.0"), &release("queue:1.0"));
    assert_eq!((found.summary.lines.len(), found.unchanged_dangers.len()), (0, 1));
}

#[test]
fn values_are_compared_if_they_share_a_top_level_key() {
    let compare = |text| compare_as(JSON, ApprovalBasis::Approved, r#"{"replicas": 2, "region": "eu"}"#, text);
    assert_eq!(shown_lines(&compare(r#"{"replicas": 3, "region": "eu"}"#).unwrap()).len(), 1);
    assert_eq!(compare(r#"{"flag": true}"#), None);
}

#[test]
fn unrelated_objects_plans_diffs_and_sql_are_not_compared() {
    let plan = r#"{"format_version": "1.2", "terraform_version": "1.9.0", "resource_changes": []}"#;
    let diff = "--- a/values.yaml\n+++ b/values.yaml\n@@ -1 +1 @@\n-replicas: 1\n+replicas: 2\n";
    let (queue, mailer) = (deployment("queue", "queue:1"), deployment("mailer", "mailer:1"));
    for (media_type, earlier, text) in
        [(YAML, &*queue, &*mailer), (JSON, plan, plan), (DIFF, diff, diff), (SQL, "DROP TABLE a;", "DROP TABLE a;")]
    {
        assert_eq!(compare_as(media_type, ApprovalBasis::Approved, earlier, text), None, "{text}");
    }
}

#[test]
fn changed_secret_is_named_without_its_values() {
    let secret =
        |value| format!("apiVersion: v1\nkind: Secret\nmetadata: {{ name: db }}\nstringData: {{ key: {value} }}\n");
    let found = compare(&secret("made-up-old"), &secret("made-up-new"));
    assert!(found.base.has_secrets && found.unchanged_dangers.is_empty(), "{found:#?}");
    assert_eq!(found.summary.dangers.words(), ["secret"]);
    assert!(!serde_json::to_string(&found).unwrap().contains("made-up"), "{found:#?}");
}

#[test]
fn advice_can_be_removed_from_a_note() {
    let chart = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [base]\n";
    let mut found = summary(YAML, None, chart);
    assert!(found.notes.iter().any(|note| without_advice(note).is_some()), "{:?}", found.notes);
    found.remove_advice();
    assert!(!found.notes.is_empty() && !found.notes.concat().contains("Send"), "{:?}", found.notes);
}
