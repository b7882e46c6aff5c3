//! Compares the in-process time to find the policies that apply to an action, in Countersign, Cedar and Rego.
//!
//! Cedar and Rego are given the local hour and weekday, which Countersign computes itself. Countersign also explains
//! why each policy does or doesn't apply. Setup and building the inputs aren't timed.

use crate::statistics::{median, print_table};
use anyhow::{Result, ensure};
use cedar_policy::{Authorizer, Entities, EntityUid, PolicySet as CedarPolicies, Request};
use governance::event::Actor;
use governance::organization::labels::Labels;
use governance::organization::resources::{Cluster, Environment, Project};
use governance::policy::{Conditions, Hours, Quorum, TimeMatch, Weekday};
use governance::samples::{EL, SECURITY, SRE, TECH_LEAD, binding, decide, noon, policy};
use governance::timing::zone::Tz;
use governance::{Action, Binding, Facts, Mode, Place, PolicySet, Resources, Scope, Settings, Target, Timestamp};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::hint::black_box;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// The duration of each round. An extra first round warms up and isn't counted.
const ROUND_DURATION: Duration = Duration::from_millis(50);
const ROUNDS: usize = 51;

/// The demo's projects, each with the cluster that hosts its production environment.
const PROJECTS: [(&str, &str); 3] = [("api", "eu-1"), ("checkout", "eu-1"), ("data-pipeline", "us-1")];
const ENVIRONMENTS: [&str; 3] = ["development", "staging", "production"];
const CLUSTERS: [&str; 2] = ["eu-1", "us-1"];

// The names of the demo's policies.
const OFF_HOURS: &str = "Off-Hours Change Gate";
const DEPLOY: &str = "Production Deploy Gate";
const RELEASE: &str = "Production Release Approval";
const COMMAND: &str = "Cluster Command Policy";
const TRIAL: &str = "Two-Team Review (trial)";

/// A benchmark case: the action, the environment or cluster, the hours after Wednesday 15:00 in Istanbul, the resulting
/// local hour and weekday, and the policies that must apply.
type Case = (Action, &'static str, u64, u8, &'static str, &'static [&'static str]);

const CASES: [Case; 7] = [
    (Action::ReleaseDeploy, "api/production", 0, 15, "wednesday", &[DEPLOY]),
    (Action::ReleaseDeploy, "api/staging", 0, 15, "wednesday", &[]),
    (Action::ReleaseDeploy, "checkout/production", 0, 15, "wednesday", &[DEPLOY, RELEASE]),
    (Action::ClusterRestart, "checkout/production", 7, 22, "wednesday", &[OFF_HOURS, DEPLOY, RELEASE]),
    (Action::CommandExecute, "eu-1", 0, 15, "wednesday", &[COMMAND]),
    (Action::CommandExecute, "api/production", 0, 15, "wednesday", &[COMMAND, DEPLOY]),
    (Action::ReleaseDeploy, "data-pipeline/production", 72, 15, "saturday", &[OFF_HOURS, TRIAL]),
];

pub fn measure() -> Result<()> {
    let facts = Facts {
        settings: Settings { timezone: Tz::Europe__Istanbul, ..Settings::default() },
        resources: resources(),
        policies: policies().into(),
        ..Facts::default()
    };
    let by = Actor::member(EL);
    let countersign_inputs = CASES.map(|(action, place, hours, ..)| {
        let at: Timestamp = noon() + Duration::from_secs(3_600 * hours);
        (action, target(place), at)
    });
    for ((action, target, at), case) in countersign_inputs.iter().zip(&CASES) {
        let decision = decide(&facts, &by, *action, target, "Fix checkout", *at);
        check("Countersign", case, decision.matched.iter().map(|matched| matched.policy.template.name.clone()))?;
    }

    let (authorizer, cedar) = (Authorizer::new(), include_str!("rules.cedar").parse::<CedarPolicies>()?);
    let entities = Entities::from_json_value(entities(), None)?;
    let requests = CASES.iter().map(request).collect::<Result<Vec<Request>>>()?;
    for (request, case) in requests.iter().zip(&CASES) {
        let response = authorizer.is_authorized(request, &cedar, &entities);
        let named = response.diagnostics().reason().filter_map(|id| cedar.annotation(id, "policy"));
        check("cedar-policy", case, named.map(str::to_owned))?;
    }

    let mut rego = regorus::Engine::new();
    rego.add_policy("rules.rego".to_owned(), include_str!("rules.rego").to_owned())?;
    let applies = "data.countersign.applies";
    let inputs = CASES.iter().map(|case| regorus::Value::from_json_str(&input(case).to_string()));
    let inputs = inputs.collect::<Result<Vec<regorus::Value>>>()?;
    for (input, case) in inputs.iter().zip(&CASES) {
        rego.set_input(input.clone());
        let names: Vec<String> = serde_json::from_str(&rego.eval_rule(applies.to_owned())?.to_json_str()?)?;
        check("regorus", case, names)?;
    }

    let mut ask_countersign = || {
        for (action, target, at) in &countersign_inputs {
            black_box(decide(&facts, &by, *action, target, "Fix checkout", *at));
        }
    };
    let mut ask_cedar = || {
        for request in &requests {
            black_box(authorizer.is_authorized(request, &cedar, &entities));
        }
    };
    let mut ask_rego = || {
        for input in &inputs {
            rego.set_input(input.clone());
            // Ignore the result, because `check` has already verified Rego's answers.
            let _ = black_box(rego.eval_rule(applies.to_owned()));
        }
    };
    let mut engines: [(&str, &mut dyn FnMut()); 3] =
        [("Countersign", &mut ask_countersign), ("cedar-policy", &mut ask_cedar), ("regorus", &mut ask_rego)];
    let mut costs = [Vec::new(), Vec::new(), Vec::new()];
    for round in 0..=ROUNDS {
        for ((_, run_all_cases), costs) in engines.iter_mut().zip(&mut costs) {
            let cost = micros_per_case(*run_all_cases);
            if round > 0 {
                costs.push(cost);
            }
        }
    }
    let costs = costs.map(median);
    let rows = engines
        .iter()
        .zip(costs)
        .map(|((name, _), cost)| vec![(*name).to_owned(), format!("{cost:.2}"), format!("{:.2}", costs[0] / cost)]);
    let title = format!(
        "Rules: microseconds for a decision, median of {ROUNDS}. The ratio is that of Countersign to the engine."
    );
    print_table(&title, &["engine", "time", "ratio"], &rows.collect::<Vec<_>>());
    Ok(())
}

/// Fails unless the engine returned the expected policies. Timings are only comparable if all engines agree.
fn check(engine: &str, case: &Case, found: impl IntoIterator<Item = String>) -> Result<()> {
    let (action, place, .., applies) = case;
    let found: BTreeSet<String> = found.into_iter().collect();
    let expected: BTreeSet<String> = applies.iter().map(|name| (*name).to_owned()).collect();
    ensure!(found == expected, "{engine} says that {found:?} apply to {action} on {place}, and not {expected:?}");
    Ok(())
}

fn micros_per_case(run_all_cases: &mut dyn FnMut()) -> f64 {
    let (start, mut times) = (Instant::now(), 0_u32);
    while start.elapsed() < ROUND_DURATION {
        run_all_cases();
        times += 1;
    }
    start.elapsed().as_secs_f64() * 1e6 / f64::from(times) / CASES.len() as f64
}

// ---- Countersign

fn id(name: &str) -> Uuid {
    Uuid::new_v5(&Uuid::NAMESPACE_OID, name.as_bytes())
}

fn resources() -> Resources {
    let projects = PROJECTS.map(|(slug, _)| Project {
        id: id(slug).into(),
        slug: slug.to_owned(),
        name: slug.to_owned(),
        aliases: Vec::new(),
    });
    let environments = PROJECTS.into_iter().flat_map(|(project, cluster)| {
        ENVIRONMENTS.map(|name| Environment {
            id: id(&format!("{project}/{name}")).into(),
            project: id(project).into(),
            name: name.to_owned(),
            cluster: (name == "production").then(|| id(cluster).into()),
            freeze: None,
            aliases: Vec::new(),
            labels: Labels::default(),
            counts_as: None,
        })
    });
    let clusters = CLUSTERS.map(|slug| Cluster {
        id: id(slug).into(),
        slug: slug.to_owned(),
        name: slug.to_owned(),
        environment: Some("production".to_owned()),
        aliases: Vec::new(),
        labels: Labels::default(),
        gate: None,
    });
    Resources::new(projects, environments, clusters)
}

/// Parses an environment (`project/name`) or a cluster.
fn target(place: &str) -> Target {
    match place.split_once('/') {
        Some((project, _)) => {
            Target { project: Some(id(project).into()), environment: Some(id(place).into()), cluster: None }
        }
        None => Target { cluster: Some(id(place).into()), ..Target::ORGANIZATION },
    }
}

fn policies() -> PolicySet {
    let two = |team| Quorum { min_approvals: 2, required_team_ids: BTreeSet::from([team]), ..Quorum::default() };
    let mut off_hours = policy(1, OFF_HOURS, Scope::Organization, Quorum::default());
    off_hours.template.conditions = Conditions {
        weekdays: BTreeSet::from([Weekday::Saturday, Weekday::Sunday]),
        hours: Hours::new(18, 9).ok(),
        time_match: TimeMatch::Any,
        require_reason: true,
        ..Conditions::default()
    };
    let deploy = policy(2, DEPLOY, Scope::Environment, two(SRE));
    let mut release = policy(3, RELEASE, Scope::Project, two(SECURITY));
    release.template.conditions.environments = BTreeSet::from(["production".to_owned()]);
    let mut every = [off_hours, deploy, release];
    for policy in &mut every {
        policy.template.except_actions = BTreeSet::from([Action::EnvironmentPolicyUpdate, Action::BreakGlassInitiate]);
    }
    let [off_hours, deploy, release] = every;

    let quorum = Quorum { required_org_roles: BTreeSet::from([TECH_LEAD]), ..two(SRE) };
    let mut command = policy(4, COMMAND, Scope::Cluster, quorum);
    command.template.actions = BTreeSet::from([Action::CommandExecute, Action::ManifestApply, Action::ResourceDelete]);
    command.template.conditions.require_reason = true;
    let quorum = Quorum { min_approvals: 2, min_distinct_teams: 2, ..Quorum::default() };
    let mut trial = policy(5, TRIAL, Scope::Project, quorum);
    trial.template.actions = BTreeSet::from([Action::ReleaseDeploy, Action::PromotionExecute]);

    let bindings = vec![
        binding(1, &off_hours, Place::Organization),
        binding(2, &deploy, Place::Environment(id("api/production").into())),
        binding(3, &deploy, Place::Environment(id("checkout/production").into())),
        binding(4, &release, Place::Project(id("checkout").into())),
        binding(5, &command, Place::Cluster(id("eu-1").into())),
        binding(6, &command, Place::Cluster(id("us-1").into())),
        Binding { mode: Mode::Observe, ..binding(7, &trial, Place::Project(id("data-pipeline").into())) },
    ];
    PolicySet::new(vec![off_hours, deploy, release, command, trial], bindings)
}

// ---- Cedar and Rego

/// Builds the same resources as Cedar entities.
fn entities() -> Value {
    let mut all = Vec::new();
    for (project, cluster) in PROJECTS {
        let project_uid = json!({ "type": "Project", "id": project });
        for name in ENVIRONMENTS {
            let mut parents = vec![project_uid.clone()];
            if name == "production" {
                parents.push(json!({ "type": "Cluster", "id": cluster }));
            }
            let uid = json!({ "type": "Environment", "id": format!("{project}/{name}") });
            all.push(json!({ "uid": uid, "attrs": { "name": name }, "parents": parents }));
        }
        all.push(json!({ "uid": project_uid, "attrs": {}, "parents": [] }));
    }
    for cluster in CLUSTERS {
        all.push(json!({ "uid": { "type": "Cluster", "id": cluster }, "attrs": {}, "parents": [] }));
    }
    Value::Array(all)
}

fn request((action, place, _, hour, weekday, _): &Case) -> Result<Request> {
    let kind = if place.contains('/') { "Environment" } else { "Cluster" };
    let uid = |kind: &str, name: &str| format!("{kind}::\"{name}\"").parse::<EntityUid>();
    let context = cedar_policy::Context::from_json_value(json!({ "hour": hour, "weekday": weekday }), None)?;
    Ok(Request::new(uid("User", "el")?, uid("Action", action.key())?, uid(kind, place)?, context, None)?)
}

/// Builds the Rego input for a case, omitting fields that don't apply to its target.
fn input((action, place, _, hour, weekday, _): &Case) -> Value {
    let mut input = json!({ "action": action.key(), "hour": hour, "weekday": weekday });
    match place.split_once('/') {
        Some((project, name)) => {
            input["project"] = json!(project);
            input["environment"] = json!(place);
            input["name"] = json!(name);
            let cluster = PROJECTS.iter().find(|(slug, _)| *slug == project && name == "production");
            if let Some((_, cluster)) = cluster {
                input["cluster"] = json!(cluster);
            }
        }
        None => input["cluster"] = json!(place),
    }
    input
}
