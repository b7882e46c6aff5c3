//! `/settings/teams/{id}`: one team and its members.

use governance::Permission;
use governance::ids::{MemberId, TeamId};
use governance::wire::directory::{MemberView, TeamBody, TeamView};
use leptos::prelude::*;
use service::accounts::providers::Managed;
use service::directory::teams;
use words::view;

use super::LABELS;
use crate::components::settings::{
    Chips, ConfirmImpact, Destructive, ManagedFields, RefusedStep, Section, SettingsFrame, TeamFields,
};
use crate::form::Typed;
use crate::kit::{Button, Card, ErrorSummary, Form, Variant};
use crate::pages::people::everyone;
use crate::server_functions::teams::{DeleteTeam, UpdateTeam};
use crate::session::{Viewer, system, viewer};
use crate::{Refused, form, page};

#[component]
pub fn TeamPage() -> impl IntoView {
    page::inside(load(), |(viewer, team, members)| {
        let title = team.name.clone();
        let content = match members {
            Some((members, managed)) => view! { <EditTeam team members managed /> }.into_any(),
            None => {
                view! { <Card title=t!(teams.members)><Chips things=team.members under="/settings/members" /></Card> }
                    .into_any()
            }
        };
        view! { <SettingsFrame viewer section=Section::Teams title>{content}</SettingsFrame> }
    })
}

/// Loads the team. If the viewer can edit it, also loads all members and the memberships that identity providers
/// control.
async fn load() -> Result<(Viewer, TeamView, Option<(Vec<MemberView>, Managed)>), Refused> {
    let id: TeamId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let team = teams::show(&system, &viewer.caller, id).await?;
    let members = match viewer.may(Permission::MembersManage) {
        true => Some((everyone(&system, &viewer.caller).await?, Managed::show(&system, &viewer.caller).await?)),
        false => None,
    };
    Ok((viewer, team, members))
}

#[component]
fn EditTeam(team: TeamView, members: Vec<MemberView>, managed: Managed) -> impl IntoView {
    let form = Typed::new(form::of::<UpdateTeam>());
    let decided = |id| managed.team(MemberId(id), team.id.into());
    let provider = members.iter().find_map(|member| decided(member.id)).unwrap_or_default().to_owned();
    let (theirs, members): (Vec<_>, Vec<_>) = members.into_iter().partition(|member| decided(member.id).is_some());
    let what = if theirs.is_empty() { "" } else { t!(teams.managed) };
    let theirs = theirs.into_iter().filter(|member| team.members.iter().any(|held| held.id == member.id));
    let theirs = theirs.map(|member| (member.name, ("members[]", member.id.to_string())));
    let (names, kept): (Vec<_>, Vec<_>) = theirs.unzip();
    let what = if names.is_empty() { what.to_owned() } else { format!("{what}: {}", names.join(", ")) };
    let stored = TeamBody {
        name: team.name.clone(),
        members: team.members.iter().map(|member| member.id.to_string()).collect(),
    };
    view! {
        <RefusedStep
            form={form::of::<DeleteTeam>()}
            title=t!(teams.not_deleted)
            anyway=t!(teams.delete_anyway)
            action={form::action::<DeleteTeam>()}
            target=team.id.to_string()
        />
        <Card>
            <Form action={form::action::<UpdateTeam>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <input type="hidden" name="id" value=team.id.to_string() />
                <TeamFields form stored members />
                <ManagedFields provider what kept />
                <ConfirmImpact impact=form.impact() />
                <div class="actions"><Button variant=Variant::Primary>{t!(teams.save)}</Button></div>
            </Form>
        </Card>
        <Destructive
            id="delete"
            title=t!(teams.delete_title)
            text=t!(teams.delete_text)
            question=t!(teams.delete_question, name = team.name)
            action={form::action::<DeleteTeam>()}
            target=team.id.to_string()
        />
    }
}
