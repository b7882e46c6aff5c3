//! The offer to close gaps by letting environments count as production.

use governance::ids::EnvironmentId;
use governance::wire::coverage::CoverageItem;
use governance::{Action, Target};
use leptos::prelude::*;
use std::collections::BTreeSet;
use words::view;

use crate::form;
use crate::kit::{Button, Card, CheckboxGroup, Choice, ErrorSummary, Form, Variant};
use crate::server_functions::environments::CountAsProduction;

/// Offers those of the targets for which that is `enough`.
pub(super) fn count_offer(
    action: Action,
    targets: &[(Target, CoverageItem)],
    enough: &BTreeSet<EnvironmentId>,
) -> Option<AnyView> {
    if enough.is_empty() {
        return None;
    }
    let choice = |(target, item): &(Target, CoverageItem)| {
        let id = enough.get(&target.environment?)?;
        Some(Choice::new(id.to_string(), item.target.name.clone()))
    };
    let choices = Vec::from_iter(targets.iter().filter_map(choice));
    let form = form::state_for::<CountAsProduction>();
    let selected = form.values("environments", &Vec::from_iter(enough.iter().map(ToString::to_string)));
    let errors = form.problems(&[("environments", t!(coverage.count_legend))]);
    let card = view! {
        <Card title=t!(coverage.count_title) description=t!(coverage.count_text)>
            <Form action={form::action::<CountAsProduction>()}>
                <ErrorSummary errors />
                <input type="hidden" name="protected" value=action.to_string() />
                <CheckboxGroup name="environments[]" legend=t!(coverage.count_legend) choices selected />
                <div class="actions"><Button variant=Variant::Primary>{t!(coverage.count_button)}</Button></div>
            </Form>
        </Card>
    };
    Some(card.into_any())
}
