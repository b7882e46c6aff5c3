//! Settings for the content of the organization's emails and chat messages.

use governance::wire::directory::MessageSettings;
use leptos::prelude::*;
use service::revisions::Record;
use words::view;

use crate::form::{self, FormHandle, RevisionInput};
use crate::kit::{Button, Card, Checkbox, ErrorSummary, Fact, Facts, Form, Variant};
use crate::server_functions::organization::SetMessageSettings;

/// A read-only view of the settings, for members who can't change them.
#[component]
pub fn MessagesCard(messages: MessageSettings) -> impl IntoView {
    let state = if messages.show_changes { t!(organization.changes_shown) } else { t!(organization.changes_hidden) };
    view! {
        <Card title=t!(organization.messages_title)>
            <Facts><Fact term=t!(organization.changes_term)>{state}</Fact></Facts>
        </Card>
    }
}

#[component]
pub fn MessagesForm(messages: MessageSettings) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SetMessageSettings>());
    view! {
        <Card title=t!(organization.messages_title) id="messages">
            <Form action={form::action::<SetMessageSettings>()}>
                <ErrorSummary errors=form.problems(&[]) />
                <RevisionInput record=Record::MessageSettings form />
                <Checkbox
                    name="showChanges"
                    label=t!(organization.changes_label)
                    hint=t!(organization.changes_hint)
                    checked=form.is_selected("showChanges", "true", messages.show_changes)
                />
                <div class="actions"><Button variant=Variant::Primary>{t!(organization.save_messages)}</Button></div>
            </Form>
        </Card>
    }
}
