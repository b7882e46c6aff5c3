//! The card with the policies that are bound to a resource itself.

use governance::Mode;
use leptos::prelude::*;
use service::coverage::PlaceBinding;
use words::view;

use crate::components::policies::{BindingActions, ModeBadge};
use crate::kit::{Badge, Card, Glyph, Tone};

#[component]
pub fn BindingsCard(
    bindings: Vec<PlaceBinding>,
    /// The page to return to after a change. `None` makes the bindings read-only.
    #[prop(optional_no_strip)]
    next: Option<String>,
) -> impl IntoView {
    let item = |PlaceBinding { binding, description, can_apply, .. }: PlaceBinding| {
        // An enforced binding gets no label, because that would look like protection whatever its conditions.
        let label = match (can_apply, binding.mode) {
            (false, _) => {
                view! { <Badge plain=true tone=Tone::Warn icon=Glyph::Ban>{t!(resources.cannot_apply)}</Badge> }
                    .into_any()
            }
            (true, Mode::Observe) => view! { <ModeBadge mode=Mode::Observe /> }.into_any(),
            (true, Mode::Enforce) => ().into_any(),
        };
        let (href, name) = (format!("/approval-policies/{}", binding.policy.id), binding.policy.name.clone());
        view! {
            <div class="policy">
                <div class="policy-head"><a class="policy-name link" href=href>{name}</a> {label}</div>
                <p class="policy-why">{description}</p>
                {next.clone().map(|next| view! { <div><BindingActions binding next /></div> })}
            </div>
        }
    };
    let items = (!bindings.is_empty()).then(|| bindings.into_iter().map(item).collect_view());
    items.map(|items| view! { <Card title=t!(resources.bindings_title) flush=true>{items}</Card> })
}
