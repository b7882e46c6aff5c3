//! `/environments?action=release.deploy`: the tab Protection, which says where an action needs someone else's approval.
//!
//! - "No requests yet" ignores policy changes, freezes and starts of break-glass. Such a target isn't green, unless
//!   it's a cluster whose gate enforces. A private target shows this only to its readers.
//! - The team filter keeps the targets that are restricted to the team, or whose policies name it.

use governance::organization::resources::{ClusterGateMode, Project};
use governance::wire::coverage::CoverageItem;
use governance::{Action, Scope};
use leptos::prelude::*;
use service::coverage::{self, CoverageTable};
use service::directory;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;
use words::view;

use super::columns::{Columns, environment_name};
use super::frame::{FORM_ID, Frame, gap_notice};
use crate::components::policies::scope::resource_path;
use crate::components::resources::{cluster_label, frozen_label, protection_badge, unused_protection_badge};
use crate::kit::{Card, Choice, EmptyState, Glyph, LinkButton, Select, Variant};
use crate::moment::Moment;
use crate::session::{system, viewer};
use crate::{AppError, actions, page};

struct PageData {
    frame: Frame,
    table: CoverageTable,
    /// The clusters' full names, by ID.
    cluster_labels: BTreeMap<Uuid, String>,
    /// The IDs of the selected targets. `None` if the viewer can't bind policies.
    selected: Option<BTreeSet<Uuid>>,
    moment: Moment,
}

#[component]
pub(super) fn ProtectionPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<PageData, AppError> {
    let (system, viewer) = (system()?, viewer().await?);
    let frame = Frame::load(&system, &viewer).await?;
    let selected = page::query_all("target").iter().filter_map(|id| id.parse().ok()).collect();
    let clusters = directory::clusters::list(&system, &viewer.caller).await?;
    Ok(PageData {
        cluster_labels: clusters.iter().map(|cluster| (cluster.id, cluster_label(cluster))).collect(),
        table: coverage::table(&system, &viewer.caller, &frame.query).await?,
        selected: frame.can_bind.then_some(selected),
        moment: viewer.moment,
        frame,
    })
}

fn render(data: PageData) -> impl IntoView {
    let PageData { frame, table, cluster_labels, selected, moment } = data;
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
    let known = actions::known();
    let choices =
        known.all().filter(|own| own.targets.iter().any(|kind| matches!(kind, Scope::Environment | Scope::Cluster)));
    let choices = choices
        .map(|own| Choice::new(own.action.key(), action_label(own.action)).group(actions::group_heading(own)))
        .collect();
    let selected = selected.as_ref();
    let context = CellContext { selected, never_requested: &never_requested, moment };
    let pages = frame.pagination(projects, has_next_page);
    let shown = environments.iter().chain(&clusters).filter_map(|item| Some(item.target.resource?.id)).collect();
    let bar = selected.map(|selected| selection_bar(action, selected - &shown, &target_ids));
    let gaps = gap_notice(action, production_gaps, gaps_by_kind, frame.can_bind);
    let projects = if !page_projects.is_empty() {
        project_rows(&page_projects, &environments, context)
    } else if frame.is_searching() || action == Action::ReleaseDeploy {
        frame.empty_state()
    } else {
        view! { <EmptyState icon=Glyph::Layers title=t!(coverage.empty_title) text=t!(coverage.empty_text) /> }
            .into_any()
    };
    let clusters = (!clusters.is_empty()).then(|| {
        let label = |item: &CoverageItem| cluster_labels.get(&item.target.resource?.id);
        let cells = clusters.iter().map(|item| cell(item, label(item).unwrap_or(&item.target.name), false, context)).collect_view();
        let description = match cluster_action == action {
            true => t!(coverage.clusters_for, action = actions::name(action)),
            false => t!(coverage.clusters_weakest, action = actions::name(cluster_action)),
        };
        view! { <Card title=t!(coverage.clusters) description flush=true><div class="coverage-clusters">{cells}</div></Card> }
    });
    let action_filter = view! { <Select name="action" label=t!(coverage.action) choices selected=action.key() attr:autocomplete="off" /> };
    let content =
        view! { <div id="coverage" class="stack"><Card flush=true>{projects}</Card> {pages} {clusters} {bar}</div> };
    frame.render(gaps, Some(action_filter.into_any()), content.into_any())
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
    let Columns { titles, of_items, .. } = Columns::new(items.iter());
    let placed: Vec<(&CoverageItem, usize)> = items.iter().zip(of_items).collect();
    let row = |project: &Project| {
        let own = Vec::from_iter(placed.iter().filter(|(item, _)| item.target.project.as_ref() == Some(&project.slug)));
        let column = |(index, title): (usize, &String)| {
            let items = Vec::from_iter(own.iter().filter(|(_, column)| *column == index));
            let cells = items.iter().map(|(item, _)| {
                let name = item.target.name.split_once(" / ").map_or(environment_name(item), |(_, name)| name);
                cell(item, name, items.len() == 1 && name.eq_ignore_ascii_case(title), context)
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
        Some(ClusterGateMode::Off) => Some(t!(coverage.gate_off)),
        Some(ClusterGateMode::Observe) => Some(t!(coverage.gate_in_test_mode)),
        Some(ClusterGateMode::Enforce) | None => None,
    };
    let is_unused = never_requested.contains(&resource.id) && (item.production || item.protection.approvals > 0);
    // An enforcing gate asks by itself.
    let badge = if is_unused && item.gate != Some(ClusterGateMode::Enforce) {
        unused_protection_badge
    } else {
        protection_badge
    };
    let approvers = match &item.protection.seats[..] {
        _ if item.protection.approvals == 0 => None,
        [] => (!item.has_gap()).then(|| t!(coverage.any_approver).to_owned()),
        seats => Some(t!(coverage.approvers, approvers = seats.join(" · "))),
    };
    let notes = [
        item.weaker_action.map(|action| t!(coverage.weakest, action = actions::name(action))),
        approvers,
        gate.map(str::to_owned),
        is_unused.then(|| t!(coverage.no_requests).to_owned()),
    ];
    let notes = notes.into_iter().flatten().map(|text| view! { <span class="text-sm text-muted">{text}</span> });
    view! {
        <div class="coverage-cell">
            {checkbox}
            <a href=resource_path(resource.kind, resource.id)>
                <span class=if is_in_heading { "coverage-name coverage-name-narrow" } else { "coverage-name" }>{name.to_owned()}</span>
                {badge(&item.protection, item.production)}
                {notes.collect_view()}
                {frozen}
            </a>
        </div>
    }
    .into_any()
}
