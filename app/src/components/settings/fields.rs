//! Form fields that are shared by the create and edit forms in the settings.

use std::collections::BTreeSet;

use governance::Permission;
use governance::policy::production::{PRODUCTION, means_production};
use governance::wire::Ref;
use governance::wire::directory::{ClusterBody, MemberView, OrgRoleBody, OrgRoleView, ProjectBody, TeamBody};
use leptos::prelude::*;
use words::view;

use super::{AliasesField, LabelsField, summarize_permissions};
use crate::components::picker::{MAX_LISTED_MEMBERS, PickedItem, Picker, PickerKind, PickerSuggestion, SuggestionList};
use crate::form::FormHandle;
use crate::kit::{CheckboxGroup, Choice, ChoiceLayout, ChoiceSearch, Field, FormRow, Script, Select, TextInput};
use crate::server_functions::environments::FROM_NAME;

/// Fields for a team's name and members.
#[component]
pub fn TeamFields(
    form: FormHandle,
    #[prop(optional)] stored: TeamBody,
    /// All members. Deactivated members are offered only if they are already in the team.
    members: Vec<MemberView>,
) -> impl IntoView {
    let name = form.value("name", &stored.name);
    let selected = form.values("members", &stored.members);
    let offered = members.into_iter().filter(|member| member.active || stored.members.contains(&member.id.to_string()));
    let offered = Vec::from_iter(offered);
    let members = if offered.len() > MAX_LISTED_MEMBERS {
        member_picker(form, offered, &selected)
    } else {
        member_checkboxes(form, offered, selected)
    };
    view! {
        <Field name="name" label=t!(teams.name) required=true error=form.error("name")>
            <TextInput value=name />
        </Field>
        {members}
    }
}

fn member_checkboxes(form: FormHandle, members: Vec<MemberView>, selected: Vec<String>) -> AnyView {
    let choice = |member: MemberView| {
        let hint = if member.active { member.email } else { t!(teams.deactivated_member, email = member.email) };
        Choice::new(member.id.to_string(), member.name).hint(hint)
    };
    let choices = members.into_iter().map(choice).collect();
    view! { <CheckboxGroup name="members[]" legend=t!(teams.members) layout=ChoiceLayout::Scroll choices selected error=form.error("members") /> }
        .into_any()
}

/// A picked member is submitted by email address, because IDs would double the size of the suggestions.
fn member_picker(form: FormHandle, members: Vec<MemberView>, values: &[String]) -> AnyView {
    let values = BTreeSet::from_iter(values);
    let mut selected = Vec::new();
    let mut suggestions = Vec::new();
    for MemberView { id, name, email, active, .. } in members {
        let id = id.to_string();
        if values.contains(&id) || values.contains(&email) {
            let hint = if active { String::new() } else { t!(teams.deactivated_member, email) };
            selected.push(PickedItem { value: id, label: name, hint });
        } else {
            suggestions.push(PickerSuggestion { text: email.clone(), label: name, value: email });
        }
    }
    let kind = PickerKind::Members;
    view! {
        <Picker form name="members" legend=t!(teams.members) kind selected hint=t!(editor.pick_members_hint) />
        <SuggestionList kind suggestions />
    }
    .into_any()
}

/// Fields for an org role's name and permissions.
#[component]
pub fn OrgRoleFields(
    form: FormHandle,
    #[prop(optional)] stored: OrgRoleBody,
    /// Whether the role is built in, so that its name can't change.
    #[prop(optional)]
    built_in: bool,
) -> impl IntoView {
    let choices =
        Permission::ALL.iter().map(|each| Choice::new(each.key(), each.description()).hint(each.key())).collect();
    let name = form.value("name", &stored.name);
    let name = if built_in {
        view! { <input type="hidden" name="name" value=stored.name.clone() /> }.into_any()
    } else {
        view! {
            <Field
                name="name"
                label=t!(org_roles.name)
                hint=t!(org_roles.name_hint)
                required=true
                error=form.error("name")
            >
                <TextInput value=name placeholder="tech-lead" />
            </Field>
        }
        .into_any()
    };
    view! {
        {name}
        <CheckboxGroup
            name="permissions[]"
            legend=t!(org_roles.permissions)
            hint=t!(org_roles.permissions_hint)
            choices
            selected=form.values("permissions", &stored.permissions)
            error=form.error("permissions")
        />
    }
}

/// Fields for the teams and org roles of a member or an invitation.
#[component]
pub fn MembershipFields(
    form: FormHandle,
    /// The ids of the currently assigned teams.
    #[prop(optional)]
    team_ids: Vec<String>,
    /// The ids of the currently assigned org roles.
    #[prop(optional)]
    role_ids: Vec<String>,
    /// All teams of the organization.
    teams: Vec<Ref>,
    /// All org roles of the organization.
    roles: Vec<OrgRoleView>,
) -> impl IntoView {
    let role_choices = roles
        .into_iter()
        .map(|role| Choice::new(role.id.to_string(), role.name).hint(summarize_permissions(&role.permissions)))
        .collect();
    let team_choices: Vec<_> = teams.into_iter().map(|team| Choice::new(team.id.to_string(), team.name)).collect();
    let teams_hint = if team_choices.is_empty() { t!(members.no_teams_hint) } else { t!(members.teams_hint) };
    let (count, selected, error) = (team_choices.len(), form.values("teams", &team_ids), form.error("teams"));
    view! {
        <CheckboxGroup
            name="orgRoles[]"
            legend=t!(members.org_roles)
            hint=t!(members.org_roles_hint)
            layout=ChoiceLayout::Scroll
            choices=role_choices
            selected=form.values("orgRoles", &role_ids)
            error=form.error("orgRoles")
        />
        <ChoiceSearch label=t!(members.search_teams) count>
            <CheckboxGroup
                name="teams[]"
                legend=t!(members.teams)
                hint=teams_hint
                layout=ChoiceLayout::Scroll
                choices=team_choices
                selected
                error
            />
        </ChoiceSearch>
    }
}

/// Fields for a project's name, slug and aliases.
#[component]
pub fn ProjectFields(
    form: FormHandle,
    #[prop(optional)] stored: ProjectBody,
    /// Further fields, between the name and the aliases.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    view! {
        <FormRow>
            <NameAndSlugFields form name=stored.name slug=stored.slug example="api" />
        </FormRow>
        {children.map(|children| children())}
        <AliasesField form aliases=stored.aliases.unwrap_or_default() example="acme/api" />
    }
}

/// Fields for a cluster's name, slug, labels and aliases, and for an environment name. Policies for environments of
/// that name also apply to actions on the whole cluster.
#[component]
pub fn ClusterFields(
    form: FormHandle,
    #[prop(optional)] stored: ClusterBody,
    #[prop(optional)] is_production: bool,
) -> impl IntoView {
    let is_new = stored.slug.is_empty();
    let (preset, hint) = match stored.environment.as_deref() {
        None if is_new => (FROM_NAME, t!(clusters.counts_as_hint)),
        None if is_production => (PRODUCTION, t!(clusters.counts_as_preset)),
        Some(name) if is_production && !means_production(name) => (name, t!(clusters.counts_as_other)),
        name => (name.unwrap_or_default(), t!(clusters.counts_as_hint)),
    };
    let environment = form.value("environment", preset);
    let control = move || {
        if !is_new {
            return view! { <TextInput value=environment placeholder=PRODUCTION /> }.into_any();
        }
        let choices = vec![
            Choice::new(FROM_NAME, t!(clusters.counts_as_from_name)),
            Choice::new(PRODUCTION, PRODUCTION),
            Choice::new("", t!(clusters.counts_as_nothing)),
        ];
        view! { <Select choices selected=environment /> }.into_any()
    };
    view! {
        <FormRow>
            <NameAndSlugFields form name=stored.name slug=stored.slug example="eu-1" />
        </FormRow>
        <FormRow>
            <LabelsField
                form
                labels=stored.labels.unwrap_or_default()
                note=t!(clusters.labels_note)
            />
            <AliasesField
                form
                aliases=stored.aliases.unwrap_or_default()
                example="arn:aws:eks:eu-west-1:123456789012:cluster/prod"
            />
        </FormRow>
        <Field
            name="environment"
            label=t!(clusters.counts_as)
            hint
            error=form.error("environment")
        >
            {control()}
        </Field>
    }
}

/// Fields for a display name and a slug. If there is no slug yet, a script suggests one from the name.
#[component]
fn NameAndSlugFields(form: FormHandle, name: String, slug: String, example: &'static str) -> impl IntoView {
    let is_new = slug.is_empty();
    let hint = if is_new { t!(settings.new_slug_hint) } else { t!(settings.slug_hint) };
    let (name, slug) = (form.value("name", &name), form.value("slug", &slug));
    let fields = view! {
        <Field name="name" label=t!(settings.name) required=true error=form.error("name")>
            <TextInput value=name />
        </Field>
        <Field
            name="slug"
            label=t!(settings.slug)
            hint
            required=true
            error=form.error("slug")
        >
            <TextInput value=slug placeholder=example mono=true />
        </Field>
    };
    if is_new {
        view! {
            <slug-suggestion class="contents">{fields}</slug-suggestion>
            <Script name="slug-suggestion.js" text=include_str!("../../../../public/slug-suggestion.js") />
        }
        .into_any()
    } else {
        fields.into_any()
    }
}
