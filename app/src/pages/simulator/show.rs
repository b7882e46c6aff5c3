//! `/simulator`: simulates a request, and explains the result for each policy.

use std::collections::BTreeMap;

use governance::Permission;
use governance::ids::{RequestId, TemplateId};
use governance::timing::zone::Tz;
use governance::wire::simulations::SimulationView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::{Caller, System, directory, policies, simulations};
use words::view;

use super::form::{SimulatorChoices, SimulatorForm};
use super::input::SimulatorInput;
use crate::components::simulations::SimulationResult;
use crate::kit::{Card, Crumb, EmptyState, ErrorSummary, Glyph, PageHeader};
use crate::moment::Moment;
use crate::session::{system, viewer};
use crate::{AppError, page};

/// The form's fields in order, as (field name in errors, element id, label).
const LABELS: [(&str, &str, &str); 12] = [
    ("actor", "actor", t!(simulator.requester_label)),
    ("action", "action", t!(simulator.action_label)),
    ("target.environment", "environment", t!(simulator.environment_label)),
    ("target.project", "project", t!(simulator.project_label)),
    ("target.cluster", "cluster", t!(simulator.cluster_label)),
    ("target", "environment", t!(simulator.target_label)),
    ("at", "at", t!(simulator.when_label)),
    ("reason", "reason", t!(simulator.reason_label)),
    ("notBefore", "notBefore", t!(timing.not_before_label)),
    ("notAfter", "notAfter", t!(timing.not_after_label)),
    ("artifact", "artifact", t!(timing.artifact_label)),
    ("ticket", "ticket", t!(timing.ticket_label)),
];

struct SimulatorPageData {
    input: SimulatorInput,
    choices: SimulatorChoices,
    /// The simulation's result or its field errors. `None` until an action is chosen.
    outcome: Option<Result<SimulationView, BTreeMap<String, String>>>,
    moment: Moment,
}

#[component]
pub fn SimulatorPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<SimulatorPageData, AppError> {
    let system = system()?;
    let viewer = viewer().await?;
    let moment = Moment::load_in_organization().await?;
    if !viewer.can(Permission::RequestsOpen) && !viewer.can(Permission::PoliciesManage) {
        return Err(service::Error::Forbidden(Permission::RequestsOpen).into());
    }
    let caller = viewer.caller;
    let projects = directory::projects::list(&system, &caller).await?;
    let wanted = load_input(&system, &caller, moment.zone).await?.resolve_names(&projects);
    let outcome = match wanted.action.as_str() {
        "" => None,
        _ => Some(run_simulation(&system, &caller, &wanted, moment.zone).await?),
    };
    let choices = SimulatorChoices {
        people: service::directory::members::addresses(&system, &caller).await?,
        clusters: directory::clusters::list(&system, &caller).await?,
        projects,
        zone: moment.zone,
    };
    Ok(SimulatorPageData { input: wanted, choices, outcome, moment })
}

/// Reads the input from the query string. Without an action, prefills it from `?request=` or `?policy=`.
async fn load_input(system: &System, caller: &Caller, zone: Tz) -> Result<SimulatorInput, AppError> {
    let from_url = SimulatorInput::from_url();
    if !from_url.action.is_empty() {
        return Ok(from_url);
    }
    let id = |name: &str| page::query(name);
    if let Some(request) = id("request") {
        let id: RequestId = request.parse().map_err(|_| AppError::not_found())?;
        let input = SimulatorInput::from_body(simulations::scenario_from_request(system, caller, id).await?, zone);
        let request = service::requests::show_with_context(system, caller, id).await?;
        let dangers = request.context.possible_dangers.unwrap_or(request.payload.dangers);
        return Ok(input.with_dangers(dangers, request.payload.doubt));
    }
    if let Some(policy) = id("policy") {
        let id: TemplateId = policy.parse().map_err(|_| AppError::not_found())?;
        return input_for_policy(system, caller, id, from_url).await;
    }
    Ok(from_url)
}

/// Prefills the input with the policy's first action and first binding.
async fn input_for_policy(
    system: &System,
    caller: &Caller,
    id: TemplateId,
    from_url: SimulatorInput,
) -> Result<SimulatorInput, AppError> {
    use governance::Scope;
    let policy = policies::show(system, caller, id).await?;
    let first = policy.bindings.first();
    let resource = first.and_then(|binding| binding.resource.as_ref()).map(|resource| resource.id.to_string());
    let level = first.map(|binding| binding.level);
    let resource_id = |scope: Scope| resource.clone().filter(|_| level == Some(scope)).unwrap_or_default();
    let slug = |scope: Scope| first.filter(|_| level == Some(scope)).map(|one| one.name.clone()).unwrap_or_default();
    Ok(SimulatorInput {
        action: policy.body.actions.first().cloned().unwrap_or_default(),
        environment: resource_id(Scope::Environment),
        project: slug(Scope::Project),
        cluster: slug(Scope::Cluster),
        ..from_url
    })
}

/// Runs the simulation. The inner `Err` holds error messages by field name.
async fn run_simulation(
    system: &System,
    caller: &Caller,
    input: &SimulatorInput,
    zone: Tz,
) -> Result<Result<SimulationView, BTreeMap<String, String>>, AppError> {
    let body = match input.to_body(zone) {
        Ok(body) => body.with_options(input.options.clone()),
        Err(message) => return Ok(Err(BTreeMap::from([("at".to_owned(), message.to_owned())]))),
    };
    match simulations::simulate(system, caller, body, Some(input.assessment())).await.map_err(AppError::from) {
        Ok(simulation) => Ok(Ok(simulation)),
        Err(refused) if !refused.errors.is_empty() => Ok(Err(refused.errors)),
        Err(refused) => Err(refused),
    }
}

fn render(data: SimulatorPageData) -> impl IntoView {
    let SimulatorPageData { input, choices, outcome, moment } = data;
    let (result, errors) = match outcome {
        Some(Ok(simulation)) => (Some(simulation), BTreeMap::new()),
        Some(Err(errors)) => (None, errors),
        None => (None, BTreeMap::new()),
    };
    let problems = labeled_errors(&errors);
    // On phones, the result comes before the form.
    let (order_class, jump) = if result.is_some() {
        let jump = view! { <a class="link justify-self-start lg:hidden" href="#simulation">{t!(simulator.change_request)}</a> };
        ("max-lg:order-first", Some(jump))
    } else {
        ("", None)
    };
    let result = match result {
        Some(simulation) => view! { <SimulationResult simulation moment /> }.into_any(),
        None => view! {
            <Card>
                <EmptyState
                    icon=Glyph::Play
                    title=t!(simulator.empty_title)
                    text=t!(simulator.empty_text)
                />
            </Card>
        }
        .into_any(),
    };
    view! {
        <Title text=t!(simulator.title) />
        <div class="page">
            <PageHeader
                title=t!(simulator.title)
                breadcrumb=vec![Crumb::new(t!(policies.title), "/approval-policies")]
                description=t!(simulator.description)
            />
            <ErrorSummary errors=problems />
            {jump}
            <div class="split split-even">
                <SimulatorForm input choices errors />
                <div class=order_class>{result}</div>
            </div>
        </div>
    }
}

/// Returns each error as (element id, labeled message), in form order.
fn labeled_errors(errors: &BTreeMap<String, String>) -> Vec<(String, String)> {
    let index_of = |field: &str| LABELS.iter().position(|(name, ..)| *name == field).unwrap_or(LABELS.len());
    let mut errors: Vec<_> = errors.iter().collect();
    errors.sort_by_key(|(field, _)| index_of(field));
    let labelled = |(field, message): (&String, &String)| match LABELS.get(index_of(field)) {
        Some((_, id, label)) => ((*id).to_owned(), format!("{label}: {message}")),
        None => reviewer_error(field, message),
    };
    errors.into_iter().map(labelled).collect()
}

/// Returns the element id and labeled message for an error in a field such as `reviews[0].by`.
fn reviewer_error(field: &str, message: &str) -> (String, String) {
    let index = field.strip_prefix("reviews[").and_then(|rest| rest.split(']').next()?.parse::<usize>().ok());
    match index {
        Some(index) => (format!("by-{}", index + 1), t!(simulator.reviewer_error, number = index + 1, message)),
        None => (String::new(), message.to_owned()),
    }
}
