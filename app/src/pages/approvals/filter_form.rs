//! The form that narrows the inbox, and what narrows it.

use std::collections::BTreeMap;

use governance::StateName;
use governance::action::ActionType;
use governance::insights::Age;
use governance::letters::capital;
use governance::names;
use governance::wire::Ref;
use governance::wire::directory::{MemberView, ProjectView};
use leptos::prelude::*;
use service::requests::Order;

use super::filters::{Wanted, field};
use crate::components::insights::age_range;
use crate::components::requests::marks::state_mark;
use crate::components::requests::visible::visible;
use crate::kit::{ActiveFilter, Button, Checkbox, Choice, FilterFold, Glyph, SearchInput, Select};
use crate::pages::filters::{label_of, of_service_account};

/// What the filters offer.
pub struct Choices {
    pub projects: Vec<ProjectView>,
    /// Slugs.
    pub clusters: Vec<String>,
    pub policies: Vec<Choice>,
    pub members: Vec<MemberView>,
    pub service_accounts: Vec<Ref>,
}

/// One select of the form.
struct Field {
    name: &'static str,
    label: &'static str,
    blank: &'static str,
    choices: Vec<Choice>,
}

impl Choices {
    /// The selects that the tab has, with the value that is given among their choices, also where it is none of
    /// them: an id, an address, something that is gone.
    fn fields(self, wanted: &Wanted) -> Vec<Field> {
        let plain = |name: String| Choice::new(name.clone(), name);
        let environments = self.projects.iter().flat_map(|project| &project.environments);
        // Once each, however it is spelled in different projects.
        let environments: BTreeMap<String, String> =
            environments.map(|one| (names::key(&one.name), one.name.to_lowercase())).collect();
        let member = |member: MemberView| {
            let left = if member.active { "" } else { " (deactivated)" };
            Choice::new(member.id.to_string(), format!("{}{left}", visible(&member.name).0))
        };
        let me = Choice::new("me", "Me");
        let kinds = ActionType::ALL.map(|kind| Choice::new(kind.word(), capital(kind.word()))).to_vec();
        let projects = self.projects.into_iter().map(|project| plain(project.slug)).collect();
        let clusters = self.clusters.into_iter().map(plain).collect();
        let accounts = self.service_accounts.iter().map(of_service_account);
        let members = [me].into_iter().chain(self.members.into_iter().map(member)).chain(accounts).collect();
        let states: Vec<Choice> = wanted.view.states().into_iter().map(state).collect();
        // Insights link to an age. Without one, "Stale only" is enough.
        let age = |age: Age| Choice::new(age.word, age_range(age));
        let ages: Vec<Choice> = if wanted.age.is_some() { Age::ALL.map(age).into() } else { Vec::new() };
        let fields = [
            (field::KIND, "Type", "Any type", kinds),
            (field::PROJECT, "Project", "Any project", projects),
            (field::ENVIRONMENT, "Environment", "Any environment", environments.into_values().map(plain).collect()),
            (field::CLUSTER, "Cluster", "Any cluster", clusters),
            (field::POLICY, "Policy", "Any policy", self.policies),
            (
                field::REQUESTER,
                "Requester",
                "Any requester",
                if wanted.view.of_anybody() { members } else { Vec::new() },
            ),
            (field::STATUS, "Status", "Any status", states),
            (field::AGE, "Age", "Any age", ages),
        ];
        let field = |(name, label, blank, mut choices): (_, _, _, Vec<Choice>)| {
            let given = wanted.value(name);
            if !given.is_empty() && !choices.iter().any(|choice| choice.value == given) {
                choices.push(plain(given));
            }
            Field { name, label, blank, choices }
        };
        fields.into_iter().filter(|(.., choices)| !choices.is_empty()).map(field).collect()
    }
}

fn state(state: StateName) -> Choice {
    Choice::new(state.word(), state_mark(state).2)
}

/// The words of an order, and of the ways to the start and further into a list that has it.
pub fn order_words(order: Order) -> (&'static str, &'static str, &'static str) {
    match order {
        Order::Newest => ("Newest first", "Newest", "Older"),
        Order::Oldest => ("Oldest first", "Oldest", "Newer"),
        Order::Risk => ("Highest risk first", "Highest risk", "Lower risk"),
    }
}

/// Search, order and filters (folded where the screen is narrow); and what narrows the list now.
pub fn filter_form(wanted: &Wanted, choices: Choices) -> (AnyView, Vec<ActiveFilter>) {
    let fields = choices.fields(wanted);
    let filters = active(wanted, &fields);
    let active = wanted.given().iter().filter(|(name, _)| *name != field::TEXT).count() as u64;
    let selects = fields.into_iter().map(|Field { name, label, blank, choices }| {
        view! { <Select name label blank choices selected=wanted.value(name) /> }
    });
    let selects: Vec<_> = selects.collect();
    let stale = wanted
        .view
        .may_be_stale()
        .then(|| view! { <Checkbox name=field::STALE label="Stale only" checked=wanted.stale /> });
    // An address doesn't name the usual order.
    let usual = order_words(Order::default()).0;
    let orders = Order::ALL.into_iter().filter(|order| *order != Order::default());
    let orders = orders.map(|order| Choice::new(order.word(), order_words(order).0)).collect();
    let form = view! {
        <form method="get" class="filters inbox-filters" role="search" aria-label="Filter requests" autocomplete="off">
            {wanted.view.key().map(|key| view! { <input type="hidden" name="view" value=key /> })}
            <SearchInput label="Search requests" value=wanted.value(field::TEXT) />
            <label class="filters-named inbox-order">
                "Order " <Select name="order" blank=usual choices=orders selected=wanted.order.word() />
            </label>
            <Button icon=Glyph::Funnel class="filters-send">"Filter"</Button>
            <FilterFold active>
                {selects}
                {stale}
            </FilterFold>
        </form>
    };
    (form.into_any(), filters)
}

/// What narrows the list.
fn active(wanted: &Wanted, fields: &[Field]) -> Vec<ActiveFilter> {
    let filter = |(name, value): (&'static str, &str)| {
        let field = fields.iter().find(|field| field.name == name);
        let label = match (name, field) {
            (field::STALE, _) => "Stale only".to_owned(),
            (field::TEXT, _) => format!("Search: {}", visible(value).0),
            (_, Some(field)) => format!("{}: {}", field.label, label_of(&field.choices, value)),
            (name, None) => format!("{name}: {value}"),
        };
        ActiveFilter::new(label, wanted.without(name))
    };
    wanted.given().into_iter().map(filter).collect()
}
