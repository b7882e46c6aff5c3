//! The board of versions, an environment's releases, and the last day in production.

use super::{Releases, manifests, request_body, run};
use crate::organization::resource_access::{approve, body};
use chrono::TimeDelta;
use governance::StateName::{Executing, Failed, Pending, Succeeded};
use governance::ids::RequestId;
use governance::wire::requests::RequestView;
use serde_json::json;
use service::coverage::{self, BoardCell, Release, TableQuery};
use service::requests::Submission;
use service::{Caller, directory, home};

/// The samples' image isn't named like their project, so the board names it.
fn version(release: &Release) -> &str {
    release.version.as_deref().map_or("none", |version| version.trim_start_matches("queue "))
}

impl Releases {
    async fn production_cell(&self, caller: &Caller) -> BoardCell {
        let board = coverage::board(self.system(), caller, &TableQuery::default()).await.unwrap();
        board.rows.into_iter().flat_map(|row| row.cells).find(|cell| cell.id == self.cast.production).unwrap()
    }

    async fn last_day(&self) -> Vec<RequestId> {
        let since = self.system().now() - TimeDelta::hours(24);
        let found = home::recent_in_production(self.system(), &self.cast.ana, since).await.unwrap();
        found.iter().map(|request| request.id).collect()
    }
}

#[tokio::test]
async fn a_cell_has_the_last_success_and_what_waits_runs_or_has_failed_since() {
    let scene = Releases::new().await;
    let ana = &scene.cast.ana;
    scene.deploy("1.0").await;
    assert_eq!(version(&scene.production_cell(ana).await.deployed.unwrap()), "1.0");
    scene.deploy("1.1").await;
    scene.approve_and_run(&scene.open("1.2").await, "failed").await;
    scene.open("1.3").await;
    let newest = scene.open("1.4").await;

    let cell = scene.production_cell(ana).await;
    assert_eq!(version(cell.deployed.as_ref().unwrap()), "1.1");
    let lines = Vec::from_iter(cell.lines.iter().map(|line| (version(line), line.state)));
    assert_eq!((lines, cell.more), (vec![("1.2", Failed), ("1.4", Pending)], 0), "1.3 is superseded");
    let needs = |cell: &BoardCell| cell.lines[1].progress.as_ref().unwrap().seats.yours.is_some();
    assert!(needs(&cell) && !needs(&scene.production_cell(&scene.cast.el).await));

    scene.approve_and_run(&newest, "running").await;
    scene.open_as("rollback.execute", "production", manifests("1.0")).await;
    let cell = scene.production_cell(ana).await;
    assert_eq!((cell.lines[1].state, cell.more), (Executing, 1));
}

#[tokio::test]
async fn a_failure_stays_until_its_own_leg_succeeds() {
    let scene = Releases::new().await.at_github().await;
    let release = async |run_id: u32, leg: &str, status: &str| -> RequestView {
        let job = scene.start_job(json!({ "run_id": run_id })).await;
        let mut submission =
            Submission::new(request_body("release.deploy", "production", manifests(&format!("1.{run_id}"))));
        submission.leg = Some(leg.to_owned());
        submission.body.artifact = Some(format!("queue:1.{run_id}"));
        let request = job.submit(submission).await.unwrap();
        approve(scene.system(), &scene.cast.ana, request.id).await.unwrap();
        run(scene.system(), &job.caller, request.id, status).await;
        request
    };
    release(1, "eu", "succeeded").await;
    let failed = release(2, "eu", "failed").await;
    release(2, "us", "succeeded").await;

    let cell = scene.production_cell(&scene.cast.ana).await;
    assert_eq!(cell.deployed.unwrap().leg.as_deref(), Some("us"));
    assert_eq!(Vec::from_iter(cell.lines.iter().map(|line| line.id)), [failed.id]);
    let listed = coverage::releases(scene.system(), &scene.cast.ana, scene.cast.production).await.unwrap();
    let listed =
        Vec::from_iter(listed.iter().map(|one| (version(one), one.leg.as_deref().unwrap(), one.state, one.is_latest)));
    assert_eq!(listed, [("1.2", "us", Succeeded, true), ("1.2", "eu", Failed, false), ("1.1", "eu", Succeeded, true)]);

    release(3, "us", "failed").await;
    release(4, "us", "succeeded").await;
    assert_eq!(scene.production_cell(&scene.cast.ana).await.lines[0].id, failed.id);

    release(5, "eu", "succeeded").await;
    assert_eq!(scene.production_cell(&scene.cast.ana).await.lines, []);
}

#[tokio::test]
async fn more_environments_take_no_more_statements_and_previews_get_no_cell() {
    let scene = Releases::new().await;
    let system = scene.system();
    scene.deploy("1.0").await;
    scene.open("1.1").await;
    let measure = async || {
        // The first call warms the caches.
        scene.production_cell(&scene.cast.ana).await;
        let before = system.store.statement_count();
        let board = coverage::board(system, &scene.cast.ana, &TableQuery::default()).await.unwrap();
        (system.store.statement_count() - before, board)
    };
    let (few, _) = measure().await;
    for name in ["qa", "sandbox", "preview-7", "pr-12"] {
        let environment = body(json!({ "project": "api", "name": name }));
        directory::environments::create(system, &scene.cast.di, environment, None).await.unwrap();
        let request = scene.open_as("release.deploy", name, manifests("1.0")).await;
        run(system, &scene.cast.el, request.id, "succeeded").await;
        scene.open_as("release.deploy", name, manifests("1.1")).await;
    }
    let (many, board) = measure().await;
    assert_eq!(many, few);
    assert_eq!(board.rows.iter().find(|row| row.project.slug == "api").unwrap().other_environments, 2);
}

#[tokio::test]
async fn the_last_day_has_production_alone_and_keeps_a_failure_among_many_runs() {
    let scene = Releases::new().await;
    scene.deploy("0.9").await;
    scene.world.clock.advance(TimeDelta::hours(25));
    let staging = scene.open_as("release.deploy", "staging", manifests("1.0")).await;
    run(scene.system(), &scene.cast.el, staging.id, "succeeded").await;
    assert_eq!(scene.last_day().await, []);

    let failed = scene.open("1.0").await;
    scene.approve_and_run(&failed, "failed").await;
    let mut ran = Vec::new();
    for minor in 1..=8 {
        ran.insert(0, scene.deploy(&format!("1.{minor}")).await.id);
    }
    assert_eq!(scene.last_day().await, [&ran[..7], &[failed.id]].concat());
}

#[tokio::test]
async fn the_last_day_finds_production_behind_many_runs_elsewhere() {
    let scene = Releases::new().await;
    scene.deploy("0.9").await;
    scene.world.clock.advance(TimeDelta::hours(25));
    let succeeded = scene.deploy("1.0").await;
    scene.world.clock.advance(TimeDelta::minutes(1));
    let running = scene.open("1.1").await;
    scene.approve_and_run(&running, "running").await;
    for patch in 0..25 {
        let staging = scene.open_as("release.deploy", "staging", manifests(&format!("1.2.{patch}"))).await;
        run(scene.system(), &scene.cast.el, staging.id, "succeeded").await;
    }

    assert_eq!(scene.last_day().await, [running.id, succeeded.id]);
}

#[tokio::test]
async fn the_version_is_what_a_release_contains_also_if_it_was_stored_without_its_images() {
    use sea_orm::{EntityTrait, sea_query::Expr};
    use service::store::entities::change_summaries::{Column, Entity};

    let scene = Releases::new().await;
    for redis in ["7.2.4", "7.4.1"] {
        let text = format!("services:\n  api: {{ image: 'api:3.2.0' }}\n  cache: {{ image: 'redis:{redis}' }}\n");
        let release = scene
            .open_as("release.deploy", "production", json!({ "mediaType": "application/yaml", "text": text }))
            .await;
        scene.approve_and_run(&release, "succeeded").await;
    }
    let deployed = async || scene.production_cell(&scene.cast.ana).await.deployed.unwrap();
    assert_eq!(version(&deployed().await), "3.2.0");

    let tx = scene.system().store.write().await.unwrap();
    Entity::update_many()
        .col_expr(Column::Images, Expr::value(r#"[{"name":"","version":"7.4.1"}]"#))
        .exec(&*tx)
        .await
        .unwrap();
    tx.commit().await.unwrap();
    let release = deployed().await;
    assert_eq!(version(&release), "3.2.0");
    let stored = Entity::find_by_id(release.id.0).one(&*scene.system().store.read().await.unwrap()).await.unwrap();
    assert!(stored.unwrap().images.unwrap().contains("3.2.0"), "the payload is read only once");
}

#[tokio::test]
async fn a_cluster_rollback_stays_on_the_board_until_the_next_release_whose_page_names_it() {
    let scene = Releases::new().await;
    let (system, el) = (scene.system(), &scene.cast.el);
    scene.deploy("6.0.10").await;
    let rollback = scene.open_as("cluster.rollback", "production", manifests("6.0.9")).await;
    if rollback.state == Pending {
        approve(system, &scene.cast.ana, rollback.id).await.unwrap();
    }
    run(system, el, rollback.id, "succeeded").await;

    let deployed = scene.production_cell(el).await.deployed.unwrap();
    assert_eq!((deployed.id, version(&deployed), deployed.is_rollback), (rollback.id, "6.0.9", true));
    let listed = coverage::releases(system, el, scene.cast.production).await.unwrap();
    assert_eq!(
        Vec::from_iter(listed.iter().map(|one| (version(one), one.is_latest))),
        [("6.0.9", true), ("6.0.10", false)]
    );

    let expected = format!("#{} has rolled back the last deployment. This release could undo that.", rollback.number);
    let mut with_before = manifests("6.0.11");
    with_before["before"] = manifests("6.0.9")["text"].clone();
    let context = scene.context(&scene.open_as("release.deploy", "production", with_before).await).await;
    assert_eq!(Vec::from_iter(context.later_runs.iter().map(|run| run.describe_as_later())), [expected.as_str()]);

    let next = scene.open("6.0.11").await;
    let context = scene.context(&next).await;
    assert_eq!(Vec::from_iter(context.later_runs.iter().map(|run| run.describe_as_later())), [expected]);
    assert_eq!(context.comparison.unwrap().summary.headline, "6.0.10 → 6.0.11, and maybe more");

    scene.approve_and_run(&next, "succeeded").await;
    assert_eq!(scene.context(&next).await.comparison.unwrap().summary.headline, "6.0.10 → 6.0.11, and maybe more");
    assert_eq!(scene.production_cell(el).await.deployed.unwrap().id, next.id);
    assert_eq!(scene.context(&scene.open("6.0.12").await).await.later_runs, []);
}
