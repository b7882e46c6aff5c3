//! The cached findings and coverage outlast a release, but no change of members, policies or targets.

use super::deleted_targets::{Protected, body};
use crate::database::live::another_process;
use crate::support::changes::Approved;
use crate::support::{open_deployment, world_with_cast};
use chrono::TimeDelta;
use governance::authoring::analysis::PolicyFinding;
use governance::wire::coverage::CoverageView;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::json;
use service::store::organization::facts::{load_uncached, snapshot};
use service::{Caller, System, bindings, coverage, directory, policies};

async fn answers(system: &System, caller: &Caller) -> (Vec<PolicyFinding>, CoverageView) {
    let findings = policies::findings(system, caller).await.unwrap();
    (findings, coverage::list(system, caller, &Default::default()).await.unwrap())
}

#[tokio::test]
async fn event_between_two_reads_starts_no_analysis() {
    let Protected { world, cast, .. } = Protected::new().await;
    answers(&world.system, &cast.di).await;
    world.clock.advance(TimeDelta::seconds(1));
    open_deployment(&world, &cast.el).await;

    let before = world.system.analysis_count();
    answers(&world.system, &cast.di).await;
    assert_eq!(world.system.analysis_count(), before);

    world.create_environment(&cast.di, "api", "qa", None).await;
    let before = world.system.analysis_count();
    answers(&world.system, &cast.di).await;
    assert_eq!(world.system.analysis_count(), before + 2);
}

#[tokio::test]
async fn cached_answers_equal_fresh_ones_in_two_processes() {
    let (world, cast) = world_with_cast().await;
    let (system, owner) = (&world.system, &cast.di);
    let other = another_process(&world).await;
    let mut random = StdRng::seed_from_u64(1);
    let mut projects = vec!["api".to_owned()];
    let mut members = vec![cast.ana.member, cast.bo.member, cast.cy.member];
    let (mut environments, mut bound) = (Vec::new(), Vec::new());

    for step in 0..60 {
        let project = projects.choose(&mut random).unwrap().clone();
        let name = format!("name-{step}");
        match random.random_range(0..10) {
            0 => {
                world.create_project(owner, &name).await;
                world.create_environment(owner, &name, "production", None).await;
                projects.push(name);
            }
            1 => environments.push(world.create_environment(owner, &project, &name, Some("eu-1")).await),
            2 if !members.is_empty() => world.deactivate(owner, members.remove(0)).await,
            3 | 4 => {
                let quorum = json!({ "minApprovals": random.random_range(1..=2) });
                let policy =
                    json!({ "name": name, "scope": "project", "actions": ["release.deploy"], "quorum": quorum });
                let id = policies::create(system, owner, &body(policy), None).await.unwrap().id;
                let binding = body(json!({ "policy": id, "project": project }));
                bound.push(bindings::bind(system, owner, &binding, "Trying", None).await.unwrap().0);
            }
            // These two can be refused, or wait for approvers who have left.
            5 if let Some(id) = bound.pop() => {
                _ = bindings::unbind(system, owner, id, "Trying").approved(system, owner).await
            }
            6 if let Some(id) = environments.pop() => {
                _ = directory::environments::delete(system, owner, id, "Trying").approved(system, owner).await;
            }
            7 => _ = world.create_team(owner, &name, &[&cast.el]).await,
            8 => _ = world.token(owner, &["requests.read"]).await,
            _ => _ = open_deployment(&world, &cast.el).await,
        }

        let fresh = answers(&another_process(&world).await, owner).await;
        assert_eq!(answers(system, owner).await, fresh, "step {step}");
        assert_eq!(answers(&other, owner).await, fresh, "step {step}, in the other process");

        let tx = other.store.read().await.unwrap();
        let cached = snapshot(&tx, cast.organization).await.unwrap().facts;
        let loaded = load_uncached(&tx, cast.organization).await.unwrap();
        assert_eq!(format!("{cached:?}"), format!("{loaded:?}"), "step {step}");
    }
}
