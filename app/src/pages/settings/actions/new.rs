//! `/settings/new-action`: the form for a custom action. The path isn't below `/settings/actions`, because any segment
//! there is an action's key.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use crate::components::settings::actions::{ACTION_FORM, ACTION_LABELS, ActionFields};
use crate::components::settings::{Section, SettingsFrame};
use crate::form::Typed;
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::reader_with;
use crate::server_functions::actions::CreateAction;
use crate::{form, page};

#[component]
pub fn NewActionPage() -> impl IntoView {
    page::inside(reader_with(Permission::PoliciesManage), |viewer| {
        let form = Typed::new(form::of::<CreateAction>());
        view! {
            <SettingsFrame viewer section=Section::Actions title=t!(own_actions.new)>
                <Card>
                    <Form action={form::action::<CreateAction>()} id=ACTION_FORM>
                        <ErrorSummary errors=form.problems(&ACTION_LABELS) />
                        <ActionFields form />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(own_actions.create)}</Button>
                            <LinkButton href=Section::Actions.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
