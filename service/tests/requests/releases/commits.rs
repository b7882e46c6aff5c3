//! The commits that a release lists, from real Git.

use super::jobs::{release, release_of_leg};
use super::{Releases, manifests, request_body, run};
use crate::organization::resource_access::{approve, body, restricted_to, set};
use crate::support::mails::lease_mails;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chrono::TimeDelta;
use governance::wire::privacy::Retention;
use governance::wire::requests::RequestView;
use serde_json::json;
use service::outbox::{Outbox, Webhooks};
use service::requests::{self, Submission};
use service::retention;
use std::process::Command;

struct Repository {
    scene: Releases,
    folder: tempfile::TempDir,
}

impl Repository {
    async fn new() -> Self {
        Self::with_hashes("sha1").await
    }

    async fn with_hashes(format: &str) -> Self {
        let repository = Self { scene: Releases::new().await.at_github().await, folder: tempfile::tempdir().unwrap() };
        repository.shell(&format!("git init -q --object-format={format}"));
        repository
    }

    fn shell(&self, script: &str) -> Vec<u8> {
        let mut shell = Command::new("sh");
        shell.args(["-ec", script]).current_dir(self.folder.path());
        shell.env_clear().env("PATH", std::env::var_os("PATH").unwrap());
        shell.envs([("GIT_AUTHOR_NAME", "Ana"), ("GIT_COMMITTER_NAME", "Ana"), ("EMAIL", "ana@git.example")]);
        let output = shell.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    }

    fn commit(&self, titles: &[&str]) {
        for title in titles {
            self.shell(&format!("git commit -q --allow-empty -m '{title}'"));
        }
    }

    /// Opens a request from a job for the current commit, which sends its whole history.
    async fn open(&self, run_id: u32, submission: Submission) -> RequestView {
        self.open_with(run_id, submission, "git rev-list HEAD | git cat-file --batch").await
    }

    async fn open_with(&self, run_id: u32, mut submission: Submission, script: &str) -> RequestView {
        let head = String::from_utf8(self.shell("git rev-parse HEAD")).unwrap();
        submission.body.commits = Some(STANDARD.encode(self.shell(script)));
        let job = self.scene.start_job(json!({ "run_id": run_id, "sha": head.trim() })).await;
        job.submit(submission).await.unwrap()
    }

    async fn deploy_first(&self, submission: Submission) {
        self.commit(&["First"]);
        self.scene.ship(&self.open(1, submission).await).await;
    }

    /// Returns `None` if the request has no base for its commits.
    async fn titles(&self, request: &RequestView) -> Option<Vec<String>> {
        let range = self.scene.context(request).await.commits?;
        Some(range.items.into_iter().map(|commit| commit.title).collect())
    }
}

#[tokio::test]
async fn commits_since_the_base_are_listed_with_either_hash() {
    for format in ["sha1", "sha256"] {
        let repository = Repository::with_hashes(format).await;
        repository.deploy_first(release("1.0")).await;
        repository.commit(&["Drop a table", "Fix a typo"]);
        let request = repository.open(2, release("1.1")).await;
        assert_eq!(repository.titles(&request).await.unwrap(), ["Fix a typo", "Drop a table"]);

        let scene = &repository.scene;
        let log = crate::audit::evidence::export(scene.system(), &scene.cast.di, Default::default()).await;
        assert!(!String::from_utf8(log).unwrap().contains("Drop a table"));
        assert!(!json!(scene.context(&request).await).to_string().contains("git.example"));
    }
}

#[tokio::test]
async fn merge_without_a_description_keeps_its_own_title() {
    let repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    repository.shell("git checkout -q -b develop && git commit -q --allow-empty -m Work && git checkout -q -");
    repository.shell("git merge -q --no-ff --signoff -m 'Merge branch develop' develop");
    let request = repository.open(2, release("1.1")).await;
    assert_eq!(repository.titles(&request).await.unwrap(), ["Merge branch develop"]);
}

#[tokio::test]
async fn merge_that_lists_its_commits_keeps_its_title_and_an_updated_branch_has_no_author() {
    let repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    repository.shell(
        "git branch other && git checkout -q -b cart && git commit -q --allow-empty -m Work
        git checkout -q other && git commit -q --allow-empty -m Other
        git checkout -q cart && git merge -q -m 'Update branch' other
        git checkout -q -B trunk other~1 && git merge -q --no-ff --log -m 'Merge branch cart' cart",
    );
    let request = repository.open(2, release("1.1")).await;
    let commits = repository.scene.context(&request).await.commits.unwrap().items;
    assert_eq!((commits[0].title.as_str(), &commits[0].author), ("Merge branch cart", &None));
}

#[tokio::test]
async fn title_is_read_in_the_encoding_of_its_commit() {
    let repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    repository.shell(r"printf 'Gr\366\337e' | git -c i18n.commitEncoding=ISO-8859-1 commit -q --allow-empty -F -");
    let request = repository.open(2, release("1.1")).await;
    assert_eq!(repository.titles(&request).await.unwrap(), ["Größe"]);
}

#[tokio::test]
async fn dropped_edited_or_foreign_object_gives_no_list_and_refuses_nothing() {
    let repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    repository.commit(&["Drop a table", "Fix a typo"]);
    let scripts = [
        "git rev-parse HEAD HEAD~2 | git cat-file --batch",
        "git rev-list HEAD | git cat-file --batch | sed 's/Drop a/Keep a/'",
        "git commit-tree -p HEAD~2 -m 'Fix a typo' 'HEAD^{tree}' | git cat-file --batch",
        "echo nonsense",
    ];
    for (run_id, script) in (2..).zip(scripts) {
        let request = repository.open_with(run_id, release("1.1"), script).await;
        assert_eq!(repository.titles(&request).await, Some(Vec::new()), "{script}");
    }
}

#[tokio::test]
async fn list_is_cut_at_a_newer_base_and_dropped_for_one_that_it_lacks() {
    let repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    repository.commit(&["Second"]);
    let second = repository.open(2, release("1.1")).await;
    approve(repository.scene.system(), &repository.scene.cast.ana, second.id).await.unwrap();
    repository.commit(&["Third"]);
    let third = repository.open(3, release("1.2")).await;
    assert_eq!(repository.titles(&third).await.unwrap(), ["Third", "Second"]);

    run(repository.scene.system(), &repository.scene.cast.di, second.id, "succeeded").await;
    assert_eq!(repository.titles(&third).await.unwrap(), ["Third"]);

    repository.shell("git reset -q --hard HEAD~2");
    repository.commit(&["Forced"]);
    let forced = repository.open(4, release("1.3")).await;
    assert_eq!(repository.titles(&forced).await, Some(Vec::new()));
    repository.scene.ship(&forced).await;
    assert_eq!(repository.titles(&third).await, Some(Vec::new()));
}

#[tokio::test]
async fn rollback_lists_no_commits() {
    let repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    repository.commit(&["Second"]);
    repository.scene.ship(&repository.open(2, release("1.1")).await).await;
    repository.shell("git checkout -q HEAD~");
    let rollback = repository.open(1, release("1.0")).await;
    assert_eq!(repository.titles(&rollback).await.unwrap_or_default(), [""; 0]);
    assert!(repository.scene.context(&rollback).await.compare_url().is_some());
}

#[tokio::test]
async fn each_leg_lists_the_commits_since_its_own_deployment() {
    let repository = Repository::new().await;
    repository.deploy_first(release_of_leg("1.0", Some("eu"))).await;
    repository.scene.ship(&repository.open(1, release_of_leg("1.0", Some("us"))).await).await;
    repository.commit(&["Second"]);
    repository.scene.ship(&repository.open(2, release_of_leg("1.1", Some("eu"))).await).await;
    repository.commit(&["Third"]);
    let europe = repository.open(3, release_of_leg("1.2", Some("eu"))).await;
    let america = repository.open(3, release_of_leg("1.2", Some("us"))).await;
    assert_eq!(repository.titles(&europe).await.unwrap(), ["Third"]);
    assert_eq!(repository.titles(&america).await.unwrap(), ["Third", "Second"]);
}

#[tokio::test]
async fn payload_with_its_current_version_has_a_base_only_for_the_commits() {
    let repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    repository.commit(&["Second"]);
    let second = repository.open(2, release("1.1")).await;
    approve(repository.scene.system(), &repository.scene.cast.ana, second.id).await.unwrap();
    repository.commit(&["Third"]);
    let mut payload = manifests("1.2");
    payload["before"] = manifests("1.0")["text"].clone();
    let request = repository.open(3, Submission::new(request_body("release.deploy", "production", payload))).await;
    assert_eq!(repository.titles(&request).await.unwrap(), ["Third", "Second"]);
    assert_eq!(repository.scene.gist(&request).await, None);

    run(repository.scene.system(), &repository.scene.cast.di, second.id, "succeeded").await;
    assert_eq!(repository.titles(&request).await.unwrap(), ["Third"]);
}

#[tokio::test]
async fn list_is_hidden_with_its_base_and_removed_with_the_payload() {
    let repository = Repository::new().await;
    let (system, cast) = (repository.scene.system(), &repository.scene.cast);
    let with_secret = |replicas: u32| {
        let text = format!("password: made-up-1\nreplicas: {replicas}");
        let payload = json!({ "mediaType": "application/yaml", "text": text });
        Submission::new(request_body("release.deploy", "production", payload))
    };
    repository.deploy_first(with_secret(1)).await;
    repository.commit(&["Second"]);
    let request = repository.open(2, with_secret(2)).await;
    repository.scene.ship(&request).await;

    set(system, &cast.di, cast.api, restricted_to(&["SRE"])).await;
    assert_eq!(requests::overview(system, &cast.el, request.id).await.unwrap().context.commits, None);
    assert_eq!(repository.titles(&request).await.unwrap(), ["Second"]);

    repository.scene.world.clock.advance(TimeDelta::days(40));
    retention::change(system, &cast.di, Retention { payload_months: 1 }).await.unwrap();
    retention::remove(system, &retention::next_expired_batch(system).await.unwrap().unwrap()).await.unwrap();
    assert_eq!(repository.titles(&request).await, None);
}

#[tokio::test]
async fn email_and_chat_show_five_commits_as_text() {
    let mut repository = Repository::new().await;
    repository.deploy_first(release("1.0")).await;
    let scene = &mut repository.scene;
    scene.world.system = scene.world.system.clone().with_mail("Countersign <countersign@example.com>");
    let hook =
        json!({ "name": "Chat", "url": "https://chat.example.com/hook", "format": "slack", "events": ["request.*"] });
    let hook = body(hook);
    service::webhooks::create(scene.system(), &scene.cast.di, hook, None).await.unwrap();

    repository.commit(&["Sixth", "Fifth", "Fourth", "Third", "Second", "<b>Tell <!channel></b>"]);
    repository.open(2, release("1.1")).await;
    let scene = &repository.scene;
    scene.world.clock.advance(TimeDelta::seconds(30));
    let letter = lease_mails(scene.system()).await.unwrap().remove(0).letter;
    let chat = Webhooks.lease_due(scene.system(), &[]).await.unwrap().remove(0).body;
    for text in [&letter.text, &letter.html, &chat] {
        assert!(text.contains("Fifth") && text.contains("earlier commits") && !text.contains("Sixth"), "{text}");
    }
    assert!(letter.html.contains("&lt;b&gt;Tell"), "{}", letter.html);
    let blocks = serde_json::from_str::<serde_json::Value>(&chat).unwrap();
    assert!(!blocks["text"].as_str().unwrap().contains("Tell"), "one line has no room for commits: {chat}");
}

#[tokio::test]
async fn job_that_deployed_another_commit_than_its_tokens_starts_no_list() {
    for (event, commits) in [("workflow_run", None), ("push", Some(String::new()))] {
        let repository = Repository::new().await;
        repository.commit(&["Built", "Pushed meanwhile"]);
        let head = String::from_utf8(repository.shell("git rev-parse HEAD")).unwrap();
        let mut first = release("1");
        first.body.commits = commits;
        let job = repository.scene.start_job(json!({ "sha": head.trim(), "event_name": event })).await;
        repository.scene.ship(&job.submit(first).await.unwrap()).await;

        repository.commit(&["Next"]);
        assert_eq!(repository.titles(&repository.open(2, release("2")).await).await, None, "{event}");
    }
}
