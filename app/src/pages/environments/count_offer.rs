//! The offer to close gaps by letting environments and clusters count as production.

use leptos::prelude::*;
use service::coverage::BindingOptions;
use words::view;

use crate::kit::{Button, Card, CheckboxGroup, Choice, ErrorSummary, Form, Variant};
use crate::server_functions::environments::CountAsProduction;
use crate::{actions, form};

/// Offers the environments for which that is enough, and the production clusters that count as nothing yet.
pub(super) fn count_offer(options: &BindingOptions) -> Option<AnyView> {
    let mut environments = Vec::new();
    let mut clusters = Vec::new();
    for (target, item) in &options.targets {
        let name = item.target.name.clone();
        match (target.environment, target.cluster) {
            (Some(id), _) if options.protected_as_production.contains(&id) => {
                environments.push(Choice::new(id.to_string(), name));
            }
            (None, Some(id)) if options.hosts_of_production.contains(&id) => {
                clusters.push(Choice::new(id.to_string(), name));
            }
            _ => {}
        }
    }
    if environments.is_empty() && clusters.is_empty() {
        return None;
    }
    let form = form::state_for::<CountAsProduction>();
    let group = |field: &str, name: &'static str, legend: &'static str, choices: Vec<Choice>| {
        let selected = form.values(field, &Vec::from_iter(choices.iter().map(|choice| choice.value.clone())));
        (!choices.is_empty()).then(|| view! { <CheckboxGroup name legend choices selected /> })
    };
    let environments = group("environments", "environments[]", t!(coverage.count_legend), environments);
    let clusters = group("clusters", "clusters[]", t!(coverage.count_clusters_legend), clusters);
    let errors = form.problems(&[("environments", t!(coverage.count_title))]);
    let open = Vec::from_iter(options.open_on_hosts.iter().copied().map(actions::name));
    let remaining = (!open.is_empty()).then(|| t!(coverage.count_not_enough, actions = open.join(", ")));
    let remaining = remaining.map(|text| view! { <p>{text}</p> });
    let action = options.action.to_string();
    let card = view! {
        <Card title=t!(coverage.count_title) description=t!(coverage.count_text)>
            <Form action={form::action::<CountAsProduction>()}>
                <ErrorSummary errors />
                <input type="hidden" name="protected" value=action />
                {environments}
                {clusters}
                {remaining}
                <div class="actions"><Button variant=Variant::Primary>{t!(coverage.count_button)}</Button></div>
            </Form>
        </Card>
    };
    Some(card.into_any())
}
