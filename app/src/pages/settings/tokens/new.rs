//! `/settings/tokens/new`: the form for a new API token.

use governance::Permission;
use governance::wire::directory::TokenScope;
use leptos::prelude::*;
use words::view;

use crate::components::settings::{Section, SettingsFrame, lives};
use crate::form::{Once, Typed};
use crate::kit::{
    Button, Card, CheckboxGroup, Choice, ErrorSummary, Field, Form, LinkButton, Select, TextInput, Variant,
};
use crate::pages::settings::reader_with;
use crate::server_functions::tokens::IssueToken;
use crate::{form, page};

#[component]
pub fn NewTokenPage() -> impl IntoView {
    page::inside(reader_with(Permission::TokensManage), |viewer| {
        let form = Typed::new(form::of::<IssueToken>());
        let usual: Vec<_> = TokenScope::USUAL.iter().map(|scope| scope.key().to_owned()).collect();
        let scopes =
            TokenScope::ALL.iter().map(|scope| Choice::new(scope.key(), scope.says()).hint(scope.key())).collect();
        let labels = [("name", t!(tokens.name)), ("scopes", t!(tokens.scopes)), ("expiresInDays", t!(tokens.expires))];
        view! {
            <SettingsFrame
                viewer
                section=Section::Tokens
                title=t!(tokens.new)
                description=t!(tokens.new_description)
            >
                <Card>
                    <Form action={form::action::<IssueToken>()}>
                        <ErrorSummary errors=form.problems(&labels) />
                        <Once />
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
                            selected=form.values("scopes", &usual)
                            error=form.error("scopes")
                        />
                        <Field name="expiresInDays" label=t!(tokens.expires) error=form.error("expiresInDays")>
                            <Select choices=lives() selected=form.value("expiresInDays", "90") blank=t!(tokens.never_expires) />
                        </Field>
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(tokens.create)}</Button>
                            <LinkButton href=Section::Tokens.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
