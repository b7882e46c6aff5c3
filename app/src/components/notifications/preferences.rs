//! The current user's notification preferences.

use governance::event::NotificationKind;
use governance::wire::notifications::{NotificationPreferences, QuietHoursBody};
use leptos::prelude::*;
use service::revisions::Record;
use words::view;

use crate::components::zones::ZoneList;
use crate::form::{self, FormHandle, RevisionInput};
use crate::kit::{
    Button, Card, CheckboxGroup, CheckboxPairs, Choice, ErrorSummary, Field, Form, FormRow, Select, TextInput,
};
use crate::server_functions::notifications::SetNotificationPreferences;

const ZONE_LIST_ID: &str = "quiet-zones";

/// A form to choose the kinds of notification. It also offers email per kind if the server sends email, and quiet
/// hours if email or Slack could disturb.
#[component]
pub fn NotificationPreferencesCard(
    preferences: NotificationPreferences,
    /// Whether the server is configured to send email.
    can_send_mail: bool,
    /// Whether the organization has a Slack app.
    #[prop(optional)]
    has_slack: bool,
    /// The organization's time zone.
    zone: String,
) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SetNotificationPreferences>());
    let choices: Vec<_> = NotificationKind::ALL
        .into_iter()
        .map(|kind| Choice::new(kind.into_str(), kind.title()).hint(kind.description()))
        .collect();
    let (selected, by_mail) =
        (form.values("kinds", &kind_keys(&preferences.kinds)), form.values("email", &kind_keys(&preferences.email)));
    let fields = if can_send_mail {
        view! {
            <CheckboxPairs
                name="kinds[]"
                legend=t!(notifications.notify_when)
                choices
                selected
                second="email[]"
                second_label=t!(notifications.also_by_email)
                second_selected=by_mail
                hint=t!(notifications.also_by_email_hint)
            />
            <input type="hidden" name="mail" value="true" />
        }
        .into_any()
    } else {
        view! { <CheckboxGroup name="kinds[]" legend=t!(notifications.notify_when) choices selected /> }.into_any()
    };
    let description = if can_send_mail {
        t!(notifications.settings_description_with_email)
    } else {
        t!(notifications.settings_description)
    };
    view! {
        <Card id="notifications" title=t!(notifications.title) description>
            <Form action={form::action::<SetNotificationPreferences>()}>
                <ErrorSummary errors=form.problems(&FIELD_LABELS) />
                <RevisionInput record=Record::NotificationPreferences form />
                {fields}
                {(can_send_mail || has_slack).then(|| view! { <QuietHoursFields form quiet=preferences.quiet_hours zone /> })}
                <div class="actions"><Button>{t!(notifications.save)}</Button></div>
            </Form>
        </Card>
    }
}

const FIELD_LABELS: [(&str, &str); 3] = [
    ("quietFrom", t!(notifications.quiet_from)),
    ("quietTo", t!(notifications.quiet_to)),
    ("quietZone", t!(notifications.quiet_zone)),
];

/// Fields for the hours without emails and Slack messages. A hidden field tells the form handler that they were shown.
#[component]
fn QuietHoursFields(
    form: FormHandle,
    /// The stored quiet hours.
    quiet: Option<QuietHoursBody>,
    /// The organization's time zone, used as the default.
    zone: String,
) -> impl IntoView {
    let hour = |hour: Option<u8>| hour.map(|hour| hour.to_string()).unwrap_or_default();
    let from = form.value("quietFrom", &hour(quiet.as_ref().map(|quiet| quiet.from)));
    let to = form.value("quietTo", &hour(quiet.as_ref().map(|quiet| quiet.to)));
    let zone = form.value("quietZone", &quiet.map_or(zone, |quiet| quiet.timezone));
    let hours = || (0..24).map(|hour| Choice::new(hour.to_string(), format!("{hour:02}:00"))).collect::<Vec<_>>();
    view! {
        <input type="hidden" name="quiet" value="true" />
        <FormRow>
            <Field name="quietFrom" label=t!(notifications.quiet_from) error=form.error("quietFrom")>
                <Select choices=hours() selected=from blank=t!(notifications.quiet_not_set) />
            </Field>
            <Field name="quietTo" label=t!(notifications.quiet_to) error=form.error("quietTo")>
                <Select choices=hours() selected=to blank=t!(notifications.quiet_not_set) />
            </Field>
            <Field name="quietZone" label=t!(notifications.quiet_zone) error=form.error("quietZone")>
                <TextInput value=zone autocomplete="off" attr:list=ZONE_LIST_ID />
            </Field>
        </FormRow>
        <ZoneList id=ZONE_LIST_ID />
    }
}

fn kind_keys(kinds: &[NotificationKind]) -> Vec<String> {
    kinds.iter().map(|kind| kind.into_str().to_owned()).collect()
}
