//! `/settings/single-sign-on`: join rules, group mappings and SCIM.

use governance::Permission;
use governance::organization::people::OWNER;
use governance::wire::Ref;
use governance::wire::directory::OrgRoleView;
use governance::wire::single_sign_on::{GroupBody, GroupView, JoiningBody, JoiningView, ProviderView, SignOnView};
use leptos::prelude::*;
use service::accounts::providers::rules;
use service::directory::{members, org_roles, teams};
use words::view;

use super::require_permission;
use super::scim::{ScimCards, ScimOutcome};
use crate::components::settings::{
    ConfirmImpact, ErrorOrImpactConfirmation, LinkChips, MembershipFields, SettingsFrame, SettingsSection,
};
use crate::form::FormHandle;
use crate::kit::{
    Button, Card, Cell, Choice, Column, EmptyState, ErrorSummary, Field, Form, FormRow, Glyph, LinkButton, Row, Select,
    Size, Table, TextInput, Variant,
};
use crate::moment::Moment;
use crate::server_functions::single_sign_on::{
    AllowJoining, DisallowJoining, MapGroup, UnmapGroup, group_mapping_id, join_rule_id,
};
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

const LABELS: [(&str, &str); 6] = [
    ("provider", t!(single_sign_on.provider)),
    ("domain", t!(single_sign_on.domain)),
    ("group", t!(single_sign_on.group)),
    ("orgRole", t!(single_sign_on.org_role)),
    ("orgRoles", t!(single_sign_on.org_roles)),
    ("teams", t!(single_sign_on.teams)),
];

struct SingleSignOnPageData {
    viewer: Viewer,
    rules: SignOnView,
    teams: Vec<Ref>,
    roles: Vec<OrgRoleView>,
    /// Whether any provider sends groups at login, so that people can join by group.
    joins_by_group: bool,
    is_owner: bool,
    moment: Moment,
}

/// Shows the rules that let people join without an invitation, and the teams and org roles that provider groups grant.
#[component]
pub fn SingleSignOnPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<SingleSignOnPageData, AppError> {
    let (system, viewer) = (system()?, require_permission(Permission::OrganizationManage).await?);
    // Rules can't grant the owner role, so don't offer it.
    let roles = org_roles::list(&system, &viewer.caller).await?.into_iter();
    let viewer_roles = members::show(&system, &viewer.caller, viewer.caller.member).await?.org_roles;
    Ok(SingleSignOnPageData {
        is_owner: viewer_roles.iter().any(|role| role.name == OWNER),
        joins_by_group: system.providers().iter().any(|provider| provider.sends_groups),
        moment: Moment::load().await?,
        rules: rules::show(&system, &viewer.caller).await?,
        teams: teams::choices(&system, &viewer.caller).await?,
        roles: roles.filter(|role| !(role.built_in && role.name == OWNER)).collect(),
        viewer,
    })
}

fn render(data: SingleSignOnPageData) -> impl IntoView {
    let SingleSignOnPageData {
        viewer,
        rules: SignOnView { providers, joining, groups, scim },
        teams,
        roles,
        joins_by_group,
        is_owner,
        moment,
    } = data;
    let can_manage = viewer.can(Permission::MembersManage) && !providers.is_empty();
    let off = providers.is_empty().then(|| view! { <Card flush=true><NoProviderConfigured /></Card> });
    let names = providers.iter().map(|provider| provider.name.as_str()).collect::<Vec<_>>().join(", ");
    let description = match names.as_str() {
        "" => SettingsSection::SingleSignOn.description().to_owned(),
        names => t!(single_sign_on.description, providers = names),
    };
    let sends_groups = providers.iter().any(|provider| provider.sends_groups);
    let joining: Vec<_> = joining.into_iter().map(|rule| joining_row(rule, &providers, can_manage)).collect();
    let groups: Vec<_> = groups.into_iter().map(|rule| group_row(rule, &providers, can_manage)).collect();
    let (disallowed, unmapped) = (form::state_for::<DisallowJoining>(), form::state_for::<UnmapGroup>());
    let (disallowed_id, unmapped_id) = (disallowed.value("id", ""), unmapped.value("id", ""));
    let allow = can_manage.then(
        || view! { <JoinRuleCard providers=providers.clone() roles=roles.clone() sends_groups=joins_by_group /> },
    );
    let url = scim.first().map(|scim| scim.url.clone());
    let scim = view! { <ScimCards providers=providers.clone() connected=scim roles=roles.clone() is_owner moment /> };
    let map =
        (can_manage && sends_groups).then(|| view! { <GroupMappingCard providers=providers.clone() teams roles /> });
    view! {
        <SettingsFrame viewer section=SettingsSection::SingleSignOn description>
            <ErrorOrImpactConfirmation
                form=disallowed
                title=t!(single_sign_on.rule_not_removed)
                confirm_label=t!(single_sign_on.remove_anyway)
                action={form::action::<DisallowJoining>()}
                target=disallowed_id
            />
            <ErrorOrImpactConfirmation
                form=unmapped
                title=t!(single_sign_on.group_not_removed)
                confirm_label=t!(single_sign_on.remove_anyway)
                action={form::action::<UnmapGroup>()}
                target=unmapped_id
            />
            <ScimOutcome url />
            {off}
            {scim}
            {(!joining.is_empty()).then(|| {
                let columns = [t!(single_sign_on.people_column), t!(single_sign_on.provider), t!(single_sign_on.org_role)].map(Column::text).into_iter();
                let columns = columns.chain([Column::actions(t!(single_sign_on.remove))]).collect();
                view! {
                    <Card title=t!(single_sign_on.joining_title) description=t!(single_sign_on.joining_description) flush=true>
                        <Table caption=t!(single_sign_on.joining_title) columns>{joining}</Table>
                    </Card>
                }
            })}
            {allow}
            {(!groups.is_empty()).then(|| {
                let columns = [t!(single_sign_on.group), t!(single_sign_on.provider), t!(single_sign_on.teams), t!(single_sign_on.org_roles)].map(Column::text).into_iter();
                let columns = columns.chain([Column::actions(t!(single_sign_on.remove))]).collect();
                view! {
                    <Card title=t!(single_sign_on.groups_title) description=t!(single_sign_on.groups_description) flush=true>
                        <Table caption=t!(single_sign_on.groups_title) columns>{groups}</Table>
                    </Card>
                }
            })}
            {map}
        </SettingsFrame>
    }
}

/// The empty state that links to the setup guide when the server has no identity provider.
#[component]
fn NoProviderConfigured() -> impl IntoView {
    view! {
        <EmptyState
            icon=Glyph::Lock
            title=t!(single_sign_on.off_title)
            text=t!(single_sign_on.off_text)
        >
            <LinkButton href="/docs/single-sign-on">{t!(single_sign_on.off_link)}</LinkButton>
        </EmptyState>
    }
}

/// Returns the issuer of the provider called `name`. If the provider is no longer configured, `name` is already its
/// issuer.
fn issuer(name: &str, providers: &[ProviderView]) -> String {
    providers.iter().find(|provider| provider.name == name).map_or(name, |provider| &provider.issuer).to_owned()
}

fn joining_row(rule: JoiningView, providers: &[ProviderView], can_remove: bool) -> impl IntoView + use<> {
    let people = match (&rule.domain, &rule.group) {
        (Some(domain), _) => t!(single_sign_on.people_of_domain, domain),
        (_, group) => t!(single_sign_on.people_of_group, group = group.as_deref().unwrap_or_default()),
    };
    let label = t!(single_sign_on.remove_rule_label, people);
    let id = join_rule_id(&JoiningBody {
        provider: Some(issuer(&rule.provider, providers)),
        domain: rule.domain,
        group: rule.group,
        org_role: String::new(),
    });
    view! {
        <Row>
            <Cell><span class="cell-title">{people}</span></Cell>
            <Cell label=t!(single_sign_on.provider)>{rule.provider}</Cell>
            <Cell label=t!(single_sign_on.org_role)><LinkChips items=vec![rule.org_role] base_path="/settings/org-roles" /></Cell>
            <Cell actions=true>{can_remove.then(|| view! { <RemoveRuleButton action={form::action::<DisallowJoining>()} id label /> })}</Cell>
        </Row>
    }
}

fn group_row(rule: GroupView, providers: &[ProviderView], can_remove: bool) -> impl IntoView + use<> {
    let label = t!(single_sign_on.remove_group_label, group = rule.group);
    let provider = Some(issuer(&rule.provider, providers));
    let id = group_mapping_id(&GroupBody { provider, group: rule.group.clone(), ..GroupBody::default() });
    let chips = |things: Vec<Ref>, under: &'static str| view! { <LinkChips items=things base_path=under /> };
    view! {
        <Row>
            <Cell><span class="cell-title">{rule.group}</span></Cell>
            <Cell label=t!(single_sign_on.provider)>{rule.provider}</Cell>
            <Cell label=t!(single_sign_on.teams)>{chips(rule.teams, "/settings/teams")}</Cell>
            <Cell label=t!(single_sign_on.org_roles)>{chips(rule.org_roles, "/settings/org-roles")}</Cell>
            <Cell actions=true>{can_remove.then(|| view! { <RemoveRuleButton action={form::action::<UnmapGroup>()} id label /> })}</Cell>
        </Row>
    }
}

#[component]
fn RemoveRuleButton(action: &'static str, id: String, label: String) -> impl IntoView {
    view! {
        <Form action bare=true>
            <input type="hidden" name="id" value=id />
            <Button size=Size::Small variant=Variant::DangerQuiet label>{t!(single_sign_on.remove)}</Button>
        </Form>
    }
}

/// The field for a rule's provider. It's hidden if there is only one provider.
#[component]
fn ProviderField(form: FormHandle, id: &'static str, providers: Vec<ProviderView>) -> impl IntoView {
    let choices: Vec<_> = providers.into_iter().map(|provider| Choice::new(provider.issuer, provider.name)).collect();
    match choices.as_slice() {
        [only] => view! { <input type="hidden" name="provider" value=only.value.clone() /> }.into_any(),
        _ => view! {
            <Field name="provider" id label=t!(single_sign_on.provider) required=true error=form.error("provider")>
                <Select choices selected=form.value("provider", "") />
            </Field>
        }
        .into_any(),
    }
}

/// Returns the form's errors, linked to their fields. Two forms have a provider and a group field, so those ids start
/// with `prefix`.
fn prefixed_errors(form: FormHandle, prefix: &str) -> Vec<(String, String)> {
    let linked = |(field, message): (String, String)| match field.as_str() {
        "provider" | "group" => (format!("{prefix}-{field}"), message),
        _ => (field, message),
    };
    form.problems(&LABELS).into_iter().map(linked).collect()
}

/// The picker for the org role that new members get. Defaults to `member` if `chosen` is empty.
#[component]
pub(super) fn RoleSelect(roles: Vec<OrgRoleView>, chosen: String) -> impl IntoView {
    let default_role = roles.iter().find(|role| chosen.is_empty() && role.built_in && role.name == "member");
    let selected = default_role.map_or(chosen, |role| role.id.to_string());
    let choices = roles.into_iter().map(|role| Choice::new(role.id.to_string(), role.name)).collect();
    view! { <Select choices selected /> }
}

#[component]
fn JoinRuleCard(providers: Vec<ProviderView>, roles: Vec<OrgRoleView>, sends_groups: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<AllowJoining>());
    let group = sends_groups.then(|| {
        view! {
            <Field name="group" id="joining-group" label=t!(single_sign_on.allow_group) hint=t!(single_sign_on.allow_group_hint) error=form.error("group")>
                <TextInput value=form.value("group", "") />
            </Field>
        }
    });
    view! {
        <Card title=t!(single_sign_on.allow_title) description=t!(single_sign_on.allow_description)>
            <Form action={form::action::<AllowJoining>()}>
                <ErrorSummary errors=prefixed_errors(form, "joining") />
                <ProviderField form id="joining-provider" providers />
                <FormRow>
                    <Field name="domain" label=t!(single_sign_on.domain) hint=t!(single_sign_on.domain_hint) error=form.error("domain")>
                        <TextInput value=form.value("domain", "") autocomplete="off" />
                    </Field>
                    {group}
                </FormRow>
                <Field name="orgRole" label=t!(single_sign_on.org_role) required=true error=form.error("orgRole")>
                    <RoleSelect roles chosen=form.value("orgRole", "") />
                </Field>
                <ConfirmImpact impact=form.impact() />
                <div class="actions"><Button variant=Variant::Primary>{t!(single_sign_on.allow_submit)}</Button></div>
            </Form>
        </Card>
    }
}

#[component]
fn GroupMappingCard(providers: Vec<ProviderView>, teams: Vec<Ref>, roles: Vec<OrgRoleView>) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<MapGroup>());
    let providers = providers.into_iter().filter(|provider| provider.sends_groups).collect();
    view! {
        <Card
            title=t!(single_sign_on.map_title)
            description=t!(single_sign_on.map_description)
        >
            <Form action={form::action::<MapGroup>()}>
                <ErrorSummary errors=prefixed_errors(form, "mapped") />
                <ProviderField form id="mapped-provider" providers />
                <Field
                    name="group"
                    id="mapped-group"
                    label=t!(single_sign_on.group)
                    hint=t!(single_sign_on.map_group_hint)
                    required=true
                    error=form.error("group")
                >
                    <TextInput value=form.value("group", "") autocomplete="off" />
                </Field>
                <MembershipFields form teams roles />
                <ConfirmImpact impact=form.impact() />
                <div class="actions"><Button>{t!(single_sign_on.map_submit)}</Button></div>
            </Form>
        </Card>
    }
}
