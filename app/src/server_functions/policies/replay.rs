//! Replays a draft policy against past requests.

use governance::wire::replays::ReplayView;
use leptos::prelude::*;

use super::form::PolicyForm;
use crate::AppError;

/// Renders how the draft would have affected the last 30 days of requests. It applies wherever policy `id` is bound, or
/// to every resource of its scope if it's new. Saves nothing.
#[server(endpoint = "policies/replay")]
pub async fn replay_policy(
    #[server(default)] id: String,
    #[server(flatten)] policy: PolicyForm,
) -> Result<String, AppError> {
    use crate::components::policies::editor::ReplayFragment;
    use crate::kit::form_answer::render_fragment;

    match replay_draft(id.parse().ok(), policy.into_body_without_new_teams()).await {
        Err(refused) if refused.status == 401 => Err(refused),
        answer => Ok(render_fragment(|| view! { <ReplayFragment answer=Some(answer) /> })),
    }
}

pub async fn replay_draft(
    id: Option<governance::ids::TemplateId>,
    policy: governance::policy::PolicyBody,
) -> Result<ReplayView, AppError> {
    use crate::session::{caller, system};
    use governance::wire::replays::{DraftReplayBody, ReplayBody};

    let (system, caller) = (system()?, caller().await?);
    Ok(match id {
        Some(id) => {
            let body = ReplayBody { policy: Some(policy), ..ReplayBody::default() };
            service::replay::replay_policy(&system, &caller, id, &body).await?
        }
        None => {
            let body = DraftReplayBody { days: None, policy, places: None };
            service::replay::replay_draft(&system, &caller, &body).await?
        }
    })
}
