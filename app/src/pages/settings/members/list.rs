//! `/settings/members`: the list of members, and their invitations.

use governance::Permission;
use governance::ids::TeamId;
use governance::wire::directory::MemberView;
use governance::wire::unconfirmed::UnconfirmedView;
use governance::wire::{Page, Ref};
use leptos::prelude::*;
use service::accounts::confirmations;
use service::directory::members::MemberFilter;
use service::directory::{duplicates, members, teams};
use service::page::PageRequest;
use words::view;

use super::invitations::Invitations;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::settings::{DuplicatesNotice, MemberRow, SettingsFrame, SettingsSection, UnconfirmedCard};
use crate::kit::{
    ActiveFilter, Card, Choice, Column, EmptyState, FilterChips, FilterForm, Filters, Glyph, LinkButton, Select, Size,
    Table, Variant,
};
use crate::pages::link::link;
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

const PATH: &str = "/settings/members";

/// The id of the element that is replaced when the filters change.
const LIST_ID: &str = "members";

/// The names of the filter's query parameters.
mod field {
    pub const TEXT: &str = "q";
    pub const TEAM: &str = "team";
    pub const STATE: &str = "state";
}

/// The state filter's options, as (query value, label, is active).
const STATES: [(&str, &str, bool); 2] =
    [("active", t!(members.active), true), ("deactivated", t!(members.deactivated), false)];

/// The filters from the query string. Invalid values are ignored.
#[derive(Default)]
struct MemberListQuery {
    text: Option<String>,
    team: Option<TeamId>,
    state: Option<(&'static str, &'static str, bool)>,
}

impl MemberListQuery {
    fn from_url() -> Self {
        let state = page::query(field::STATE);
        Self {
            text: page::query(field::TEXT),
            team: page::query(field::TEAM).and_then(|id| id.parse().ok()),
            state: STATES.into_iter().find(|(word, ..)| Some(*word) == state.as_deref()),
        }
    }

    fn to_filter(&self) -> MemberFilter {
        MemberFilter { text: self.text.clone(), team: self.team, active: self.state.map(|(.., active)| active) }
    }

    /// Returns the value of the filter `name`, or an empty string if it isn't set.
    fn value(&self, name: &str) -> String {
        let value = match name {
            field::TEXT => self.text.clone(),
            field::TEAM => self.team.map(|id| id.to_string()),
            _ => self.state.map(|(word, ..)| word.to_owned()),
        };
        value.unwrap_or_default()
    }

    /// Returns the list's URL with the cursor `after` and all filters except `without`.
    fn url(&self, without: &str, after: Option<&str>) -> String {
        let filters = [field::TEXT, field::TEAM, field::STATE].map(|name| (name, self.value(name)));
        let remaining =
            filters.iter().filter(|(name, _)| *name != without).map(|(name, value)| (*name, Some(value.as_str())));
        link(PATH, &remaining.chain([("after", after)]).collect::<Vec<_>>())
    }

    /// Returns a removable chip for each active filter.
    fn chips(&self, teams: &[Ref]) -> Vec<ActiveFilter> {
        let text = self.text.as_ref().map(|text| (field::TEXT, t!(members.search_chip, text = reveal_hidden(text).0)));
        let team = self.team.map(|id| {
            let name =
                teams.iter().find(|team| team.id == id.0).map_or(t!(members.deleted_team), |team| team.name.as_str());
            (field::TEAM, t!(members.team_chip, name = reveal_hidden(name).0))
        });
        let state = self.state.map(|(_, title, _)| (field::STATE, title.to_owned()));
        let active = [text, team, state].into_iter().flatten();
        active.map(|(name, label)| ActiveFilter::new(label, self.url(name, None))).collect()
    }
}

struct MembersPageData {
    viewer: Viewer,
    members: Page<MemberView>,
    /// Empty unless the viewer can manage members.
    duplicates: Vec<MemberView>,
    /// Empty unless the viewer can review requests or manage members.
    unconfirmed: Vec<UnconfirmedView>,
    /// `None` unless the viewer can manage members.
    invitations: Option<Invitations>,
    teams: Vec<Ref>,
    query: MemberListQuery,
    has_previous_page: bool,
}

/// Lists the members that match the filters, with their teams, org roles and state.
#[component]
pub fn MembersPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<MembersPageData, AppError> {
    let (list_query, after) = (MemberListQuery::from_url(), page::query("after"));
    let (system, viewer) = (system()?, viewer().await?);
    let has_previous_page = after.is_some();
    let members =
        members::list(&system, &viewer.caller, &list_query.to_filter(), &PageRequest { after, limit: None }).await?;
    let teams = teams::choices(&system, &viewer.caller).await?;
    let mut duplicates = Vec::new();
    let mut invitations = None;
    if viewer.can(Permission::MembersManage) {
        duplicates = duplicates::list(&system, &viewer.caller).await?;
        invitations = Some(Invitations::load(&system, &viewer).await?);
    }
    let mut unconfirmed = Vec::new();
    if viewer.can(Permission::MembersManage) || viewer.can(Permission::RequestsReview) {
        unconfirmed = confirmations::list(&system, &viewer.caller).await?;
    }
    Ok(MembersPageData {
        viewer,
        members,
        duplicates,
        unconfirmed,
        invitations,
        teams,
        query: list_query,
        has_previous_page,
    })
}

fn render(page_data: MembersPageData) -> impl IntoView {
    let MembersPageData { viewer, members, duplicates, unconfirmed, invitations, teams, query, has_previous_page } =
        page_data;
    let actions = invitations.as_ref().is_some_and(|one| !one.has_form()).then(|| {
        view! { <LinkButton href="/settings/members?invite=people" variant=Variant::Primary icon=Glyph::UserPlus>{t!(members.invite)}</LinkButton> }
    });
    let next_url = members.next.as_deref().map(|next| query.url("", Some(next)));
    let first_url = has_previous_page.then(|| query.url("", None));
    let result_count = match (members.items.len(), &next_url) {
        (count, None) => t!(members.found, count),
        (count, Some(_)) => t!(members.found_more_than, count),
    };
    let chips = query.chips(&teams);
    let by_team = teams.into_iter().map(|team| Choice::new(team.id.to_string(), reveal_hidden(&team.name).0)).collect();
    let by_state = STATES.map(|(word, title, _)| Choice::new(word, title)).to_vec();
    let list = if members.items.is_empty() {
        view! { <EmptyState icon=Glyph::Search title=t!(members.empty_title) text=t!(members.empty_text) /> }.into_any()
    } else {
        let columns = [t!(members.name), t!(members.teams), t!(members.org_roles)].map(Column::text).to_vec();
        let rows: Vec<_> = members.items.into_iter().map(|member| view! { <MemberRow member /> }).collect();
        view! { <Table caption=t!(members.caption) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame viewer section=SettingsSection::Members description=SettingsSection::Members.description() actions=actions.map(IntoAny::into_any)>
            <DuplicatesNotice duplicates />
            {invitations.map(Invitations::render)}
            <UnconfirmedCard unconfirmed />
            <FilterForm parts=LIST_ID>
                <Filters label=t!(members.filters) search=t!(members.search) searched=query.value(field::TEXT)>
                    <Select name=field::TEAM label=t!(members.team_filter) blank=t!(members.any_team) choices=by_team selected=query.value(field::TEAM) />
                    <Select name=field::STATE label=t!(members.state_filter) blank=t!(members.any_state) choices=by_state selected=query.value(field::STATE) />
                </Filters>
            </FilterForm>
            <div id=LIST_ID class="stack" data-found=result_count>
                <FilterChips filters=chips clear=PATH />
                <Card flush=true>{list}</Card>
                {(next_url.is_some() || first_url.is_some()).then(|| view! {
                    <nav class="actions" aria-label=t!(members.pages)>
                        {first_url.map(|href| view! { <LinkButton href size=Size::Small>{t!(members.first_page)}</LinkButton> })}
                        {next_url.map(|href| view! { <LinkButton href size=Size::Small>{t!(members.next_page)}</LinkButton> })}
                    </nav>
                })}
            </div>
        </SettingsFrame>
    }
}
