//! Previews the headline of requests for a custom action.

use governance::organization::action::ActionBody;
use leptos::prelude::*;
use words::view;

use crate::actions::example_target;

/// Shows the action's headline with an example target.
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
