//! `/environments?action=release.deploy`: all projects, and whether each environment and cluster needs someone else's approval.

use governance::resources::{GateMode, Project};
use governance::wire::Ref;
use governance::wire::coverage::CoverageItem;
use governance::wire::requests::RequestView;
use governance::{Action, Permission, Scope};
use leptos::prelude::*;
use leptos_meta::Title;
use service::coverage::{self, CoverageTable, ProductionGaps, TableQuery};
use service::directory;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;
use words::view;

use super::columns::{Columns, environment_name};
use crate::components::policies::ChangeRequestNotice;
use crate::components::policies::scope::resource_path;
use crate::components::resources::{cluster_label, frozen_label, protection_badge, unused_protection_badge};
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
    query: TableQuery,
    teams: Vec<Ref>,
    /// The IDs of the selected targets. `None` if the viewer can't bind policies.
    selected: Option<BTreeSet<Uuid>>,
    can_add_projects: bool,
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
    let mut query = TableQuery::default();
    query.action = page::query("action");
    query.search = page::query("q").unwrap_or_default();
    query.team = page::query("team").and_then(|id| id.parse().ok());
    query.page = page::query("page").and_then(|number| number.parse().ok()).unwrap_or(1_usize).saturating_sub(1);
    let selected = page::query_all("target").iter().filter_map(|id| id.parse().ok()).collect();
    let clusters = directory::clusters::list(&system, &viewer.caller).await?;
    Ok(PageData {
        cluster_labels: clusters.iter().map(|cluster| (cluster.id, cluster_label(cluster))).collect(),
        table: coverage::filtered_table(&system, &viewer.caller, &query).await?,
        waiting: load_pending_change(&system, &viewer.caller).await?,
        selected: viewer.can(Permission::PoliciesManage).then_some(selected),
        can_add_projects: viewer.can(Permission::ResourcesManage),
        moment: viewer.moment,
        teams: directory::teams::choices(&system, &viewer.caller).await?,
        query,
    })
}

fn render(data: PageData) -> impl IntoView {
    let PageData { table, cluster_labels, query, teams, selected, can_add_projects, waiting, moment } = data;
    let CoverageTable {
        action,
        environments,
        page_projects,
        cluster_action,
        clusters,
        projects,
        has_next_page,
        production_gaps,
        gaps_by_kind,
        target_ids,
        never_requested,
        ..
    } = table;
    let page = query.page + 1;
    let TableQuery { search, team, .. } = query;
    let team_filter = (!teams.is_empty()).then(|| {
let choices = teams.into_iter().map(|team| Choice::new(team.id.to_string(), team.name)).collect();
let selected = team.map(|id| id.to_string()).unwrap_or_default();
view! { <Select name="team" label=t!(members.team_filter) blank=t!(members.any_team) choices selected attr:autocomplete="off" /> }
});
    let known = actions::known();
    let choices =
        known.all().filter(|own| own.targets.iter().any(|kind| matches!(kind, Scope::Environment | Scope::Cluster)));
    let choices = choices
        .map(|own| Choice::new(own.action.key(), action_label(own.action)).group(actions::group_heading(own)))
        .collect();
    let (selected, is_searching) = (selected.as_ref(), !search.is_empty() || team.is_some());
    let context = CellContext { selected, never_requested: &never_requested, moment };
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
    let gaps = if is_searching { None } else { gap_notice(action, production_gaps, gaps_by_kind, selected.is_some()) };
    let projects = if !page_projects.is_empty() {
        project_rows(&page_projects, &environments, context)
    } else if is_searching {
        view! { <EmptyState icon=Glyph::Search title=t!(coverage.no_match) /> }.into_any()
    } else if action == Action::ReleaseDeploy {
        view! { <EmptyState icon=Glyph::Box title=t!(projects.empty_title) text=t!(projects.empty_text) /> }.into_any()
    } else {
        view! { <EmptyState icon=Glyph::Layers title=t!(coverage.empty_title) text=t!(coverage.empty_text) /> }
            .into_any()
    };
    let add_projects = can_add_projects.then(|| {
        view! {
            <LinkButton href="/settings/projects/import">{t!(projects.import_link)}</LinkButton>
            <LinkButton href="/settings/projects/new" icon=Glyph::Plus>{t!(projects.new)}</LinkButton>
        }
    });
    let clusters = (!clusters.is_empty()).then(|| {
        let label = |item: &CoverageItem| cluster_labels.get(&item.target.resource?.id);
        let cells = clusters.iter().map(|item| cell(item, label(item).unwrap_or(&item.target.name), false, context)).collect_view();
        let description = match cluster_action == action {
            true => t!(coverage.clusters_for, action = actions::name(action)),
            false => t!(coverage.clusters_weakest, action = actions::name(cluster_action)),
        };
        view! { <Card title=t!(coverage.clusters) description flush=true><div class="coverage-clusters">{cells}</div></Card> }
    });
    view! {
        <Title text=t!(coverage.title) />
        <div class="page">
            <PageHeader title=t!(coverage.title) description=t!(coverage.description) actions=add_projects.into_any() />
            {waiting.map(|request| view! { <ChangeRequestNotice request /> })}
            <FilterForm parts="coverage">
                <Filters label=t!(coverage.filters_label) search=t!(coverage.search) searched=search id=FORM_ID>
                    <Select name="action" label=t!(coverage.action) choices selected=action.key() attr:autocomplete="off" />
                    {team_filter}
                </Filters>
            </FilterForm>
            <div id="coverage" class="stack">{gaps} <Card flush=true>{projects}</Card> {pages} {clusters} {bar}</div>
        </div>
    }
}

/// Says what can be changed in production without approval. The home page says the same.
pub(crate) fn gaps_title(gaps: &ProductionGaps) -> String {
    match (gaps.environments, gaps.clusters) {
        (count, 0) => t!(coverage.home_gaps, count),
        (0, count) => t!(coverage.home_cluster_gaps, count),
        _ => t!(coverage.home_all_gaps, total = gaps.total()),
    }
}

fn gap_notice(action: Action, count: usize, by_kind: Option<ProductionGaps>, can_bind: bool) -> Option<impl IntoView> {
    let count = by_kind.as_ref().map_or(count, ProductionGaps::total);
    let href = format!("/environments/bind?action={action}&gaps=true");
    let close = can_bind.then(|| {
        view! { <LinkButton href variant=Variant::Primary size=Size::Small>{t!(coverage.close_gaps, count)}</LinkButton> }
    });
    let title = match &by_kind {
        Some(gaps) => gaps_title(gaps),
        None => t!(coverage.gaps, count, action = actions::name(action)),
    };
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

fn action_label(action: Action) -> String {
    if action == Action::ReleaseDeploy { t!(coverage.deployments).to_owned() } else { actions::name(action) }
}

#[derive(Clone, Copy)]
struct CellContext<'a> {
    selected: Option<&'a BTreeSet<Uuid>>,
    never_requested: &'a BTreeSet<Uuid>,
    moment: Moment,
}

fn project_rows(projects: &[Project], items: &[CoverageItem], context: CellContext<'_>) -> AnyView {
    let Columns { titles, of_items } = Columns::new(items);
    let placed: Vec<(&CoverageItem, usize)> = items.iter().zip(of_items).collect();
    let row = |project: &Project| {
        let own = Vec::from_iter(placed.iter().filter(|(item, _)| item.target.project.as_ref() == Some(&project.slug)));
        let column = |(index, title): (usize, &String)| {
            let cells = own.iter().filter(|(_, column)| *column == index).map(|(item, _)| {
                let name = item.target.name.split_once(" / ").map_or(environment_name(item), |(_, name)| name);
                cell(item, name, name.eq_ignore_ascii_case(title), context)
            });
            view! { <td role="cell">{cells.collect_view()}</td> }
        };
        let link =
            view! { <a class="cell-title" href=resource_path(Scope::Project, project.id.0)>{project.slug.clone()}</a> };
        let name = (!project.name.eq_ignore_ascii_case(&project.slug)).then(|| project.name.clone());
        let notes = name.into_iter().chain(own.is_empty().then(|| t!(coverage.no_environments).to_owned()));
        let note = notes.map(|text| view! { <p class="text-sm font-normal text-muted">{text}</p> }).collect_view();
        view! { <tr role="row"><th role="rowheader" scope="row">{link} {note}</th>{titles.iter().enumerate().map(column).collect_view()}</tr> }
    };
    let rows = projects.iter().map(row).collect_view();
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
fn cell(item: &CoverageItem, name: &str, is_in_heading: bool, context: CellContext<'_>) -> AnyView {
    let CellContext { selected, never_requested, moment } = context;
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
    let is_unused = never_requested.contains(&resource.id) && (item.production || item.protection.approvals > 0);
    // An enforcing gate asks by itself.
    let badge =
        if is_unused && item.gate != Some(GateMode::Enforce) { unused_protection_badge } else { protection_badge };
    let approvers = match &item.protection.approvers {
        _ if item.protection.approvals == 0 => None,
        Some(approvers) => Some(t!(coverage.approvers, approvers)),
        None => (!item.has_gap()).then(|| t!(coverage.any_approver).to_owned()),
    };
    let notes = [
        item.weaker_action.map(|action| t!(coverage.weakest, action = actions::name(action))),
        approvers,
        gate.map(str::to_owned),
        is_unused.then(|| t!(coverage.no_requests).to_owned()),
    ];
    let notes = notes.into_iter().flatten().map(|text| view! { <span class="text-sm text-muted">{text}</span> });
    let deployed = item.last_deployed.as_ref().map(|last| {
        let text = last.artifact.clone().unwrap_or_else(|| t!(coverage.deployed_request, number = last.request.number));
        view! { <span class="coverage-artifact"><span class="sr-only">{t!(coverage.last_deployed)} " "</span>{text}</span> }
    });
    view! {
        <div class="coverage-cell">
            {checkbox}
            <a href=resource_path(resource.kind, resource.id)>
                <span class=if is_in_heading { "coverage-name coverage-name-narrow" } else { "coverage-name" }>{name.to_owned()}</span>
                {badge(&item.protection, item.production)}
                {notes.collect_view()}
                {frozen}
                {deployed}
            </a>
        </div>
    }
    .into_any()
}
