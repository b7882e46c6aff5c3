//! Weaker protection is judged at its target, whatever caused it.

use super::body;
use super::company::{Company, WEAKER, needs_team};
use super::undo::{at, closing, periods};
use crate::support::changes::Approved;
use crate::support::changes::over_rest;
use chrono::TimeDelta;
use governance::Mode;
use governance::reporting::report::ReportStatus;
use governance::samples::noon;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use service::audit::AuditFilter;
use service::directory::{clusters, environments};
use service::policies::ChangeReason;
use service::{Error, bindings, coverage, policies, requests, schedules};

const MINUTE: TimeDelta = TimeDelta::minutes(1);

fn with_conditions(scope: &str, name: &str, conditions: Value) -> Value {
    let mut policy = needs_team(name, scope, "SRE");
    policy["conditions"] = conditions;
    policy
}

fn in_production() -> Value {
    json!({ "environment": "api/production" })
}

impl Company {
    async fn periods(&self) -> Vec<(i64, Option<i64>)> {
        periods(&self.world, &self.cast).await
    }
}

#[tokio::test]
async fn replaced_policy_is_a_loss_only_if_the_new_one_asks_less_at_its_target() {
    let everywhere = |conditions| with_conditions("organization", "New", conditions);
    for (new, is_loss) in [
        (everywhere(json!({})), false),
        (everywhere(json!({ "environments": ["production"], "requireReason": true })), false),
        (everywhere(json!({ "environments": ["staging"] })), true),
        (everywhere(json!({ "weekdays": ["friday"] })), true),
        (needs_team("New", "organization", "platform"), true),
    ] {
        let company = Company::new().await;
        let (old, _) = company.bind(needs_team("Old", "environment", "SRE"), in_production()).await;
        company.bind(new.clone(), json!({ "organization": true })).await;
        policies::archive(company.system(), &company.cast.di, old, "")
            .approved(company.system(), &company.cast.di)
            .await
            .unwrap();
        let found = (company.periods().await.len(), company.alerts().await.len(), company.exceptions().await.len());
        assert_eq!(found, if is_loss { (1, 1, 1) } else { (0, 0, 0) }, "{new}");
    }
}

#[tokio::test]
async fn gap_before_a_replacement_is_a_period_that_ends() {
    let company = Company::new().await;
    let (old, _) = company.bind(needs_team("Old", "environment", "SRE"), in_production()).await;
    policies::archive(company.system(), &company.cast.di, old, "")
        .approved(company.system(), &company.cast.di)
        .await
        .unwrap();
    company.pass(MINUTE);
    company.bind(needs_team("New", "cluster", "SRE"), json!({ "cluster": "eu-1" })).await;
    assert_eq!((company.periods().await, company.alerts().await), (vec![(0, Some(1))], vec![WEAKER]));
}

#[tokio::test]
async fn label_name_and_cluster_each_start_and_end_a_period() {
    let original = json!({ "name": "production", "cluster": "eu-1", "labels": { "tier": "critical" } });
    let (everywhere, on_cluster) = (json!({ "organization": true }), json!({ "cluster": "eu-1" }));
    for (policy, place, (field, value)) in [
        (
            with_conditions("organization", "P", json!({ "labels": { "tier": "critical" } })),
            &everywhere,
            ("labels", json!({})),
        ),
        (
            with_conditions("organization", "P", json!({ "environments": ["production"] })),
            &everywhere,
            ("name", json!("blue")),
        ),
        (needs_team("P", "cluster", "SRE"), &on_cluster, ("cluster", json!(""))),
    ] {
        let company = Company::new().await;
        let (production, mut changed) = (company.cast.production, original.clone());
        company.edit_environment(production, original.clone()).await;
        company.bind(policy, place.clone()).await;
        changed[field] = value;
        company.edit_environment(production, changed).await;
        assert_eq!(company.periods().await, [(0, None)], "{field}");
        company.pass(MINUTE);
        company.edit_environment(production, original.clone()).await;
        assert_eq!((company.periods().await, company.alerts().await), (vec![(0, Some(1))], vec![WEAKER]), "{field}");
        let important = company.log(AuditFilter { prominent: true, ..AuditFilter::default() }).await;
        assert!(matches!(&important[..], [one] if one.ends_with("so P no longer applies")), "{important:?}");
    }
}

#[tokio::test]
async fn verdict_has_only_the_losses_of_its_period_and_its_part_of_production() {
    let company = Company::new().await;
    let (system, di) = (company.system(), &company.cast.di);
    company.world.create_project(di, "web").await;
    company.world.create_environment(di, "web", "production", None).await;
    company.bind(needs_team("Web", "project", "SRE"), json!({ "project": "web" })).await;
    for environment in ["api/staging", "api/production"] {
        let policy = needs_team(&environment.replace('/', " "), "environment", "SRE");
        let (_, binding) = company.bind(policy, json!({ "environment": environment })).await;
        bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();
    }
    company.deploy(&company.cast.el, "web/production", &[&company.cast.ana]).await;
    assert_eq!((company.exceptions().await.len(), company.alerts().await), (1, vec![WEAKER]));
    for (project, from, status) in [
        (Some("api"), None, ReportStatus::Exceptions),
        (Some("web"), None, ReportStatus::Clean),
        (None, Some(noon() + MINUTE), ReportStatus::Clean),
    ] {
        let report =
            company.report(|selection| (selection.project, selection.from) = (project.map(String::from), from)).await;
        assert_eq!((report.status(), report.weaker_periods().len()), (status, 2), "{project:?}");
    }
}

#[tokio::test]
async fn deleted_project_is_one_loss_unless_the_organization_protects_its_successor() {
    for is_covered in [false, true] {
        let company = Company::with_sre_policy().await;
        company.bind(needs_team("Project", "project", "SRE"), json!({ "project": "api" })).await;
        if is_covered {
            company.bind(needs_team("All", "organization", "SRE"), json!({ "organization": true })).await;
        }
        requests::gated::delete_project(company.system(), &company.cast.di, company.cast.api, "")
            .approved(company.system(), &company.cast.di)
            .await
            .unwrap();
        let expected = if is_covered { (vec![], vec![]) } else { (vec![(0, Some(0))], vec![WEAKER]) };
        assert_eq!((company.periods().await, company.alerts().await), expected);
        let report = company.report(|selection| selection.environment = Some("production".into())).await;
        assert!(report.rows().any(|row| row.action == Some(governance::Action::ProjectDelete)));
    }
}

#[tokio::test]
async fn schedule_that_a_longer_one_replaces_is_no_loss() {
    for (hours, place, is_loss) in
        [((6, 20), "api/production", false), ((9, 20), "api/production", true), ((6, 20), "api/staging", true)]
    {
        let company = Company::new().await;
        let (system, di) = (company.system(), &company.cast.di);
        schedules::save(system, di, None, &body(closing(&[(8, 18)], at("api/production", "enforce")))).await.unwrap();
        company.rename_in_file("Freeze", "Old").await;
        let old = schedules::list(system, di).await.unwrap()[0].id;
        schedules::save(system, di, None, &body(closing(&[hours], at(place, "enforce")))).await.unwrap();
        schedules::archive(system, di, old, "").await.unwrap();
        let count = usize::from(is_loss);
        assert_eq!((company.periods().await.len(), company.alerts().await.len()), (count, count), "{hours:?} {place}");
    }
}

#[tokio::test]
async fn edits_that_take_nothing_from_production_need_no_attention() {
    let company = Company::new().await;
    let (system, di) = (company.system(), &company.cast.di);
    let save = async |id, policy: Value| {
        policies::save(system, di, id, &body(json!({ "policy": policy })), None).approved(system, di).await.unwrap()
    };
    let named = |names: Value| with_conditions("organization", "Named", json!({ "environments": names }));
    let (id, _) = company.bind(named(json!(["production", "unused"])), json!({ "organization": true })).await;
    save(id, named(json!(["production"]))).await;

    let staging = json!({ "environment": "api/staging" });
    let (id, binding) = company.bind(needs_team("Staging", "environment", "SRE"), staging).await;
    bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();
    save(id, needs_team("Staging", "environment", "platform")).await;
    assert_eq!((company.exceptions().await, company.alerts().await), (vec![], vec![]));
}

#[tokio::test]
async fn cluster_loses_no_policy_for_deployments() {
    let company = Company::new().await;
    let (old, _) = company.bind(needs_team("Old", "organization", "SRE"), json!({ "organization": true })).await;
    company.bind(needs_team("New", "project", "SRE"), json!({ "project": "api" })).await;
    policies::archive(company.system(), &company.cast.di, old, "")
        .approved(company.system(), &company.cast.di)
        .await
        .unwrap();
    assert_eq!((company.exceptions().await, company.alerts().await), (vec![], vec![]));
}

#[tokio::test]
async fn name_with_a_number_is_production() {
    let company = Company::new().await;
    company.world.create_environment(&company.cast.di, "api", "prod2", None).await;
    company.deploy(&company.cast.el, "api/prod2", &[]).await;
    assert_eq!(company.exceptions().await.len(), 1);
}

/// Makes one random change of a policy, a binding, an environment or the cluster. It can be refused.
async fn edit_something(company: &Company, random: &mut StdRng) -> Result<(), Error> {
    let (system, cast, di) = (company.system(), &company.cast, &company.cast.di);
    let all = policies::list(system, di, false, &Default::default()).await?.items;
    let existing = all.choose(random);
    let binding = existing.and_then(|policy| policy.bindings.choose(random)).map(|binding| binding.id);
    let places = [
        ("organization", json!(true)),
        ("project", json!("api")),
        ("cluster", json!("eu-1")),
        ("environment", json!(cast.production)),
        ("environment", json!(cast.staging)),
    ];
    let (scope, place) = places.choose(random).unwrap();
    let conditions = [
        json!({}),
        json!({ "environments": ["production"] }),
        json!({ "labels": { "tier": "a" } }),
        json!({ "weekdays": ["friday"] }),
    ];
    let mut policy =
        with_conditions(scope, &format!("P{}", random.random::<u32>()), conditions.choose(random).unwrap().clone());
    let labels = [json!({}), json!({ "tier": "a" })].choose(random).unwrap().clone();
    match (random.random_range(0..9), existing, binding) {
        (0, Some(existing), _) => policies::archive(system, di, existing.id, "").approved(system, di).await.map(drop),
        (1, Some(existing), _) => {
            policy["scope"] = existing.body.scope.clone().into();
            policies::save(system, di, existing.id, &body(json!({ "policy": policy })), None)
                .approved(system, di)
                .await
                .map(drop)
        }
        (2, _, Some(binding)) => bindings::unbind(system, di, binding, "").approved(system, di).await.map(drop),
        (3, _, Some(binding)) => {
            bindings::set_mode(system, di, binding, *[Mode::Observe, Mode::Enforce].choose(random).unwrap(), "")
                .approved(system, di)
                .await
                .map(drop)
        }
        (4 | 5, ..) => {
            let (name, cluster) = (["production", "blue"].choose(random), ["eu-1", ""].choose(random));
            let fields = json!({ "project": "", "name": name, "cluster": cluster, "labels": labels });
            environments::update(system, &over_rest(di), cast.production, body(fields), &ChangeReason::default())
                .approved(system, di)
                .await
                .map(drop)
        }
        (6, ..) => {
            let fields = json!({ "slug": "eu-1", "name": "EU", "environment": "production", "labels": labels });
            clusters::update(system, &over_rest(di), cast.eu_1, body(fields), &ChangeReason::default())
                .approved(system, di)
                .await
                .map(drop)
        }
        _ => {
            company.bind(policy, json!({ *scope: place })).await;
            Ok(())
        }
    }
}

#[tokio::test]
async fn whenever_an_environment_needs_less_approval_a_period_is_open() {
    let first_seed: u64 = std::env::var("PROPTEST_RNG_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut falls = 0;
    for seed in first_seed..first_seed + 6 {
        let (company, mut random) = (Company::with_sre_policy().await, StdRng::seed_from_u64(seed));
        let needs = async || {
            let items = coverage::list(company.system(), &company.cast.di, &Default::default()).await.unwrap().items;
            [company.cast.production, company.cast.staging].map(|id| {
                let is_there = |item: &&governance::wire::coverage::CoverageItem| {
                    item.target.resource.is_some_and(|one| one.id == id.0)
                };
                items.iter().find(is_there).unwrap().protection.needs_approval
            })
        };
        let mut before = needs().await;
        for minute in 1..40 {
            company.pass(MINUTE);
            let _ = edit_something(&company, &mut random).await;
            let after = needs().await;
            if after.iter().zip(before).any(|(after, before)| *after < before) {
                falls += 1;
                let periods = company.periods().await;
                assert!(periods.iter().any(|(_, until)| until.is_none()), "seed {seed}, minute {minute}: {periods:?}");
                let now = AuditFilter { prominent: true, from: Some(company.system().now()), ..AuditFilter::default() };
                assert!(!company.log(now).await.is_empty(), "seed {seed}, minute {minute} has no important event");
            }
            before = after;
        }
    }
    assert!(falls > 5, "{falls}");
}
