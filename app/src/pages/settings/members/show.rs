//! `/settings/members/{id}`: one member.

use std::collections::BTreeSet;

use governance::Permission;
use governance::ids::MemberId;
use governance::reporting::erasure::is_erased;
use governance::wire::Ref;
use governance::wire::delegations::DelegationView;
use governance::wire::directory::{MemberView, OrgRoleView, TokenView};
use leptos::either::{Either, EitherOf3};
use leptos::prelude::*;
use service::accounts::email::is_member_verified;
use service::accounts::providers::ProviderManagedFields;
use service::delegations;
use service::directory::{members, org_roles, teams};
use service::resource_access::team_projects;
use service::revisions::Record;
use service::service_accounts;
use words::view;

use crate::components::accounts::DelegationTable;
use crate::components::settings::{
    ConfirmImpact, DangerCard, DeactivatedBadge, DuplicateCard, EraseCard, LinkChips, ManagedFields, MemberFacts,
    MembershipFields, SeenTokens, SettingsFrame, SettingsSection,
};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Button, Card, ErrorSummary, Field, Form, Glyph, LinkButton, TextInput, Variant};
use crate::moment::Moment;
use crate::server_functions::delegations::EndDelegation;
use crate::server_functions::members::{ReactivateMember, UpdateMember};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

struct MemberPageData {
    viewer: Viewer,
    member: MemberView,
    duplicate_of: Option<MemberView>,
    projects: Vec<Ref>,
    /// Whether the member's email address is verified. `None` if it's unverified and the server can't verify addresses.
    verified: Option<bool>,
    teams: Vec<Ref>,
    roles: Vec<OrgRoleView>,
    /// The attributes of the member that identity providers control.
    managed: ProviderManagedFields,
    /// The delegations from and to this member. Empty unless the viewer can manage members.
    delegations: Vec<DelegationView>,
    effective_delegators: BTreeSet<MemberId>,
    /// The tokens whose secrets a deactivated member saw. An identity provider deactivates without asking anyone.
    seen_tokens: Vec<TokenView>,
    moment: Moment,
}

/// Shows a member's name, teams, org roles and state.
#[component]
pub fn MemberPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<MemberPageData, AppError> {
    let id: MemberId = page::param("id")?;
    let (system, viewer) = (system()?, viewer().await?);
    let member = members::show(&system, &viewer.caller, id).await?;
    let verified = is_member_verified(&system, &viewer.caller, id).await?;
    let verifiable = system.mail_from().is_some() && !is_erased(&member.email);
    let delegations = if viewer.can(Permission::MembersManage) {
        delegations::list_for_member(&system, &viewer.caller, id).await?
    } else {
        Vec::new()
    };
    let counted = match &member.duplicate_of {
        Some(other) => Some(members::show(&system, &viewer.caller, other.id.into()).await?),
        None => None,
    };
    let seen_tokens = if !member.active && viewer.can(Permission::MembersManage) {
        service_accounts::tokens_seen_by(&system, &viewer.caller, id).await?
    } else {
        Vec::new()
    };
    let own_teams = member.teams.iter().map(|team| team.id.into()).collect();
    Ok(MemberPageData {
        seen_tokens,
        projects: team_projects(&system, &viewer.caller, &own_teams).await?,
        verified: (verified || verifiable).then_some(verified),
        member,
        duplicate_of: counted,
        managed: ProviderManagedFields::show_member(&system, &viewer.caller, id).await?,
        effective_delegators: delegations::effective_delegators(&system, &viewer.caller, &delegations).await?,
        delegations,
        teams: teams::choices(&system, &viewer.caller).await?,
        roles: org_roles::list(&system, &viewer.caller).await?,
        moment: Moment::load().await?,
        viewer,
    })
}

pub(super) fn can_deactivate(viewer: &Viewer, member: &MemberView) -> bool {
    viewer.can(Permission::MembersManage) && viewer.caller.member.0 != member.id
}

/// Only owners, who have every permission, can erase a member, and only a deactivated one.
fn can_erase(viewer: &Viewer, member: &MemberView) -> bool {
    !member.active && Permission::ALL.iter().all(|permission| viewer.can(*permission))
}

fn render(data: MemberPageData) -> impl IntoView {
    let MemberPageData {
        viewer,
        member,
        duplicate_of: counted,
        verified,
        teams,
        roles,
        managed,
        delegations,
        effective_delegators,
        seen_tokens,
        projects,
        moment,
    } = data;
    let projects = (!projects.is_empty()).then(|| {
view! { <Card title=t!(projects.caption) description=t!(projects.of_member)><LinkChips items=projects base_path="/settings/projects" /></Card> }
});
    // An erased member can't be changed anymore.
    let erased = is_erased(&member.email);
    let can_edit = viewer.can(Permission::MembersManage) && !erased;
    let can_rotate = viewer.can(Permission::TokensManage);
    let badges = view! { <DeactivatedBadge active=member.active /> };
    let deactivated_by = managed.deactivated(MemberId(member.id)).map(str::to_owned);
    let edit = can_edit.then(|| view! { <EditCard member=member.clone() teams roles managed /> });
    let (me, id) = (viewer.caller.member, member.id.to_string());
    let delegations = (!delegations.is_empty()).then(|| {
        view! { <Card title=t!(members.delegations) flush=true><DelegationTable delegations effective=effective_delegators me member=id /></Card> }
    });
    let erase = (can_erase(&viewer, &member) && !erased).then(|| view! { <EraseCard member=member.clone() /> });
    let can_manage_login = can_deactivate(&viewer, &member) && !erased;
    // A duplicate can be reactivated only by replacing the member that it duplicates.
    let can_toggle = can_manage_login && (member.active || counted.is_none());
    let duplicate =
        counted.map(|counted| view! { <DuplicateCard id=member.id.to_string() primary=counted can_manage=can_edit /> });
    let activity = can_toggle.then(|| view! { <ActivationCard member=member.clone() deactivated_by /> });
    let self_deactivation_notice = (can_edit && me.0 == member.id).then(|| {
        view! { <Card title=t!(members.deactivate_title)><p class="text-muted">{t!(members.deactivate_yourself)}</p></Card> }
    });
    view! {
        <SettingsFrame viewer section=SettingsSection::Members title=member.name.clone() badges=Some(badges.into_any())>
            <ErrorSummary title=t!(members.not_reactivated) errors={form::state_for::<ReactivateMember>().problems(&[])} />
            <ErrorSummary title=t!(members.delegation_not_ended) errors={form::state_for::<EndDelegation>().problems(&[])} />
            <SeenTokens tokens=seen_tokens can_rotate />
            <MemberFacts member verified moment />
            {duplicate}
            {projects}
            {delegations}
            {edit}
            {activity}
            {self_deactivation_notice}
            {erase}
        </SettingsFrame>
    }
}

#[component]
fn EditCard(
    member: MemberView,
    teams: Vec<Ref>,
    roles: Vec<OrgRoleView>,
    managed: ProviderManagedFields,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateMember>());
    let id = MemberId(member.id);
    let (managed_teams, teams): (Vec<_>, Vec<_>) =
        teams.into_iter().partition(|team| managed.team(id, team.id.into()).is_some());
    let (managed_roles, roles): (Vec<_>, Vec<_>) =
        roles.into_iter().partition(|role| managed.role(id, role.id.into()).is_some());
    let names = managed_teams.iter().map(|team| &team.name).chain(managed_roles.iter().map(|role| &role.name));
    let what = names.cloned().collect::<Vec<_>>().join(", ");
    let kept_teams = member.teams.iter().filter(|held| managed_teams.iter().any(|team| team.id == held.id));
    let kept_roles = member.org_roles.iter().filter(|held| managed_roles.iter().any(|role| role.id == held.id));
    let kept_teams = kept_teams.map(|team| ("teams[]", team.id.to_string()));
    let kept = kept_teams.chain(kept_roles.map(|role| ("orgRoles[]", role.id.to_string()))).collect();
    let provider = managed.provider(id).unwrap_or_default().to_owned();
    let in_teams = member.teams.iter().map(|team| team.id.to_string()).collect();
    let with_roles = member.org_roles.iter().map(|role| role.id.to_string()).collect();
    let name = match managed.name(id) {
        Some(provider) => Either::Left(view! {
            <input type="hidden" name="name" value=member.name />
            <p class="text-muted">{t!(members.name_is_managed, provider)}</p>
        }),
        None => Either::Right(view! {
            <Field name="name" label=t!(members.name) required=true error=form.error("name")>
                <TextInput value=form.value("name", &member.name) autocomplete="off" />
            </Field>
        }),
    };
    view! {
        <Card title=t!(members.edit_title)>
            <Form action={form::action::<UpdateMember>()}>
                <ErrorSummary errors=form.problems(&[("name", t!(members.name)), ("orgRoles", t!(members.org_roles)), ("teams", t!(members.teams))]) />
                <RevisionInput record=Record::Member(id) form />
                <input type="hidden" name="id" value=member.id.to_string() />
                {name}
                <MembershipFields form team_ids=in_teams role_ids=with_roles teams roles />
                <ManagedFields provider managed_names=what hidden_fields=kept />
                <ConfirmImpact impact=form.impact() />
                <div class="actions"><Button variant=Variant::Primary>{t!(members.save)}</Button></div>
            </Form>
        </Card>
    }
}

/// Deactivates or reactivates the member. `deactivated_by` names the identity provider that deactivated them, if any.
#[component]
fn ActivationCard(member: MemberView, deactivated_by: Option<String>) -> impl IntoView {
    if member.active {
        let href = format!("/settings/members/{}/deactivate", member.id);
        return EitherOf3::A(view! {
            <DangerCard title=t!(members.deactivate_title) text=t!(members.deactivate_text)>
                <LinkButton href variant=Variant::DangerQuiet icon=Glyph::Ban>{t!(members.deactivate_link)}</LinkButton>
            </DangerCard>
        });
    }
    if let Some(provider) = deactivated_by {
        let message = t!(members.deactivated_by_provider, provider);
        return EitherOf3::B(view! { <Card title=t!(members.reactivate)><p class="text-muted">{message}</p></Card> });
    }
    EitherOf3::C(view! {
        <Card title=t!(members.reactivate)>
            <div class="flex flex-wrap items-center justify-between gap-3">
                <p class="flex-1 basis-64 text-muted">
                    {t!(members.reactivate_text)}
                </p>
                <Form action={form::action::<ReactivateMember>()} bare=true>
                    <input type="hidden" name="id" value=member.id.to_string() />
                    <Button icon=Glyph::RotateCcw>{t!(members.reactivate)}</Button>
                </Form>
            </div>
        </Card>
    })
}
