//! Compares a draft policy with its current version.

use governance::wire::comparisons::ComparisonView;
use leptos::prelude::*;

use super::form::PolicyForm;
use crate::AppError;

/// Renders whether the draft is weaker or stronger than the current version of policy `id`, with the findings of policy
/// analysis. A new policy has no `id` and gets only the findings.
///
/// Returns an empty string for an invalid draft, because the preview already shows its errors. Saves nothing.
#[server(endpoint = "policies/compare")]
pub async fn compare_policy(
    #[server(default)] id: String,
    #[server(flatten)] policy: PolicyForm,
) -> Result<String, AppError> {
    use crate::components::comparison::StrengthComparison;
    use crate::kit::form_answer::render_fragment;

    match compare_with_current(id.parse().ok(), policy.into_draft()).await {
        Ok(comparison) => Ok(render_fragment(|| view! { <StrengthComparison comparison /> })),
        Err(refused) if refused.status == 422 => Ok(String::new()),
        Err(refused) => Err(refused),
    }
}

/// Compares a draft with the current version of policy `id`. Fails with 422 if the draft is invalid.
pub async fn compare_with_current(
    id: Option<governance::ids::TemplateId>,
    draft: governance::wire::editor::Draft,
) -> Result<ComparisonView, AppError> {
    use crate::session::{caller, system};
    use governance::authoring::analysis::{Change, PolicyFlaw};

    let (system, caller) = (system()?, caller().await?);
    Ok(match id {
        Some(id) => {
            let mut compared = service::policies::compare_draft(&system, &caller, id, &draft.body).await?;
            compared.findings.retain(|finding| finding.code != PolicyFlaw::Unbound || draft.place.is_none());
            compared
        }
        None => ComparisonView {
            from: 0,
            to: None,
            change: Change::Same,
            description: String::new(),
            weaker: None,
            stronger: None,
            fields: Vec::new(),
            findings: service::policies::findings_for_new_policy(&system, &caller, &draft).await?,
        },
    })
}
