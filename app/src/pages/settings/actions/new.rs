//! `/settings/new-action`: the form for a custom action. The path isn't below `/settings/actions`, because any segment
//! there is an action's key.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use crate::components::settings::actions::{ACTION_FORM_ID, ACTION_LABELS, ActionFields};
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::form::FormHandle;
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::require_permission;
use crate::server_functions::actions::CreateAction;
use crate::{form, page};

#[component]
pub fn NewActionPage() -> impl IntoView {
    page::load_in_frame(require_permission(Permission::PoliciesManage), |viewer| {
        let form = FormHandle::new(form::state_for::<CreateAction>());
        view! {
            <SettingsFrame viewer section=SettingsSection::Actions title=t!(own_actions.new)>
                <Card>
                    <Form action={form::action::<CreateAction>()} id=ACTION_FORM_ID>
                        <ErrorSummary errors=form.problems(&ACTION_LABELS) />
                        <ActionFields form />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(own_actions.create)}</Button>
                            <LinkButton href=SettingsSection::Actions.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
