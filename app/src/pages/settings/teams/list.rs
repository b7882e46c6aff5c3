//! `/settings/teams`: the list of teams.

use governance::Permission;
use leptos::prelude::*;
use service::directory::teams::{self, TeamSummary};
use words::view;

use crate::components::settings::{DuplicateNamesNotice, SettingsFrame, SettingsSection};
use crate::kit::{Card, Cell, Column, EmptyState, Glyph, LinkButton, Row, Table, Variant};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};

/// Lists each team with its first few members.
#[component]
pub fn TeamsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = viewer().await?;
            let teams = teams::summaries(&system()?, &viewer.caller).await?;
            Ok::<_, AppError>((viewer, teams))
        },
        |(viewer, teams)| render(viewer, teams),
    )
}

fn render(viewer: Viewer, teams: Vec<TeamSummary>) -> impl IntoView {
    let can_manage = viewer.can(Permission::MembersManage);
    let new = || view! { <LinkButton href="/settings/teams/new" variant=Variant::Primary icon=Glyph::Plus>{t!(teams.new)}</LinkButton> };
    let actions = (can_manage && !teams.is_empty()).then(new);
    let things = teams.iter().map(|team| (team.name.clone(), format!("/settings/teams/{}", team.id))).collect();
    let list = if teams.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Users
                title=t!(teams.empty_title)
                text=t!(teams.empty_text)
            >
                {can_manage.then(new)}
            </EmptyState>
        }
        .into_any()
    } else {
        let columns = [t!(teams.name), t!(teams.members)].map(Column::text).to_vec();
        let rows: Vec<_> = teams.into_iter().map(row).collect();
        view! { <Table caption=t!(teams.caption) columns>{rows}</Table> }.into_any()
    };
    view! {
        <SettingsFrame viewer section=SettingsSection::Teams description=SettingsSection::Teams.description() actions=actions.map(IntoAny::into_any)>
            <DuplicateNamesNotice kind=t!(teams.plural) items=things />
            <Card flush=true>{list}</Card>
        </SettingsFrame>
    }
}

fn row(team: TeamSummary) -> impl IntoView {
    let mut names = team.first_members;
    if team.other_members > 0 {
        names.push(t!(teams.other_members, count = team.other_members));
    }
    let names = if names.is_empty() { t!(teams.no_members).to_owned() } else { names.join(", ") };
    view! {
        <Row>
            <Cell><a class="cell-title" href=format!("/settings/teams/{}", team.id)>{team.name}</a></Cell>
            <Cell label=t!(teams.members)><span class="text-muted">{names}</span></Cell>
        </Row>
    }
}
