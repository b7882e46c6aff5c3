//! Lists the policies and freezes that a break-glass session bypassed.

use governance::event::frozen_environment;
use governance::support::letters::capital;
use governance::wire::break_glass::{BypassStep, BypassedView};
use leptos::prelude::*;

use crate::components::plain_text::one_line;
use crate::components::requests::hidden_chars::reveal_hidden;

/// Lists the policy versions and freezes bypassed for one request when it was opened, plus any more that were bypassed
/// when it was claimed.
#[component]
pub fn BypassedList(bypassed: Vec<BypassedView>) -> impl IntoView {
    let items = bypassed.into_iter().flat_map(|bypassed| {
        let suffix = match bypassed.step {
            BypassStep::Opening => "",
            BypassStep::Claim => t!(break_glass.skipped_at_claim),
        };
        let policies = bypassed
            .policies
            .into_iter()
            .map(|policy| t!(break_glass.skipped_policy, policy = policy.name, version = policy.version));
        let freezes = bypassed.freezes.into_iter().map(|freeze| {
            let Some((environment, because)) = frozen_environment(&freeze) else { return capital(&freeze) };
            let because = because.map(|because| format!(": {}", one_line(because))).unwrap_or_default();
            t!(break_glass.skipped_freeze, environment, reason = because)
        });
        policies
            .chain(freezes)
            .map(move |description| view! { <li>{format!("{}{suffix}", reveal_hidden(&description).0)}</li> })
            .collect::<Vec<_>>()
    });
    view! { <ul class="list-disc ps-5">{items.collect_view()}</ul> }
}
