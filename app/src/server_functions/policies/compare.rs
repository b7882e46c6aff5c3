//! Compares a draft policy with its current version.

use governance::wire::comparisons::ComparisonView;
use leptos::prelude::*;

use super::form::PolicyForm;
use crate::Refused;

/// Renders whether the draft is weaker or stronger than the current version of policy `id`, with the findings of policy
/// analysis. A new policy has no `id` and gets only the findings.
///
/// Returns an empty string for an invalid draft, because the preview already shows its errors. Saves nothing.
#[server(endpoint = "policies/compare")]
pub async fn compare_policy(
    #[server(default)] id: String,
    #[server(flatten)] policy: PolicyForm,
) -> Result<String, Refused> {
    use crate::components::comparison::Strength;
    use crate::kit::form_answer::html;

    match compared(id.parse().ok(), policy.body_without_new_teams()).await {
        Ok(comparison) => Ok(html(|| view! { <Strength comparison /> })),
        Err(refused) if refused.status == 422 => Ok(String::new()),
        Err(refused) => Err(refused),
    }
}

/// Compares a draft with the current version of policy `id`. Fails with 422 if the draft is invalid.
pub async fn compared(
    id: Option<governance::ids::TemplateId>,
    policy: governance::policy::PolicyBody,
) -> Result<ComparisonView, Refused> {
    use crate::session::{caller, system};
    use governance::analysis::Change;

    let (system, caller) = (system()?, caller().await?);
    Ok(match id {
        Some(id) => service::policies::compare_draft(&system, &caller, id, &policy).await?,
        None => ComparisonView {
            from: 0,
            to: None,
            change: Change::Same,
            says: String::new(),
            weaker: None,
            stronger: None,
            fields: Vec::new(),
            findings: service::policies::findings_of_new(&system, &caller, &policy).await?,
        },
    })
}
