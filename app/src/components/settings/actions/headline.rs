//! How requests for an action read.

use governance::action::ActionBody;
use leptos::prelude::*;
use words::view;

use crate::actions::example_target;

/// The headline of a request for the action, on a target that it can have.
#[component]
pub fn HeadlineExample(action: ActionBody) -> impl IntoView {
    match action.check() {
        Ok(action) => {
            let headline = action.definition.headline(example_target(&action.definition.targets));
            view! { {rich!(own_actions.headline_preview, headline = <strong>{headline}</strong>)} }.into_any()
        }
        Err(_) => t!(own_actions.headline_needs_key).into_any(),
    }
}
