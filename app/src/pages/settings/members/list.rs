//! `/settings/members`: the list of members.

use governance::Permission;
use governance::ids::TeamId;
use governance::wire::directory::MemberView;
use governance::wire::{Page, Ref};
use leptos::prelude::*;
use service::directory::members::Filter;
use service::directory::{duplicates, members, teams};
use service::page::Seek;
use words::view;

use crate::components::requests::visible::visible;
use crate::components::settings::{DuplicatesNotice, MemberRow, Section, SettingsFrame};
use crate::kit::{
    ActiveFilter, Card, Choice, Column, EmptyState, FilterChips, FilterForm, Filters, Glyph, LinkButton, Select, Size,
    Table, Variant,
};
use crate::pages::link::link;
use crate::session::{Viewer, system, viewer};
use crate::{Refused, page};

const PATH: &str = "/settings/members";

/// The id of the element that is replaced when the filters change.
const LIST: &str = "members";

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
struct Wanted {
    text: Option<String>,
    team: Option<TeamId>,
    state: Option<(&'static str, &'static str, bool)>,
}

impl Wanted {
    fn read() -> Self {
        let state = page::query(field::STATE);
        Self {
            text: page::query(field::TEXT),
            team: page::query(field::TEAM).and_then(|id| id.parse().ok()),
            state: STATES.into_iter().find(|(word, ..)| Some(*word) == state.as_deref()),
        }
    }

    fn filter(&self) -> Filter {
        Filter { text: self.text.clone(), team: self.team, active: self.state.map(|(.., active)| active) }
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
    fn address(&self, without: &str, after: Option<&str>) -> String {
        let given = [field::TEXT, field::TEAM, field::STATE].map(|name| (name, self.value(name)));
        let kept = given.iter().filter(|(name, _)| *name != without).map(|(name, value)| (*name, Some(value.as_str())));
        link(PATH, &kept.chain([("after", after)]).collect::<Vec<_>>())
    }

    /// Returns a removable chip for each active filter.
    fn chips(&self, teams: &[Ref]) -> Vec<ActiveFilter> {
        let text = self.text.as_ref().map(|text| (field::TEXT, t!(members.search_chip, text = visible(text).0)));
        let team = self.team.map(|id| {
            let name =
                teams.iter().find(|team| team.id == id.0).map_or(t!(members.deleted_team), |team| team.name.as_str());
            (field::TEAM, t!(members.team_chip, name = visible(name).0))
        });
        let state = self.state.map(|(_, title, _)| (field::STATE, title.to_owned()));
        let given = [text, team, state].into_iter().flatten();
        given.map(|(name, label)| ActiveFilter::new(label, self.address(name, None))).collect()
    }
}

struct Shown {
    viewer: Viewer,
    members: Page<MemberView>,
    /// Empty unless the viewer can manage members.
    duplicates: Vec<MemberView>,
    teams: Vec<Ref>,
    wanted: Wanted,
    further: bool,
}

/// Lists the members that match the filters, with their teams, org roles and state.
#[component]
pub fn MembersPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<Shown, Refused> {
    let (wanted, after) = (Wanted::read(), page::query("after"));
    let (system, viewer) = (system()?, viewer().await?);
    let further = after.is_some();
    let members = members::find(&system, &viewer.caller, &wanted.filter(), &Seek { after, limit: None }).await?;
    let teams = teams::choices(&system, &viewer.caller).await?;
    let duplicates = if viewer.may(Permission::MembersManage) {
        duplicates::list(&system, &viewer.caller).await?
    } else {
        Vec::new()
    };
    Ok(Shown { viewer, members, duplicates, teams, wanted, further })
}

fn body(shown: Shown) -> impl IntoView {
    let Shown { viewer, members, duplicates, teams, wanted, further } = shown;
    let actions = viewer.may(Permission::MembersManage).then(|| {
        view! { <LinkButton href="/settings/invitations" variant=Variant::Primary icon=Glyph::UserPlus>{t!(members.invite)}</LinkButton> }
    });
    let more = members.next.as_deref().map(|next| wanted.address("", Some(next)));
    let first = further.then(|| wanted.address("", None));
    let found = match (members.items.len(), &more) {
        (count, None) => t!(members.found, count),
        (count, Some(_)) => t!(members.found_more_than, count),
    };
    let chips = wanted.chips(&teams);
    let by_team = teams.into_iter().map(|team| Choice::new(team.id.to_string(), visible(&team.name).0)).collect();
    let by_state = STATES.map(|(word, title, _)| Choice::new(word, title)).to_vec();
    let list = if members.items.is_empty() {
        view! { <EmptyState icon=Glyph::Search title=t!(members.empty_title) text=t!(members.empty_text) /> }.into_any()
    } else {
        let columns = [t!(members.name), t!(members.teams), t!(members.org_roles)].map(Column::text).to_vec();
        let rows: Vec<_> = members.items.into_iter().map(|member| view! { <MemberRow member /> }).collect();
        view! { <Table caption=t!(members.caption) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame viewer section=Section::Members description=Section::Members.says() actions=actions.map(IntoAny::into_any)>
            <DuplicatesNotice duplicates />
            <FilterForm parts=LIST>
                <Filters label=t!(members.filters) search=t!(members.search) searched=wanted.value(field::TEXT)>
                    <Select name=field::TEAM label=t!(members.team_filter) blank=t!(members.any_team) choices=by_team selected=wanted.value(field::TEAM) />
                    <Select name=field::STATE label=t!(members.state_filter) blank=t!(members.any_state) choices=by_state selected=wanted.value(field::STATE) />
                </Filters>
            </FilterForm>
            <div id=LIST class="stack" data-found=found>
                <FilterChips filters=chips clear=PATH />
                <Card flush=true>{list}</Card>
                {(more.is_some() || first.is_some()).then(|| view! {
                    <nav class="actions" aria-label=t!(members.pages)>
                        {first.map(|href| view! { <LinkButton href size=Size::Small>{t!(members.first_page)}</LinkButton> })}
                        {more.map(|href| view! { <LinkButton href size=Size::Small>{t!(members.next_page)}</LinkButton> })}
                    </nav>
                })}
            </div>
        </SettingsFrame>
    }
}
