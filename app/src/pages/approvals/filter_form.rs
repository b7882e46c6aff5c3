//! The inbox's filter form and its active filter chips.

use governance::StateName;
use governance::organization::action::ActionType;
use governance::reporting::evidence::ApprovalBasis;
use governance::reporting::insights::Age;
use governance::support::letters::capital;
use governance::wire::Ref;
use governance::wire::directory::{ClusterView, MemberView, ProjectView};
use leptos::prelude::*;
use service::requests::Order;
use words::view;

use super::filters::{InboxQuery, InboxTab, field};
use crate::components::insights::format_age_range;
use crate::components::requests::badges::state_appearance;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::resources::cluster_label;
use crate::kit::{ActiveFilter, Checkbox, Choice, Filters, Select};
use crate::pages::filters::{
    choice_label, count_folded_filters, environment_name_choices, has_chip, service_account_choice,
};

/// The options of the inbox's filter selects.
pub struct InboxFilterChoices {
    pub projects: Vec<ProjectView>,
    pub clusters: Vec<ClusterView>,
    pub policies: Vec<Choice>,
    pub members: Vec<MemberView>,
    pub service_accounts: Vec<Ref>,
}

struct FilterSelect {
    name: &'static str,
    label: &'static str,
    /// The label of the empty option, such as "Any project".
    blank: &'static str,
    choices: Vec<Choice>,
}

impl InboxFilterChoices {
    /// Returns the selects of the current tab. An unknown filter value, such as an ID, an email address or a deleted
    /// item, is added as an extra option.
    fn into_selects(self, query: &InboxQuery) -> Vec<FilterSelect> {
        let plain = |name: String| Choice::new(name.clone(), name);
        let environments = environment_name_choices(&self.projects, &self.clusters);
        let member = |member: MemberView| {
            let name = reveal_hidden(&member.name).0;
            let label = if member.active { name } else { t!(inbox.deactivated_member, name) };
            Choice::new(member.id.to_string(), label)
        };
        let me = Choice::new("me", t!(inbox.me));
        let kinds = ActionType::ALL.map(|kind| Choice::new(kind.into_str(), capital(kind.into_str()))).to_vec();
        let projects = self.projects.into_iter().map(|project| plain(project.slug)).collect();
        let clusters = self.clusters.iter().map(|cluster| Choice::new(&cluster.slug, cluster_label(cluster))).collect();
        let accounts = self.service_accounts.iter().map(service_account_choice);
        let members = [me].into_iter().chain(self.members.into_iter().map(member)).chain(accounts).collect();
        let states: Vec<Choice> = query.view.states().into_iter().map(state_choice).collect();
        let age = |age: Age| Choice::new(age.word, format_age_range(age));
        let ages: Vec<Choice> = if query.view.is_pending() { Age::ALL.map(age).into() } else { Vec::new() };
        let if_decided = |choices| if query.view == InboxTab::Decided { choices } else { Vec::new() };
        let bases =
            if_decided(ApprovalBasis::ALL.iter().map(|basis| Choice::new(basis.into_str(), basis.label())).collect());
        let dates = if_decided(vec![Choice::new("ran", t!(inbox.date_ran))]);
        let fields = [
            (field::KIND, t!(inbox.type_label), t!(inbox.any_type), kinds),
            (field::PROJECT, t!(inbox.project_label), t!(inbox.any_project), projects),
            (field::ENVIRONMENT, t!(inbox.environment_label), t!(inbox.any_environment), environments),
            (field::CLUSTER, t!(inbox.cluster_label), t!(inbox.any_cluster), clusters),
            (field::POLICY, t!(inbox.policy_label), t!(inbox.any_policy), self.policies),
            (
                field::REQUESTER,
                t!(inbox.requester_label),
                t!(inbox.any_requester),
                if query.view.has_requester_filter() { members } else { Vec::new() },
            ),
            (field::STATUS, t!(inbox.status_label), t!(inbox.any_status), states),
            (field::AGE, t!(inbox.age_label), t!(inbox.any_age), ages),
            (field::BASIS, t!(inbox.basis_label), t!(inbox.any_basis), bases),
            (field::DATE, t!(inbox.date_label), t!(inbox.date_opened), dates),
        ];
        let field = |(name, label, blank, mut choices): (_, _, _, Vec<Choice>)| {
            let current = query.value(name);
            if !current.is_empty() && !choices.iter().any(|choice| choice.value == current) {
                choices.push(plain(current));
            }
            FilterSelect { name, label, blank, choices }
        };
        fields.into_iter().filter(|(.., choices)| !choices.is_empty()).map(field).collect()
    }
}

fn state_choice(state: StateName) -> Choice {
    Choice::new(state.into_str(), state_appearance(state).2)
}

/// Returns three labels for a sort order: its name, the link to the first page and the link to the next page.
pub fn order_labels(order: Order) -> (&'static str, &'static str, &'static str) {
    match order {
        Order::Newest => (t!(inbox.newest_first), t!(inbox.page_newest), t!(inbox.page_older)),
        Order::Oldest => (t!(inbox.oldest_first), t!(inbox.page_oldest), t!(inbox.page_newer)),
        Order::Risk => (t!(inbox.highest_risk_first), t!(inbox.page_highest_risk), t!(inbox.page_lower_risk)),
    }
}

/// Returns the form and the active filters.
pub fn filter_form(
    query: &InboxQuery,
    choices: InboxFilterChoices,
    period: Option<AnyView>,
) -> (AnyView, Vec<ActiveFilter>) {
    let fields = choices.into_selects(query);
    let filters = active_filters(query, &fields);
    let active = count_folded_filters(&query.active_params());
    let selects = fields.into_iter().map(|FilterSelect { name, label, blank, choices }| {
        view! { <Select name label blank choices selected=query.value(name) /> }
    });
    let selects: Vec<_> = selects.collect();
    let stale = query
        .view
        .has_stale_filter()
        .then(|| view! { <Checkbox name=field::STALE label=t!(inbox.stale_only) checked=query.stale /> });
    // The default order is omitted from the URL, so it's the blank option.
    let default_label = order_labels(Order::default()).0;
    let orders = Order::ALL.into_iter().filter(|order| *order != Order::default());
    let orders = orders.map(|order| Choice::new(order.into_str(), order_labels(order).0)).collect();
    let (tab, order) = (query.view.key(), query.order.into_str());
    let form = view! {
        <Filters label=t!(inbox.filters_label) search=t!(inbox.search_label) searched=query.value(field::TEXT) active period class="inbox-filters">
            {tab.map(|key| view! { <input type="hidden" name="view" value=key /> })}
            {selects}
            {stale}
            <label class="filters-named inbox-order">
                {rich!(inbox.order, select = <Select name="order" blank=default_label choices=orders selected=order />)}
            </label>
        </Filters>
    };
    (form.into_any(), filters)
}

fn active_filters(query: &InboxQuery, fields: &[FilterSelect]) -> Vec<ActiveFilter> {
    let filter = |(name, value): (&'static str, String)| {
        let value = value.as_str();
        let field = fields.iter().find(|field| field.name == name);
        let label = match (name, field) {
            (field::STALE, _) => t!(inbox.stale_only).to_owned(),
            (field::TEXT, _) => t!(inbox.active_search, text = reveal_hidden(value).0),
            (_, Some(field)) => format!("{}: {}", field.label, choice_label(&field.choices, value)),
            (name, None) => format!("{name}: {value}"),
        };
        ActiveFilter::new(label, query.url_without(name))
    };
    query.active_params().into_iter().filter(|(name, _)| has_chip(name)).map(filter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_tabs_of_pending_requests_have_an_age_filter() {
        let offers_age = |view: InboxTab| {
            let choices = InboxFilterChoices {
                projects: Vec::new(),
                clusters: Vec::new(),
                policies: Vec::new(),
                members: Vec::new(),
                service_accounts: Vec::new(),
            };
            choices.into_selects(&InboxQuery { view, ..InboxQuery::default() }).iter().any(|one| one.name == field::AGE)
        };
        assert!([InboxTab::Waiting, InboxTab::Pending].into_iter().all(offers_age));
        assert!(![InboxTab::Mine, InboxTab::Decided].into_iter().any(offers_age));
    }
}
