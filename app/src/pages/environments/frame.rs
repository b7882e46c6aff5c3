//! The parts that both tabs of Environments share: the header, the warning about gaps, the filters and the pages.

use governance::wire::Ref;
use governance::{Action, Permission};
use leptos::prelude::*;
use leptos_meta::Title;
use service::coverage::{ProductionGaps, TableQuery};
use service::policies::ChangeSubject;
use service::{System, directory};
use words::view;

use crate::kit::{
    Choice, EmptyState, FilterForm, Filters, Glyph, LinkButton, Notice, PageHeader, Select, Size, Tab, Tabs, Tone,
    Variant,
};
use crate::pages::pending_change::WaitingChanges;
use crate::session::Viewer;
use crate::{AppError, actions, page};

pub(crate) const PROTECTION_URL: &str = "/environments?action=release.deploy";

/// The checkboxes and the buttons for pages belong to the search form, so that each keeps the others' values.
pub(super) const FORM_ID: &str = "targets";

pub(super) struct Frame {
    pub query: TableQuery,
    pub can_bind: bool,
    can_add_projects: bool,
    teams: Vec<Ref>,
    waiting: WaitingChanges,
}

impl Frame {
    pub async fn load(system: &System, viewer: &Viewer) -> Result<Self, AppError> {
        let query = TableQuery {
            action: page::query("action"),
            search: page::query("q").unwrap_or_default(),
            team: page::query("team").and_then(|id| id.parse().ok()),
            project: None,
            page: page::query("page").and_then(|number| number.parse().ok()).unwrap_or(1_usize).saturating_sub(1),
        };
        Ok(Self {
            query,
            can_bind: viewer.can(Permission::PoliciesManage),
            can_add_projects: viewer.can(Permission::ResourcesManage),
            teams: directory::teams::choices(system, &viewer.caller).await?,
            waiting: WaitingChanges::load_where(system, &viewer.caller, |change| {
                matches!(change.subject, ChangeSubject::Place(_))
            })
            .await?,
        })
    }

    /// Only the tab Protection has an `action_filter`. `content` has the ID `coverage`.
    pub fn render(self, gaps: Option<AnyView>, action_filter: Option<AnyView>, content: AnyView) -> AnyView {
        let Self { query, can_add_projects, teams, waiting, .. } = self;
        let is_protection = action_filter.is_some();
        let tabs = vec![
            Tab::new(t!(board.tab), "/environments", !is_protection),
            Tab::new(t!(coverage.tab), PROTECTION_URL, is_protection),
        ];
        let team_filter = (!teams.is_empty()).then(|| {
            let choices = teams.into_iter().map(|team| Choice::new(team.id.to_string(), team.name)).collect();
            let selected = query.team.map(|id| id.to_string()).unwrap_or_default();
            view! { <Select name="team" label=t!(members.team_filter) blank=t!(members.any_team) choices selected attr:autocomplete="off" /> }
        });
        let add_projects = can_add_projects.then(|| {
            view! {
                <LinkButton href="/settings/projects/import">{t!(projects.import_link)}</LinkButton>
                <LinkButton href="/settings/projects/new" icon=Glyph::Plus>{t!(projects.new)}</LinkButton>
            }
        });
        let searched = query.search;
        view! {
            <Title text=t!(coverage.title) />
            <div class="page">
                <PageHeader title=t!(coverage.title) actions=add_projects.into_any() />
                {waiting.notices()}
                <div id="gaps" class="empty:hidden">{gaps}</div>
                <Tabs label=t!(coverage.title) tabs />
                <FilterForm parts="gaps coverage">
                    <Filters label=t!(coverage.filters_label) search=t!(coverage.search) searched id=FORM_ID>
                        {action_filter}
                        {team_filter}
                    </Filters>
                </FilterForm>
                {content}
            </div>
        }
        .into_any()
    }

    pub fn is_searching(&self) -> bool {
        !self.query.search.is_empty() || self.query.team.is_some()
    }

    pub fn empty_state(&self) -> AnyView {
        if self.query.page > 0 {
            return view! { <EmptyState icon=Glyph::Search title=t!(coverage.past_last_page) /> }.into_any();
        }
        if self.is_searching() {
            return view! { <EmptyState icon=Glyph::Search title=t!(coverage.no_match) /> }.into_any();
        }
        view! { <EmptyState icon=Glyph::Box title=t!(projects.empty_title) text=t!(projects.empty_text) /> }.into_any()
    }

    pub fn pagination(&self, projects: usize, has_next_page: bool) -> Option<AnyView> {
        let page = self.query.page + 1;
        let button = |number: usize, label: &'static str| {
            view! { <button class="btn btn-secondary btn-sm" form=FORM_ID formaction="/environments" name="page" value=number.to_string()>{label}</button> }
        };
        let previous = (page > 1).then(|| button(page - 1, t!(coverage.previous)));
        let next = has_next_page.then(|| button(page + 1, t!(coverage.next)));
        (page > 1 || has_next_page).then(|| {
            view! {
                <nav class="pagination" aria-label=t!(controls.pagination_label)>
                    <p>{t!(coverage.projects, count = projects)}</p>
                    <div class="actions">{previous} {next}</div>
                </nav>
            }
            .into_any()
        })
    }
}

/// Says what can be changed in production without approval. The home page says the same.
pub(crate) fn gaps_title(gaps: &ProductionGaps) -> String {
    match (gaps.environments, gaps.clusters) {
        (count, 0) => match gaps.action {
            Some(Action::ReleaseDeploy) => t!(coverage.home_gaps, count),
            Some(action) => t!(coverage.gaps, count, action = actions::name(action)),
            None => t!(coverage.home_mixed_gaps, count),
        },
        (0, count) => t!(coverage.home_cluster_gaps, count),
        _ => t!(coverage.home_all_gaps, total = gaps.total()),
    }
}

pub(super) fn gap_notice(
    action: Action,
    count: usize,
    by_kind: Option<ProductionGaps>,
    can_bind: bool,
) -> Option<AnyView> {
    let count = by_kind.as_ref().map_or(count, ProductionGaps::total);
    let href = format!("/environments/bind?action={action}&gaps=true");
    let close = can_bind.then(|| {
        view! { <LinkButton href variant=Variant::Primary size=Size::Small>{t!(coverage.close_gaps, count)}</LinkButton> }
    });
    let title = match &by_kind {
        Some(gaps) => gaps_title(gaps),
        None => t!(coverage.gaps, count, action = actions::name(action)),
    };
    (count > 0).then(|| view! { <Notice tone=Tone::Warn title>{close}</Notice> }.into_any())
}
