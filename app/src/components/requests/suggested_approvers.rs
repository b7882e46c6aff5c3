//! Suggests approvers whose approvals would complete a request.

use governance::wire::requests::FinishView;
use leptos::prelude::*;
use words::view;

/// Renders a line such as "Can be completed by: Ana, one of SRE, and one tech-lead." Renders nothing if no approvals
/// are missing.
#[component]
pub fn SuggestedApproversLine(finish: FinishView) -> impl IntoView {
    let few = if finish.proven { "" } else { t!(request.fewer_could_be_enough) };
    (!finish.members.is_empty()).then(|| {
        view! { <p class="text-sm">{rich!(request.can_be_completed_by, people = <strong>{finish.description}</strong>)} {few}</p> }
    })
}
