//! Server functions that create, update, freeze and delete environments.

use governance::Action;
use governance::ids::{ClusterId, EnvironmentId};
use governance::organization::labels::parse_labels;
use governance::wire::directory::EnvironmentBody;
use governance::wire::directory::EnvironmentView;
use governance::wire::policies::ChangeOutcome;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::{Saved, environments, production};
use service::policies::ChangeReason;
use service::requests::gated;

use crate::session::{caller, system};
use crate::{AppError, form};

/// The choice for `countsAs` that follows the name. No name has a slash.
pub const FROM_NAME: &str = "/name";

/// Creates an environment. `labels` and `aliases` have one entry per line. `once` is the form's idempotency key.
#[server(endpoint = "environments/create")]
pub async fn create_environment(
    project: String,
    #[server(default)] name: String,
    #[server(default)] cluster: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)]
    #[server(rename = "countsAs")]
    counts_as: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = environment_body(project, name, cluster, &labels, &aliases, counts_as);
    let key = Idempotency::for_form(&once, "environments", &body)?;
    let created = environments::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    let notice = t!(environments.created, name = created.name, warnings = coverage_notes(&created).await?);
    form::redirect_with_notice(&format!("/settings/projects/{}", created.project.id), &notice);
    Ok(())
}

/// Updates an environment. `labels` and `aliases` have one entry per line. An empty `cluster` detaches it from its
/// cluster.
///
/// Needs `policies.manage` if a binding applies to the environment. If a policy or schedule would stop applying to it, the first
/// call fails with a warning. To go on, call again with the warning's digest in `confirmed`. The change can then
/// need that policy's approvals.
#[server(endpoint = "environments/update")]
pub async fn update_environment(
    id: EnvironmentId,
    #[server(default)] name: String,
    #[server(default)] cluster: String,
    #[server(default)] labels: String,
    #[server(default)] aliases: String,
    #[server(default)]
    #[server(rename = "countsAs")]
    counts_as: String,
    #[server(default)] reason: String,
    #[server(default)] confirmed: String,
) -> Result<(), AppError> {
    // An environment can't move to another project, so the project stays empty.
    let body = environment_body(String::new(), name, cluster, &labels, &aliases, counts_as);
    let reason = ChangeReason::new(reason, confirmed.parse().ok());
    let Saved { view, outcome } = environments::update(&system()?, &caller().await?, id, body, &reason).await?;
    let notice = t!(environments.saved, name = view.name, warnings = coverage_notes(&view).await?);
    form::redirect_after_gate(&outcome, &format!("/settings/environments/{id}"), &notice);
    Ok(())
}

/// Says what the environment counts as, and warns of each policy that is meant for production but doesn't cover it.
async fn coverage_notes(environment: &EnvironmentView) -> Result<String, AppError> {
    let note = environment.counts_as.as_ref().map(|counts_as| t!(environments.counts_as_note, counts_as));
    Ok(note.unwrap_or_default() + &coverage_warnings(environment).await?)
}

pub(super) async fn coverage_warnings(environment: &EnvironmentView) -> Result<String, AppError> {
    let policies = production::policies_missing(&system()?, &caller().await?, environment).await?;
    let name = environment.counts_as.as_ref().unwrap_or(&environment.name);
    Ok(policies.into_iter().map(|policy| t!(environments.not_covered, policy, name)).collect())
}

/// Lets environments and clusters count as production. `protected` is the action that the table of environments shows.
#[server(endpoint = "environments/count-as-production")]
pub async fn count_as_production(
    #[server(default)] environments: Vec<EnvironmentId>,
    #[server(default)] clusters: Vec<ClusterId>,
    protected: Action,
) -> Result<(), AppError> {
    if environments.is_empty() && clusters.is_empty() {
        return Err(AppError::invalid().field("environments", t!(coverage.nothing_selected)));
    }
    let notice = match (environments.len(), clusters.len()) {
        (count, 0) => t!(coverage.counted, count),
        (0, count) => t!(coverage.counted_clusters, count),
        (some, others) => t!(coverage.counted_both, total = some + others),
    };
    let mut targets = production::ProductionTargets::default();
    targets.environments.extend(environments);
    targets.clusters.extend(clusters);
    production::include(&system()?, &caller().await?, &targets).await?;
    form::redirect_with_notice(&format!("/environments?action={protected}"), &notice);
    Ok(())
}

/// Freezes an environment immediately, or after approval if a policy requires it.
#[server(endpoint = "environments/freeze")]
pub async fn freeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), AppError> {
    let gated = gated::freeze(&system()?, &caller().await?, id, &reason).await?;
    form::redirect_after_gate(&gated, &format!("/settings/environments/{id}"), t!(environments.was_frozen));
    Ok(())
}

/// Unfreezes an environment immediately, or after approval if a policy requires it.
#[server(endpoint = "environments/unfreeze")]
pub async fn unfreeze_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), AppError> {
    let gated = gated::unfreeze(&system()?, &caller().await?, id, &reason).await?;
    form::redirect_after_gate(&gated, &format!("/settings/environments/{id}"), t!(environments.was_unfrozen));
    Ok(())
}

/// Deletes an environment and its bindings. Needs `policies.manage` if a binding applies to it. Fails with 409 while
/// it's frozen.
#[server(endpoint = "environments/delete")]
pub async fn delete_environment(id: EnvironmentId, #[server(default)] reason: String) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let project = environments::show(&system, &caller, id).await?.project.id;
    let outcome = environments::delete(&system, &caller, id, &reason).await?;
    let page = match outcome {
        ChangeOutcome::Done { .. } => format!("/settings/projects/{project}"),
        ChangeOutcome::Pending { .. } => format!("/settings/environments/{id}"),
    };
    form::redirect_after_gate(&outcome, &page, t!(environments.deleted));
    Ok(())
}

fn environment_body(
    project: String,
    name: String,
    cluster: String,
    labels: &str,
    aliases: &str,
    counts_as: String,
) -> EnvironmentBody {
    let aliases = Some(aliases.lines().map(str::to_owned).collect());
    EnvironmentBody {
        project,
        name,
        cluster: Some(cluster),
        aliases,
        labels: Some(parse_labels(labels)),
        counts_as: Some(counts_as).filter(|choice| choice != FROM_NAME),
    }
}
