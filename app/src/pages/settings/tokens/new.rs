//! `/settings/tokens/new`: the form for a new API token.

use governance::Permission;
use governance::wire::directory::TokenScope;
use leptos::prelude::*;
use words::view;

use crate::components::settings::{SettingsFrame, SettingsSection, lifetime_choices};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{
    Button, Card, CheckboxGroup, Choice, ErrorSummary, Field, Form, LinkButton, Select, TextInput, Variant,
};
use crate::pages::settings::require_permission;
use crate::server_functions::tokens::IssueToken;
use crate::{form, page};

#[component]
pub fn NewTokenPage() -> impl IntoView {
    page::load_in_frame(require_permission(Permission::TokensManage), |viewer| {
        let form = FormHandle::new(form::state_for::<IssueToken>());
        let default_scopes: Vec<_> = TokenScope::PIPELINE_DEFAULTS.iter().map(|scope| scope.key().to_owned()).collect();
        let scopes = TokenScope::ALL
            .iter()
            .map(|scope| Choice::new(scope.key(), scope.description()).hint(scope.key()))
            .collect();
        let labels = [("name", t!(tokens.name)), ("scopes", t!(tokens.scopes)), ("expiresInDays", t!(tokens.expires))];
        view! {
            <SettingsFrame
                viewer
                section=SettingsSection::Tokens
                title=t!(tokens.new)
                description=t!(tokens.new_description)
            >
                <Card>
                    <Form action={form::action::<IssueToken>()}>
                        <ErrorSummary errors=form.problems(&labels) />
                        <IdempotencyKeyInput />
                        <Field
                            name="name"
                            label=t!(tokens.name)
                            hint=t!(tokens.name_hint)
                            required=true
                            error=form.error("name")
                        >
                            <TextInput value=form.value("name", "") autocomplete="off" />
                        </Field>
                        <CheckboxGroup
                            name="scopes[]"
                            legend=t!(tokens.scopes)
                            hint=t!(tokens.scopes_hint)
                            required=true
                            choices=scopes
                            selected=form.values("scopes", &default_scopes)
                            error=form.error("scopes")
                        />
                        <Field name="expiresInDays" label=t!(tokens.expires) error=form.error("expiresInDays")>
                            <Select choices=lifetime_choices() selected=form.value("expiresInDays", "90") blank=t!(tokens.never_expires) />
                        </Field>
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(tokens.create)}</Button>
                            <LinkButton href=SettingsSection::Tokens.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
