//! Shows a policy's bindings as chips.

use governance::ids::OrganizationId;
use governance::policy::Mode;
use governance::support::names::sort_key;
use governance::wire::policies::BindingView;
use leptos::prelude::*;
use words::view;

use super::scope::{bound_resource_path, capital, scope_icon};
use crate::kit::{Badge, Chip, Glyph, Tone};

/// Bindings beyond this number are shown only as a count.
const MAX_VISIBLE_CHIPS: usize = 6;

/// A chip that links to the bound resource, and says if the binding is in observe mode ("Test mode" on the page).
#[component]
pub fn BindingChip(
    binding: BindingView,
    label: String,
    /// The organization that the chip links to if the binding is at the organization level.
    organization: OrganizationId,
) -> impl IntoView {
    let observed = (binding.mode == Mode::Observe).then_some(t!(bindings.chip_test_mode));
    let href = bound_resource_path(&binding, organization);
    view! { <Chip icon=scope_icon(binding.level) href=href>{label} {observed}</Chip> }
}

/// Says where a binding applies, for the start of a line. Names keep their case.
pub(super) fn binding_label(binding: &BindingView, environments: &[String]) -> String {
    let place = binding.describe_place(environments);
    if binding.resource.is_none() && environments.is_empty() { capital(&place) } else { place }
}

/// Shows a policy's bindings sorted by level and name, or a warning if it has none.
#[component]
pub fn BindingChips(bindings: Vec<BindingView>, organization: OrganizationId) -> impl IntoView {
    if bindings.is_empty() {
        return view! { <Badge plain=true tone=Tone::Warn icon=Glyph::TriangleAlert>{t!(bindings.not_in_use)}</Badge> }
            .into_any();
    }
    let mut bindings = bindings;
    bindings.sort_by_cached_key(|binding| (binding.level, sort_key(&binding.name)));
    let more = bindings.len().saturating_sub(MAX_VISIBLE_CHIPS);
    let chips: Vec<_> = bindings
        .into_iter()
        .take(MAX_VISIBLE_CHIPS)
        .map(|binding| (binding_label(&binding, &[]), binding))
        .map(|(label, binding)| view! { <BindingChip binding label organization /> })
        .collect();
    view! {
        <div class="chips">
            {chips}
            {(more > 0).then(|| view! { <span class="text-muted">{t!(bindings.more, count = more)}</span> })}
        </div>
    }
    .into_any()
}

#[cfg(all(test, feature = "ssr"))]
mod tests {
    use governance::Scope;
    use governance::ids::BindingId;
    use governance::wire::Ref;
    use uuid::Uuid;

    use super::*;

    #[test]
    fn chips_are_sorted_ignoring_case_and_accents() {
        let sorted = ["api / dev", "api / Étude", "api / Live"];
        let binding = |name: &str| BindingView {
            id: BindingId(Uuid::nil()),
            policy: Ref::new(Uuid::nil(), "Gate"),
            level: Scope::Environment,
            resource: Some(Ref::new(Uuid::nil(), name)),
            name: name.to_owned(),
            mode: Mode::Enforce,
        };
        let bindings: Vec<BindingView> = sorted.into_iter().rev().map(binding).collect();
        let organization = OrganizationId(Uuid::nil());
        let html = Owner::new().with(|| view! { <BindingChips bindings organization /> }.to_html());
        assert!(sorted.map(|name| html.find(name).unwrap()).is_sorted(), "{html}");
    }
}
