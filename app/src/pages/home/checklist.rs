//! The onboarding checklist, which guides a new organization to its first approval.

use leptos::prelude::*;
use words::view;

use crate::islands::editor::PrefetchEditor;
use crate::kit::{Card, Glyph, Icon, LinkButton, Size, Variant};
use crate::onboarding::{SetupStep, StepLink, next_step};

/// Lists the steps with their status, and highlights the next one that the user can do.
#[component]
pub fn Checklist(title: &'static str, steps: Vec<SetupStep>) -> impl IntoView {
    let next = next_step(&steps).and_then(|step| step.links.first()).cloned();
    let opens_editor = next.as_ref().is_some_and(|link| link.href == "/approval-policies/new");
    let done = steps.iter().filter(|step| step.is_done).count();
    let description = t!(home.checklist_progress, done, total = steps.len());
    let button = |link: StepLink| {
        let variant = if next.as_ref() == Some(&link) { Variant::Primary } else { Variant::Secondary };
        view! { <LinkButton href=link.href size=Size::Small variant>{link.label}</LinkButton> }
    };
    let items = steps.into_iter().map(|SetupStep { is_done, title, description, links, .. }| {
        let (glyph, state) =
            if is_done { (Glyph::CircleCheck, t!(home.step_done)) } else { (Glyph::Circle, t!(home.step_to_do)) };
        let links =
            (!is_done).then(|| view! { <div class="actions">{links.into_iter().map(button).collect_view()}</div> });
        view! {
            <li class=if is_done { "step step-done" } else { "step" }>
                <Icon glyph label=state />
                <div>
                    <p class="step-title">{title}</p>
                    <p class="step-says">{description}</p>
                </div>
                {links}
            </li>
        }
    });
    let items = items.collect_view();
    view! {
        <Card title description flush=true>
            <ol>{items}</ol>
        </Card>
        {opens_editor.then(|| view! { <PrefetchEditor /> })}
    }
}
