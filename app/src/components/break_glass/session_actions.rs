//! The actions that an active session offers its holder.

use governance::Action;
use governance::organization::action::Actions;
use governance::wire::break_glass::{PlaceView, SessionView};
use leptos::prelude::*;
use words::view;

use crate::actions;
use crate::components::requests::badges::action_glyph;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::is_in_request_form;
use crate::kit::{LinkButton, Variant};

/// With more combinations of actions and targets, each action gets one button, and the holder chooses the target.
const MAX_BUTTONS: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionAction {
    pub action: Action,
    /// `None` if the holder must choose the target, such as one environment of a project.
    pub target: Option<PlaceView>,
    label: String,
}

impl SessionAction {
    pub fn all(session: &SessionView, known: &Actions) -> Vec<Self> {
        let actions = session.actions.iter().copied().filter(|action| is_in_request_form(*action));
        let names_targets = session.actions.len() * session.scope.len() <= MAX_BUTTONS;
        let mut all = Vec::new();
        for definition in actions.filter_map(|action| known.definition(action)) {
            let action = definition.action;
            let (targets, others): (Vec<_>, Vec<_>) =
                session.scope.iter().partition(|place| names_targets && definition.targets.contains(&place.level));
            all.extend(targets.into_iter().map(|place| Self {
                action,
                label: definition.headline(&reveal_hidden(&place.name).0),
                target: Some(place.clone()),
            }));
            all.extend((!others.is_empty()).then(|| Self {
                action,
                target: None,
                label: format!("{}…", definition.name),
            }));
        }
        all
    }

    /// Returns the value of the request form's `session-action` parameter.
    pub fn key(&self) -> String {
        match self.target.as_ref().and_then(|place| place.id) {
            Some(id) => format!("{}:{id}", self.action),
            None => self.action.to_string(),
        }
    }
}

/// Links to a filled request form for each action.
#[component]
pub fn SessionActionButtons(session: SessionView) -> impl IntoView {
    let buttons = SessionAction::all(&session, &actions::known()).into_iter().map(|one| {
        let href = format!("/requests/new?session-action={}", one.key());
        view! { <LinkButton href variant=Variant::Primary icon=action_glyph(one.action)>{one.label}</LinkButton> }
    });
    view! { <div class="actions session-actions">{buttons.collect_view()}</div> }
}
