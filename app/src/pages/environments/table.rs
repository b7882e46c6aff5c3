//! `/environments?action=release.deploy`: whether each environment and cluster needs someone else's approval.

use governance::resources::GateMode;
use governance::wire::coverage::CoverageItem;
use governance::wire::requests::RequestView;
use governance::{Action, Permission, Scope};
use leptos::prelude::*;
use leptos_meta::Title;
use service::coverage::{self, CoverageTable};
use service::directory;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;
use words::view;

use super::columns::{Columns, environment_name};
use crate::components::policies::ChangeRequestNotice;
use crate::components::policies::scope::resource_path;
use crate::components::resources::{cluster_label, frozen_label, protection_badge};
use crate::kit::{
    Card, Choice, EmptyState, FilterForm, Filters, Glyph, LinkButton, Notice, PageHeader, Select, Size, Tone, Variant,
};
use crate::moment::Moment;
use crate::pages::pending_change::load_pending_change;
use crate::session::{system, viewer};
use crate::{AppError, actions, page};

/// The cells' checkboxes belong to the search form, so that a search or another page keeps the selection.
const FORM_ID: &str = "targets";

struct PageData {
    table: CoverageTable,
    /// The clusters' full names, by ID.
    cluster_labels: BTreeMap<Uuid, String>,
    search: String,
    /// Counts from 1.
    page: usize,
    /// The IDs of the selected targets. `None` if the viewer can't bind policies.
    selected: Option<BTreeSet<Uuid>>,
    /// The approval request for the change that the viewer just submitted.
    waiting: Option<RequestView>,
    moment: Moment,
}

#[component]
pub fn EnvironmentsPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<PageData, AppError> {
    let (system, viewer) = (system()?, viewer().await?);
    let (action, search) = (page::query("action"), page::query("q").unwrap_or_default());
    let page = page::query("page").and_then(|number| number.parse().ok()).unwrap_or(1_usize).max(1);
    let selected = page::query_all("target").iter().filter_map(|id| id.parse().ok()).collect();
    let clusters = directory::clusters::list(&system, &viewer.caller).await?;
    Ok(PageData {
        cluster_labels: clusters.iter().map(|cluster| (cluster.id, cluster_label(cluster))).collect(),
        table: coverage::table(&system, &viewer.caller, action.as_deref(), &search, page - 1).await?,
        waiting: load_pending_change(&system, &viewer.caller).await?,
        selected: viewer.can(Permission::PoliciesManage).then_some(selected),
        moment: viewer.moment,
        search,
        page,
    })
}

fn render(PageData { table, cluster_labels, search, page, selected, waiting, moment }: PageData) -> impl IntoView {
    let CoverageTable {
        action,
        environments,
        cluster_action,
        clusters,
        projects,
        has_next_page,
        production_gaps,
        target_ids,
        ..
    } = table;
    let known = actions::known();
    let choices =
        known.all().filter(|own| own.targets.iter().any(|kind| matches!(kind, Scope::Environment | Scope::Cluster)));
    let choices = choices
        .map(|own| Choice::new(own.action.key(), own.name.to_string()).group(actions::group_heading(own)))
        .collect();
    let (selected, is_searching) = (selected.as_ref(), !search.is_empty());
    let page_button = |number: usize, label: &'static str| {
        view! { <button class="btn btn-secondary btn-sm" form=FORM_ID formaction="/environments" name="page" value=number.to_string()>{label}</button> }
    };
    let pages = (page > 1 || has_next_page).then(|| {
        let previous = (page > 1).then(|| page_button(page - 1, t!(coverage.previous)));
        let next = has_next_page.then(|| page_button(page + 1, t!(coverage.next)));
        view! {
            <nav class="pagination" aria-label=t!(controls.pagination_label)>
                <p>{t!(coverage.projects, count = projects)}</p>
                <div class="actions">{previous} {next}</div>
            </nav>
        }
    });
    let shown = environments.iter().chain(&clusters).filter_map(|item| Some(item.target.resource?.id)).collect();
    let bar = selected.map(|selected| selection_bar(action, selected - &shown, &target_ids));
    let gaps = gap_notice(action, if is_searching { 0 } else { production_gaps }, selected.is_some());
    let projects = match (environments.is_empty(), search.is_empty()) {
        (false, _) => project_rows(&environments, selected, moment),
        (true, false) => view! { <EmptyState icon=Glyph::Search title=t!(coverage.no_match) /> }.into_any(),
        (true, true) => view! {
            <EmptyState icon=Glyph::Layers title=t!(coverage.empty_title) text=t!(coverage.empty_text)>
                <LinkButton href="/settings/projects">{t!(coverage.empty_link)}</LinkButton>
            </EmptyState>
        }
        .into_any(),
    };
    let clusters = (!clusters.is_empty()).then(|| {
        let label = |item: &CoverageItem| cluster_labels.get(&item.target.resource?.id);
        let cells = clusters.iter().map(|item| cell(item, label(item).unwrap_or(&item.target.name), false, selected, moment)).collect_view();
        let description = t!(coverage.clusters_for, action = actions::name(cluster_action));
        view! { <Card title=t!(coverage.clusters) description flush=true><div class="coverage-clusters">{cells}</div></Card> }
    });
    view! {
        <Title text=t!(coverage.title) />
        <div class="page">
            <PageHeader title=t!(coverage.title) description=t!(coverage.description) />
            {waiting.map(|request| view! { <ChangeRequestNotice request /> })}
            <FilterForm parts="coverage">
                <Filters label=t!(coverage.filters_label) search=t!(coverage.search) searched=search id=FORM_ID>
                    <Select name="action" label=t!(coverage.action) choices selected=action.key() attr:autocomplete="off" />
                </Filters>
            </FilterForm>
            <div id="coverage" class="stack">{gaps} <Card flush=true>{projects}</Card> {pages} {clusters} {bar}</div>
        </div>
    }
}

fn gap_notice(action: Action, count: usize, can_bind: bool) -> Option<impl IntoView> {
    let href = format!("/environments/bind?action={action}&gaps=true");
    let close = can_bind.then(|| {
        view! { <LinkButton href variant=Variant::Primary size=Size::Small>{t!(coverage.close_gaps, count)}</LinkButton> }
    });
    let title = t!(coverage.gaps, count, action = actions::name(action));
    (count > 0).then(|| view! { <Notice tone=Tone::Warn title>{close}</Notice> })
}

/// Renders the bar that CSS shows while any target is selected. `elsewhere` are those that this page doesn't list. Those
/// that the action can't target stay in the form, for the next action, and aren't counted.
fn selection_bar(action: Action, elsewhere: BTreeSet<Uuid>, target_ids: &BTreeSet<Uuid>) -> AnyView {
    let count = elsewhere.intersection(target_ids).count();
    let note =
        (count > 0).then(|| view! { <p class="coverage-elsewhere">{t!(coverage.selected_elsewhere, count)}</p> });
    let field = |id: Uuid| view! { <input type="hidden" name="target" value=id.to_string() form=FORM_ID /> };
    view! {
        <div class="coverage-bar">
            {note}
            {elsewhere.into_iter().map(field).collect_view()}
            <LinkButton href=format!("/environments?action={action}") variant=Variant::Ghost>{t!(inbox.clear_selection)}</LinkButton>
            <button class="btn btn-primary" form=FORM_ID formaction="/environments/bind">{t!(coverage.bind_selected)}</button>
        </div>
    }
    .into_any()
}

fn project_rows(items: &[CoverageItem], selected: Option<&BTreeSet<Uuid>>, moment: Moment) -> AnyView {
    let Columns { titles, of_items } = Columns::new(items);
    let placed: Vec<(&CoverageItem, usize)> = items.iter().zip(of_items).collect();
    let row = |project: &[(&CoverageItem, usize)]| {
        let column = |(index, title): (usize, &String)| {
            let cells = project.iter().filter(|(_, column)| *column == index).map(|(item, _)| {
                let name = item.target.name.split_once(" / ").map_or(environment_name(item), |(_, name)| name);
                cell(item, name, name.eq_ignore_ascii_case(title), selected, moment)
            });
            view! { <td role="cell">{cells.collect_view()}</td> }
        };
        let name = project[0].0.target.project.clone();
        view! { <tr role="row"><th role="rowheader" scope="row">{name}</th>{titles.iter().enumerate().map(column).collect_view()}</tr> }
    };
    let rows = placed.chunk_by(|(one, _), (next, _)| one.target.project == next.target.project).map(row).collect_view();
    let head =
        titles.iter().map(|title| view! { <th role="columnheader" scope="col">{title.clone()}</th> }).collect_view();
    view! {
        <table class="coverage" role="table">
            <caption class="sr-only">{t!(coverage.caption)}</caption>
            <thead role="rowgroup"><tr role="row"><th role="columnheader" scope="col">{t!(coverage.project)}</th>{head}</tr></thead>
            <tbody role="rowgroup">{rows}</tbody>
        </table>
    }
    .into_any()
}

/// On a wide screen, a name that `is_in_heading` isn't repeated.
fn cell(
    item: &CoverageItem,
    name: &str,
    is_in_heading: bool,
    selected: Option<&BTreeSet<Uuid>>,
    moment: Moment,
) -> AnyView {
    let Some(resource) = item.target.resource else { return ().into_any() };
    let label = t!(coverage.select, target = item.target.name);
    let checkbox = selected.map(|selected| {
        let checked = selected.contains(&resource.id);
        view! { <label class="choice"><input type="checkbox" name="target" form=FORM_ID checked=checked value=resource.id.to_string() aria-label=label /></label> }
    });
    let frozen = item.protection.frozen.as_ref().map(|frozen| frozen_label(frozen, moment));
    let gate = match item.gate {
        Some(GateMode::Off) => Some(t!(coverage.gate_off)),
        Some(GateMode::Observe) => Some(t!(coverage.gate_in_test_mode)),
        Some(GateMode::Enforce) | None => None,
    };
    let deployed = item.last_deployed.as_ref().map(|last| {
        let text = last.artifact.clone().unwrap_or_else(|| t!(coverage.deployed_request, number = last.request.number));
        view! { <span class="coverage-artifact"><span class="sr-only">{t!(coverage.last_deployed)} " "</span>{text}</span> }
    });
    view! {
        <div class="coverage-cell">
            {checkbox}
            <a href=resource_path(resource.kind, resource.id)>
                <span class=if is_in_heading { "coverage-name coverage-name-narrow" } else { "coverage-name" }>{name.to_owned()}</span>
                {protection_badge(&item.protection, item.production)}
                {frozen}
                {gate.map(|text| view! { <span class="text-sm text-muted">{text}</span> })}
                {deployed}
            </a>
        </div>
    }
    .into_any()
}
