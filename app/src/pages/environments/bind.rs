//! `/environments/bind?action=…&target=…`: binds one policy to the selected targets, or with `gaps=true` to all gaps in
//! production.

use super::count_offer::count_offer;
use governance::Scope;
use governance::authoring::changes::BindingOption;
use leptos::prelude::*;
use leptos_meta::Title;
use service::coverage::{self, BindingOptions};
use uuid::Uuid;
use words::view;

use crate::components::policies::BindingFields;
use crate::form::{self, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, Chip, Choice, Crumb, Disclosure, EmptyState, ErrorSummary, Form, FormFooter, Glyph, LinkButton,
    PageHeader, RadioGroup, Variant,
};
use crate::pages::link::link;
use crate::server_functions::bindings::bind_targets::BindTargets;
use crate::session::{caller, system};
use crate::{AppError, actions, page};

/// A longer list of targets starts collapsed.
const MAX_UNFOLDED_TARGETS: usize = 24;

#[component]
pub fn BindTargetsPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<(BindingOptions, bool), AppError> {
    let ids: Vec<Uuid> = page::query_all("target").iter().filter_map(|id| id.parse().ok()).collect();
    let (action, chosen) = (page::query("action"), page::query("gaps").is_none().then_some(ids.as_slice()));
    Ok((coverage::binding_options(&system()?, &caller().await?, action.as_deref(), chosen).await?, chosen.is_none()))
}

fn render((options, is_for_gaps): (BindingOptions, bool)) -> impl IntoView {
    let offer = count_offer(&options);
    let offered = options.protected_as_production.len() + options.hosts_of_production.len();
    let BindingOptions { action, targets, policies, open_on_hosts, .. } = options;
    let selected = targets.iter().filter_map(|(_, item)| item.target.resource).filter(|_| !is_for_gaps);
    let selected = Vec::from_iter(selected.map(|resource| resource.id.to_string()));
    let mut query = vec![("action", Some(action.key()))];
    query.extend(selected.iter().map(|id| ("target", Some(id.as_str()))));
    let (count, back) = (targets.len(), link("/environments", &query));
    let is_offer_enough = offer.is_some() && offered == count && open_on_hosts.is_empty() && policies.is_empty();
    let title = if offer.is_some() { t!(coverage.protect_title, count) } else { t!(coverage.bind_title, count) };
    let description = if is_offer_enough { "" } else { t!(coverage.bind_description) };
    let chips = targets.iter().map(|(_, item)| {
        let weakest = item.weaker_action.map(|action| format!(" ({})", actions::name(action))).unwrap_or_default();
        let text = format!("{}: {}{weakest}", item.target.name, item.protection.label);
        view! { <Chip><span class="whitespace-normal">{text}</span></Chip> }
    });
    let chips = chips.collect_view();
    let list = view! {
        <Disclosure summary=t!(coverage.targets, count) open={count <= MAX_UNFOLDED_TARGETS}><div class="chips">{chips}</div></Disclosure>
    };
    let content = if targets.is_empty() {
        view! {
            <EmptyState icon=Glyph::Layers title=t!(coverage.nothing_selected)><LinkButton href=back>{t!(coverage.back)}</LinkButton></EmptyState>
        }
        .into_any()
    } else if policies.is_empty() {
        view! {
            {list}
            <EmptyState icon=Glyph::ShieldCheck title=t!(coverage.no_policy_title) text=t!(coverage.no_policy_text)>
                <LinkButton href="/approval-policies/new" variant=Variant::Primary>{t!(resources.create_policy)}</LinkButton>
            </EmptyState>
        }
        .into_any()
    } else {
        let form = form::state_for::<BindTargets>();
        let labels = [("policy", t!(bindings.policy_label)), ("reason", t!(bindings.reason_label))];
        let stored =
            serde_json::to_string(&Vec::from_iter(targets.iter().map(|(target, _)| target))).unwrap_or_default();
        let choices = policies.iter().map(|option| policy_choice(option, count)).collect();
        view! {
            <Form action={form::action::<BindTargets>()}>
                <ErrorSummary errors=form.problems(&labels) title=t!(bindings.bind_failed) />
                <input type="hidden" name="targets" value=stored />
                <input type="hidden" name="protected" value=action.to_string() />
                <IdempotencyKeyInput />
                {list}
                <RadioGroup name="policy" legend=t!(bindings.policy_label) choices selected=form.value("policy", "") error=form.error("policy") required=true />
                <BindingFields form=form.clone() />
                <FormFooter>
                    <Button variant=Variant::Primary icon=Glyph::Link>{t!(coverage.bind)}</Button>
                    <LinkButton href=back variant=Variant::Ghost>{t!(coverage.cancel)}</LinkButton>
                </FormFooter>
            </Form>
        }
        .into_any()
    };
    view! {
        <Title text=title.clone() />
        <div class="page page-narrow">
            <PageHeader
                title
                description
                breadcrumb=vec![Crumb::new(t!(coverage.title), "/environments")]
            />
            {offer}
            {(!is_offer_enough).then(|| view! { <Card>{content}</Card> })}
        </div>
    }
}

fn policy_choice(option: &BindingOption, total: usize) -> Choice {
    let count = option.bindings;
    let reach = match option.scope {
        Scope::Organization => t!(coverage.binds_organization).to_owned(),
        Scope::Project => t!(coverage.binds_projects, count),
        Scope::Cluster => t!(coverage.binds_clusters, count),
        Scope::Environment => t!(coverage.binds_environments, count),
    };
    let warning = if option.is_unsatisfiable { t!(coverage.then_unsatisfiable) } else { "" };
    let label = t!(coverage.option, policy = option.name, protected = option.protected, total);
    Choice::new(option.id.to_string(), label).hint(format!("{} {reach} {warning}", option.description).trim_end())
}
