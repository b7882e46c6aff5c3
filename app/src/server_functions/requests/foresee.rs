//! What would come of asking for an action.

use governance::gate::Gate;
use governance::wire::Ref;
use governance::wire::delegations::Absence;
use governance::wire::requests::FinishView;
use leptos::prelude::*;

use crate::Refused;

/// What opening a request would lead to.
#[derive(Clone, Debug, PartialEq)]
pub struct Foreseen {
    pub gate: Gate,
    /// The policies that would apply, enforced ones first.
    pub policies: Vec<ForeseenPolicy>,
    /// Who would finish it, where it would wait and somebody could.
    pub finish: Option<FinishView>,
    /// The freezes that a break-glass session would bypass, in words.
    pub freezes: Vec<String>,
    /// What stands in the way, in sentences.
    pub violations: Vec<String>,
    /// The policies that would not apply, each with the first reason why.
    pub others: Vec<(String, String)>,
    /// Who runs it once it's approved, in a sentence.
    pub runs: String,
}

/// A policy that would apply.
#[derive(Clone, Debug, PartialEq)]
pub struct ForeseenPolicy {
    pub policy: Ref,
    /// It is only observed: it would be told of and gate nothing.
    pub observed: bool,
    /// What it needs, in words.
    pub quorum: String,
    /// The names of those who could approve.
    pub eligible: Vec<String>,
    /// Approvers who are away.
    pub away: Vec<Absence>,
    /// Why the present members could not satisfy it; empty when they could.
    pub infeasible: Vec<String>,
}

/// Draws what would come of it if the reader asked for this now, or which fields are missing or don't fit yet. Nothing is
/// written.
///
/// # Errors
/// 401 for someone who is logged out.
#[server(endpoint = "requests/foresee")]
pub async fn foresee_request(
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
) -> Result<String, Refused> {
    use crate::components::requests::foresee::ForeseeAnswer;
    use crate::kit::form_answer::html;
    use crate::session::{caller, system};
    use governance::wire::requests::TargetBody;

    if action.is_empty() {
        return Ok(html(|| view! { <ForeseeAnswer answer=None /> }));
    }
    let known = service::actions::known(&system()?, &caller().await?).await?;
    let target = TargetBody::from_form(&project, &environment, &cluster);
    let answer = Some(foreseen(&action, &target, &reason).await);
    Ok(html(move || {
        provide_context(known);
        view! { <ForeseeAnswer action answer /> }
    }))
}

/// What would come of it.
///
/// # Errors
/// 422 with the fields of an action and target that do not fit.
pub async fn foreseen(
    action: &str,
    target: &governance::wire::requests::TargetBody,
    reason: &str,
) -> Result<Foreseen, Refused> {
    use crate::session::{caller, system};
    use crate::status::violation_text;
    use governance::evaluation::Finding;
    use governance::policy::Mode;

    use governance::{Action, Executor};

    let preview = service::requests::preview(&system()?, &caller().await?, action, target, reason).await?;
    let mut policies: Vec<_> = preview
        .policies
        .into_iter()
        .map(|policy| ForeseenPolicy {
            policy: policy.policy,
            observed: policy.mode == Mode::Observe,
            quorum: policy.quorum,
            eligible: policy.eligible.into_iter().map(|member| member.name).collect(),
            away: policy.away,
            infeasible: policy.infeasible,
        })
        .collect();
    policies.sort_by_key(|policy| policy.observed);
    let by_itself = action.parse::<Action>().is_ok_and(|action| action.executor() == Executor::Countersign);
    let runs = match preview.executor {
        _ if by_itself => t!(new_request.countersign_runs_it).to_owned(),
        Some(executor) => t!(new_request.executor_runs_it, owner = executor.of),
        None => t!(new_request.you_run_it).to_owned(),
    };
    let unmatched = |finding: Finding| {
        let why = finding.because.into_iter().find(|reason| !reason.holds)?;
        Some((finding.says, why.says))
    };
    Ok(Foreseen {
        gate: preview.gate,
        policies,
        finish: preview.finish,
        freezes: preview.freezes,
        violations: preview.violations.iter().map(violation_text).collect(),
        others: preview.findings.into_iter().filter(|finding| !finding.holds).filter_map(unmatched).collect(),
        runs,
    })
}
