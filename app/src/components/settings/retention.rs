//! The organization's retention period for payloads.

use governance::wire::privacy::Retention;
use leptos::prelude::*;
use service::revisions::Record;
use words::view;

use crate::form::{self, FormHandle, RevisionInput};
use crate::kit::{Button, Card, ErrorSummary, Fact, Facts, Field, Form, NumberInput, Variant};
use crate::server_functions::organization::SetRetention;

const DESCRIPTION: &str = t!(organization.retention_description);

/// A read-only view of the retention period, for members who can't change it.
#[component]
pub fn RetentionCard(retention: Retention) -> impl IntoView {
    view! {
        <Card title=t!(organization.retention_title) description=DESCRIPTION>
            <Facts><Fact term=t!(organization.retention_kept)>{retention.describe()}</Fact></Facts>
        </Card>
    }
}

#[component]
pub fn RetentionForm(retention: Retention) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SetRetention>());
    let months = form.value("payloadMonths", &retention.payload_months.to_string());
    view! {
        <Card title=t!(organization.retention_title) description=DESCRIPTION id="retention">
            <Form action={form::action::<SetRetention>()}>
                <ErrorSummary errors=form.problems(&[("payloadMonths", t!(organization.retention_in_errors))]) />
                <RevisionInput record=Record::Retention form />
                <Field
                    name="payloadMonths"
                    label=t!(organization.retention_label)
                    hint=t!(organization.retention_hint)
                    required=true
                    error=form.error("payloadMonths")
                >
                    <NumberInput value=months />
                </Field>
                <p class="text-muted">
                    {rich!(organization.retention_warning, link = <a class="link" href="/docs/privacy#keep-an-export">{t!(organization.retention_warning_link)}</a>)}
                </p>
                <div class="actions"><Button variant=Variant::Primary>{t!(organization.save_retention)}</Button></div>
            </Form>
        </Card>
    }
}
