//! `/settings/teams/{id}`: one team and its members.

use governance::Permission;
use governance::ids::{MemberId, TeamId};
use governance::wire::Ref;
use governance::wire::directory::{MemberView, TeamBody, TeamView};
use leptos::prelude::*;
use service::accounts::providers::ProviderManagedFields;
use service::directory::teams;
use service::resource_access::team_projects;
use service::revisions::Record;
use words::view;

use super::LABELS;
use crate::components::settings::{
    ConfirmImpact, DestructiveActionCard, ErrorOrImpactConfirmation, LinkChips, ManagedFields, SettingsFrame,
    SettingsSection, TeamFields,
};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Button, Card, ErrorSummary, Form, Variant};
use crate::pages::people::load_all_members;
use crate::server_functions::teams::{DeleteTeam, UpdateTeam};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

struct PageData {
    viewer: Viewer,
    team: TeamView,
    projects: Vec<Ref>,
    members: Option<(Vec<MemberView>, ProviderManagedFields)>,
}

#[component]
pub fn TeamPage() -> impl IntoView {
    page::load_in_frame(load(), |PageData { viewer, team, projects, members }| {
        let projects = (!projects.is_empty()).then(|| {
view! { <Card title=t!(projects.caption) description=t!(projects.of_team)><LinkChips items=projects base_path="/settings/projects" /></Card> }
});
        let title = team.name.clone();
        let content = match members {
            Some((members, managed)) => view! { <EditTeam team members managed /> }.into_any(),
            None => {
                view! { <Card title=t!(teams.members)><LinkChips items=team.members base_path="/settings/members" /></Card> }
                    .into_any()
            }
        };
        view! { <SettingsFrame viewer section=SettingsSection::Teams title>{projects} {content}</SettingsFrame> }
    })
}

/// Loads the team. If the viewer can edit it, also loads all members and the memberships that identity providers
/// control.
async fn load() -> Result<PageData, AppError> {
    let id: TeamId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let team = teams::show(&system, &viewer.caller, id).await?;
    let members = match viewer.can(Permission::MembersManage) {
        true => Some((
            load_all_members(&system, &viewer.caller).await?,
            ProviderManagedFields::show(&system, &viewer.caller).await?,
        )),
        false => None,
    };
    let projects = team_projects(&system, &viewer.caller, &[id].into()).await?;
    Ok(PageData { viewer, team, projects, members })
}

#[component]
fn EditTeam(team: TeamView, members: Vec<MemberView>, managed: ProviderManagedFields) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateTeam>());
    let record = Record::Team(team.id.into());
    let managing_provider = |id| managed.team(MemberId(id), team.id.into());
    let provider = members.iter().find_map(|member| managing_provider(member.id)).unwrap_or_default().to_owned();
    let (managed_members, members): (Vec<_>, Vec<_>) =
        members.into_iter().partition(|member| managing_provider(member.id).is_some());
    let what = if managed_members.is_empty() { "" } else { t!(teams.managed) };
    let managed_members =
        managed_members.into_iter().filter(|member| team.members.iter().any(|held| held.id == member.id));
    let managed_members = managed_members.map(|member| (member.name, ("members[]", member.id.to_string())));
    let (names, kept): (Vec<_>, Vec<_>) = managed_members.unzip();
    let what = if names.is_empty() { what.to_owned() } else { format!("{what}: {}", names.join(", ")) };
    let stored = TeamBody {
        name: team.name.clone(),
        members: team.members.iter().map(|member| member.id.to_string()).collect(),
    };
    view! {
        <ErrorOrImpactConfirmation
            form={form::state_for::<DeleteTeam>()}
            title=t!(teams.not_deleted)
            confirm_label=t!(teams.delete_anyway)
            action={form::action::<DeleteTeam>()}
            target=team.id.to_string()
        />
        <Card>
            <Form action={form::action::<UpdateTeam>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <RevisionInput record form />
                <input type="hidden" name="id" value=team.id.to_string() />
                <TeamFields form stored members />
                <ManagedFields provider managed_names=what hidden_fields=kept />
                <ConfirmImpact impact=form.impact() />
                <div class="actions"><Button variant=Variant::Primary>{t!(teams.save)}</Button></div>
            </Form>
        </Card>
        <DestructiveActionCard
            id="delete"
            title=t!(teams.delete_title)
            text=t!(teams.delete_text)
            question=t!(teams.delete_question, name = team.name)
            action={form::action::<DeleteTeam>()}
            target=team.id.to_string()
        />
    }
}
