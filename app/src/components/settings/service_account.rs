//! The form fields of a service account.

use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::ServiceAccountBody;
use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{CheckboxGroup, Choice, Field, Select, TextInput};

/// Fields for a service account's name, owning team and scopes.
#[component]
pub fn ServiceAccountFields(
    form: FormHandle,
    stored: ServiceAccountBody,
    /// All teams of the organization.
    teams: Vec<Ref>,
) -> impl IntoView {
    let teams = teams.into_iter().map(|team| Choice::new(team.id.to_string(), team.name)).collect();
    let scopes = TokenScope::ALL.into_iter().filter(|scope| *scope != TokenScope::TokensManage);
    let scopes = scopes.map(|scope| Choice::new(scope.key(), scope.description()).hint(scope.key())).collect();
    let (name, team) =
        (form.value("name", &stored.name), form.value("team", stored.team.as_deref().unwrap_or_default()));
    view! {
        <Field
            name="name"
            label=t!(service_accounts.name)
            hint=t!(service_accounts.name_hint)
            required=true
            error=form.error("name")
        >
            <TextInput value=name autocomplete="off" />
        </Field>
        <Field name="team" label=t!(service_accounts.team) hint=t!(service_accounts.team_hint) error=form.error("team")>
            <Select choices=teams selected=team blank=t!(settings.none) />
        </Field>
        <CheckboxGroup
            name="scopes[]"
            legend=t!(service_accounts.scopes)
            hint=t!(service_accounts.scopes_hint)
            required=true
            choices=scopes
            selected=form.values("scopes", &stored.scopes)
            error=form.error("scopes")
        />
    }
}
