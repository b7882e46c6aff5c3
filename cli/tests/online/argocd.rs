//! Tests of `run --argocd`, with a script in place of `argocd`. `script/try-argocd` runs the real one.

use crate::fake_server::FakeServer;
use crate::process::{FinishedProcess, RunToCompletion, Sandbox};
use governance::payloads::danger::Danger;
use reader::read_changes;
use serde_json::{Value, json};

/// `$last` is the last flag. A sync runs the file `on-sync`.
const ARGOCD: &str = r#"for last; do :; done
case "$2 $last" in
  get-resource*) cat hook ;;
  get*) [ ! -e waited ] && cat application 2>/dev/null || echo '{ "spec": { "destination": { "namespace": "shop" } } }' ;;
  'manifests --revision=bad') echo 'kind: Other' ;;
  'manifests live') echo '{ kind: Pod, metadata: { name: pruned } }'; [ ! -e waited ] || cat added ;;
  manifests*) echo '{ kind: Pod, metadata: { name: api, namespace: shop } }'; cat edit 2>/dev/null || true ;;
  wait*) echo "$*" > waited; [ ! -e unhealthy ] ;;
  sync*) echo "$last" >> syncs; . ./on-sync ;;
esac"#;

const SYNC: &str = "app sync api --revision abc --prune";

struct Job {
    server: FakeServer,
    sandbox: Sandbox,
}

impl Job {
    fn new(gate: &str, on_sync: &str) -> Self {
        let server = FakeServer::new(|_, _| None);
        server.request().bound = None;
        server.request().view["state"] = json!("approved");
        server.request().view["gate"] = json!(gate);
        let sandbox = Sandbox::new();
        sandbox.write_file("argocd", ARGOCD);
        sandbox.write_file("on-sync", on_sync);
        Self { server, sandbox }
    }

    fn run(&self, arguments: &str) -> FinishedProcess {
        self.run_with("--argocd", arguments)
    }

    fn run_with(&self, flags: &str, arguments: &str) -> FinishedProcess {
        let line = format!("run --action release.deploy --environment api/production {flags} -- sh argocd {arguments}");
        self.sandbox.with_token(&self.server.stub, &Vec::from_iter(line.split(' '))).finish()
    }

    fn syncs(&self) -> Vec<String> {
        self.sandbox.read("syncs").unwrap_or_default().lines().map(str::to_owned).collect()
    }
}

/// Returns a script that denies each sync whose flags don't end with this commit.
fn asking_for(commit: &str) -> String {
    format!(
        "[ $last = --revision={commit} ] || {{ echo 'denied: sync with --revision={commit}. Otherwise' >&2; exit 20; }}"
    )
}

#[test]
fn request_has_the_rendered_commit_and_binds_the_sync() {
    let job = Job::new("pending", "");
    job.run(SYNC).expect(0, &[]);
    let sent: Value = serde_json::from_str(&job.server.stub.calls_to("POST", "/requests")[0].body).unwrap();
    assert_eq!(sent["payload"]["text"], "kind: Pod\nmetadata:\n  name: api\n");
    assert_eq!(sent["payload"]["before"], Value::Null);
    assert_eq!(sent["bound"]["command"], json!(["sh", "argocd", "app", "sync", "api", "--revision", "abc", "--prune"]));
}

#[test]
fn live_objects_include_a_hook_only_if_argo_cd_prints_it() {
    let hook = "{ kind: Role, metadata: { name: migrate, annotations: { helm.sh/hook: pre-upgrade } } }";
    for is_printed in [true, false] {
        let job = Job::new("pending", "");
        job.sandbox.write_file("edit", format!("---\n{hook}").as_str());
        if is_printed {
            job.sandbox.write_file("hook", hook);
        }
        job.run_with("--argocd --live", SYNC).expect(0, &[]);
        let sent: Value = serde_json::from_str(&job.server.stub.calls_to("POST", "/requests")[0].body).unwrap();
        assert_eq!(sent["payload"]["before"].as_str().unwrap().contains("kind: Role"), is_printed);
    }
}

#[test]
fn hook_with_data_counts_as_replaced_without_a_tracking_id_or_a_live_object() {
    let hook = "---\n{ kind: Namespace, metadata: { name: shop, annotations: { helm.sh/hook: pre-install } } }";
    for (flags, printed) in
        [("--argocd", None), ("--argocd --live", None), ("--argocd --live", Some("")), ("--argocd --live", Some(hook))]
    {
        let job = Job::new("pending", "");
        job.sandbox.write_file("edit", hook);
        if let Some(printed) = printed {
            job.sandbox.write_file("hook", printed);
        }
        job.run_with(flags, SYNC).expect(0, &[]);
        let sent: Value = serde_json::from_str(&job.server.stub.calls_to("POST", "/requests")[0].body).unwrap();
        let changes = read_changes(&serde_json::from_value(sent["payload"].clone()).unwrap());
        let namespace = changes.objects.iter().find(|object| object.name == "Namespace shop").unwrap();
        assert!(namespace.dangers.contains(Danger::Destroy), "{namespace:#?}");
    }
}

#[test]
fn live_objects_are_compared_again_after_an_earlier_sync() {
    for (added, status, message, count) in [
        (
            "---\n{ kind: PersistentVolumeClaim, metadata: { name: data } }",
            13,
            "PersistentVolumeClaim data has changed",
            0,
        ),
        ("---\n{ kind: ConfigMap, metadata: { name: settings } }", 0, "waiting for an earlier sync", 1),
    ] {
        let job = Job::new("allowed", "");
        job.sandbox
            .write_file("application", r#"{ "operation": {}, "spec": { "destination": { "namespace": "shop" } } }"#);
        job.sandbox.write_file("edit", "---\n{ kind: ConfigMap, metadata: { name: settings } }");
        job.sandbox.write_file("added", added);
        job.run_with("--argocd --live", SYNC).expect(status, &[message]);
        assert_eq!(job.syncs().len(), count, "{added}");
    }
}

#[test]
fn only_an_unprotected_release_takes_the_commit_that_the_gate_names() {
    let job = Job::new("allowed", &asking_for("def"));
    let done = job.run(SYNC).expect(0, &["at a newer commit that renders the same: --revision=def"]);
    assert!(!done.stderr.contains("denied"), "{done:#?}");
    assert_eq!(job.syncs(), ["--prune", "--revision=def"]);

    for gate in ["pending", "bypassed"] {
        let job = Job::new(gate, &asking_for("def"));
        job.run(SYNC).expect(20, &["denied"]);
        assert_eq!(job.syncs(), ["--prune"], "{gate}");
    }
}

#[test]
fn sync_is_repeated_only_while_nothing_has_started_or_changed() {
    let busy = "[ -e waited ] || { echo 'another operation is already in progress' >&2; exit 20; }";
    for (on_sync, status, message, count) in [
        ("echo deprecated >&2", 0, "deprecated", 1),
        ("echo 'phase: Failed' >&2; exit 20", 20, "phase: Failed", 1),
        ("kill $$", 143, "argocd app terminate-op api", 1),
        (&asking_for("bad"), 13, "differ at a newer commit", 1),
        (&asking_for("$$"), 13, "not synced in 5 tries", 5),
        (busy, 0, "waiting for an earlier sync", 2),
        (&format!("echo more > edit; {busy}"), 13, "differ from those in the request", 1),
    ] {
        let job = Job::new("allowed", on_sync);
        job.run(SYNC).expect(status, &[message]);
        assert_eq!(job.syncs().len(), count, "{on_sync}");
        let result = if status == 0 { "succeeded" } else { "failed" };
        assert_eq!(job.server.request().results[0]["status"], result, "{on_sync}");
    }
}

#[test]
fn anything_but_a_plain_sync_opens_no_request() {
    for (arguments, message) in [
        ("app rollback api", "must be `argocd app sync NAME"),
        ("app sync api --prune", "one --revision COMMIT"),
        ("app sync api --revision abc --revision def", "one --revision COMMIT"),
        ("app sync api --revisions abc", "--source-positions N"),
        ("app sync --revision abc", "must be `argocd app sync NAME"),
        ("app sync api --revision --prune", "give --revision a value"),
        ("app sync api --revision=abc --async", "remove --async"),
        ("app sync api -N team --revision abc", "NAMESPACE/NAME"),
    ] {
        let job = Job::new("pending", "");
        job.run(arguments).expect(2, &[message]);
        assert_eq!(job.server.request().opened, 0);
    }
}

#[test]
fn health_decides_the_result_only_with_its_flag_and_after_a_sync() {
    for (flags, on_sync, status, message, seconds) in [
        ("--argocd --wait-healthy 10m", "", 0, "and api is healthy", Some(600)),
        ("--argocd --wait-healthy 0s", "touch unhealthy", 1, "didn't report api as healthy", Some(1)),
        ("--argocd --wait-healthy 10m", "exit 20", 20, "status 20", None),
        ("--argocd", "touch unhealthy", 0, "status 0", None),
    ] {
        let job = Job::new("pending", on_sync);
        job.run_with(flags, SYNC).expect(status, &[message]);
        let wait = seconds.map(|seconds| format!("app wait api --health --timeout {seconds}\n"));
        assert_eq!(job.sandbox.read("waited").unwrap_or_default(), wait.unwrap_or_default());
        assert_eq!(job.server.request().results[0]["status"], if status == 0 { "succeeded" } else { "failed" });
    }
}

#[test]
fn plain_revision_with_several_sources_opens_no_request_and_names_the_flags() {
    let job = Job::new("pending", "");
    let sources = json!([{ "chart": "api", "targetRevision": "1.0.0" }, { "ref": "values", "targetRevision": "main" }]);
    job.sandbox.write_file("application", &json!({ "spec": { "sources": sources } }).to_string());
    job.run(SYNC).expect(2, &["changes: --revisions COMMIT --source-positions 2"]);
    assert_eq!(job.server.request().opened, 0);
    job.run("app sync api --revisions abc --source-positions 2").expect(0, &[]);
}
