//! Previews what would happen if the viewer opened a request.

use governance::gate::Gate;
use governance::wire::Ref;
use governance::wire::delegations::Absence;
use governance::wire::requests::FinishView;
use leptos::prelude::*;

use super::OptionFields;
use crate::AppError;

/// The predicted result of opening a request.
#[derive(Clone, Debug, PartialEq)]
pub struct GatePreview {
    pub gate: Gate,
    /// Whether a policy requires a reason, and `gate` is the result once the request has one.
    pub lacks_only_reason: bool,
    /// The policies that would apply, enforced ones first.
    pub policies: Vec<PreviewedPolicy>,
    /// The fewest members whose approvals would complete the request. `None` if it needs no approval or can't get it.
    pub finish: Option<FinishView>,
    /// Descriptions of the freezes that a break-glass session would bypass.
    pub freezes: Vec<String>,
    /// Messages for the violations that would block the request.
    pub violations: Vec<String>,
    /// The policies that wouldn't apply, each with the first reason why.
    pub unmatched_policies: Vec<(String, String)>,
    /// A sentence that says who runs the request after approval.
    pub executor_description: String,
}

/// A policy that would apply to the request.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewedPolicy {
    pub policy: Ref,
    /// Whether the binding is in observe mode, so the policy is reported but not enforced.
    pub observed: bool,
    /// A description of the approvals that the policy needs.
    pub quorum: String,
    /// The names of the members who could approve.
    pub eligible: Vec<String>,
    /// Approvers who are away.
    pub away: Vec<Absence>,
    /// The reasons why the current members can't satisfy the policy. Empty if they can.
    pub infeasible: Vec<String>,
}

/// Renders what would happen if the viewer opened this request now, or which fields are missing or invalid. Saves
/// nothing.
#[server(endpoint = "requests/foresee")]
pub async fn preview_request(
    #[server(default)] action: String,
    #[server(default)]
    #[server(rename = "target.project")]
    project: String,
    #[server(default)]
    #[server(rename = "target.environment")]
    environment: String,
    #[server(default)]
    #[server(rename = "target.cluster")]
    cluster: String,
    #[server(default)] reason: String,
    #[server(default)] options: OptionFields,
) -> Result<String, AppError> {
    use crate::components::requests::preview::RequestPreviewFragment;
    use crate::kit::form_answer::render_fragment;
    use crate::session::{caller, system};
    use governance::wire::requests::TargetBody;

    if action.is_empty() {
        return Ok(render_fragment(|| view! { <RequestPreviewFragment answer=None /> }));
    }
    let known_actions = service::actions::list(&system()?, &caller().await?).await?;
    let target = TargetBody::from_form(&project, &environment, &cluster);
    let answer = Some(load_gate_preview(&action, &target, &reason, options).await);
    Ok(render_fragment(move || {
        provide_context(known_actions);
        view! { <RequestPreviewFragment action answer /> }
    }))
}

/// Evaluates a request without opening it. Fails with 422 if the action or target is invalid.
pub async fn load_gate_preview(
    action: &str,
    target: &governance::wire::requests::TargetBody,
    reason: &str,
    options: OptionFields,
) -> Result<GatePreview, AppError> {
    use crate::session::{caller, system};
    use crate::status::violation_text;
    use governance::evaluation::Finding;
    use governance::policy::Mode;

    use governance::{Action, Executor};

    let (system, caller) = (system()?, caller().await?);
    let options = options.try_into_body()?;
    let preview_with = |reason| service::requests::preview(&system, &caller, action, target, reason, &options);
    let mut preview = preview_with(reason).await?;
    let mut lacks_only_reason = false;
    if preview.gate == Gate::Blocked && reason.trim().is_empty() {
        // A form that isn't filled in yet isn't blocked. Show what happens once it has a reason.
        let with_reason = preview_with("a reason").await?;
        lacks_only_reason = with_reason.gate != Gate::Blocked;
        preview = if lacks_only_reason { with_reason } else { preview };
    }
    let mut policies: Vec<_> = preview
        .policies
        .into_iter()
        .map(|policy| PreviewedPolicy {
            policy: policy.policy,
            observed: policy.mode == Mode::Observe,
            quorum: policy.quorum,
            eligible: policy.eligible.into_iter().map(|member| member.name).collect(),
            away: policy.away,
            infeasible: policy.infeasible,
        })
        .collect();
    policies.sort_by_key(|policy| policy.observed);
    let run_by_countersign = action.parse::<Action>().is_ok_and(|action| action.executor() == Executor::Countersign);
    let runs = match preview.executor {
        _ if run_by_countersign => t!(new_request.countersign_runs_it).to_owned(),
        Some(executor) => t!(new_request.executor_runs_it, owner = executor.of),
        None => t!(new_request.you_run_it).to_owned(),
    };
    let unmatched = |finding: Finding| {
        let why = finding.because.into_iter().find(|reason| !reason.holds)?;
        Some((finding.description, why.description))
    };
    Ok(GatePreview {
        gate: preview.gate,
        lacks_only_reason,
        policies,
        finish: preview.finish,
        freezes: preview.freezes,
        violations: preview.violations.iter().map(violation_text).collect(),
        unmatched_policies: preview
            .findings
            .into_iter()
            .filter(|finding| !finding.holds)
            .filter_map(unmatched)
            .collect(),
        executor_description: runs,
    })
}
