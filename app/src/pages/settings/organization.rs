//! `/settings/organization`: settings that apply to the whole organization.

use governance::Place;
use governance::wire::directory::OrganizationView;
use governance::{Permission, Superseding};
use leptos::prelude::*;
use service::directory::organization;
use service::policies::ChangeSubject;
use service::revisions::Record;
use service::{break_glass, retention};
use words::view;

use crate::components::break_glass::{LimitsCard, LimitsForm};
use crate::components::policies::RequiredReasonField;
use crate::components::settings::{MessagesCard, MessagesForm};
use crate::components::settings::{RetentionCard, RetentionForm, SettingsFrame, SettingsSection};
use crate::components::zones::ZoneList;
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{
    Button, Card, Checkbox, Choice, ChoiceLayout, Code, ErrorSummary, Fact, Facts, Field, Form, FormRow, Glyph,
    LinkButton, NumberInput, RadioGroup, TextInput, Variant,
};
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::organization::UpdateOrganization;
use crate::session::{system, viewer};
use crate::{AppError, form, page};

const TIME_ZONE_LIST_ID: &str = "zones";

/// Shows the organization's name, time zone, time limits, retention and message settings.
#[component]
pub fn OrganizationPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = viewer().await?;
            let organization = organization::show(&system()?, &viewer.caller).await?;
            let limits = break_glass::limits(&system()?, &viewer.caller).await?;
            let retention = retention::show(&system()?, &viewer.caller).await?;
            let messages = service::directory::message_settings::show(&system()?, &viewer.caller).await?;
            let waiting =
                WaitingChanges::load(&system()?, &viewer.caller, ChangeSubject::Place(Place::Organization)).await?;
            Ok::<_, AppError>((viewer, organization, limits, retention, messages, waiting))
        },
        |(viewer, organization, limits, retention, messages, waiting)| {
            let policies_url = format!("/resources/organization/{}", organization.id);
            let actions = view! { <LinkButton href=policies_url icon=Glyph::ShieldCheck>{t!(settings.view_policies)}</LinkButton> };
            let content = if viewer.can(Permission::OrganizationManage) {
                view! { <EditOrganization organization /> <LimitsForm limits /> <RetentionForm retention /> <MessagesForm messages /> }.into_any()
            } else {
                view! { <OrganizationFacts organization /> <LimitsCard limits /> <RetentionCard retention /> <MessagesCard messages /> }
                    .into_any()
            };
            view! {
                <SettingsFrame
                    viewer
                    section=SettingsSection::Organization
                    description=SettingsSection::Organization.description()
                    actions=Some(actions.into_any())
                >
                    {waiting.notices()}
                    {content}
                </SettingsFrame>
            }
        },
    )
}

#[component]
fn OrganizationFacts(organization: OrganizationView) -> impl IntoView {
    let hours = |count: i64| t!(organization.hours, count);
    let second_factor = if organization.require_second_factor {
        t!(organization.second_factor_required)
    } else {
        t!(organization.second_factor_optional)
    };
    view! {
        <Card>
            <Facts>
                <Fact term=t!(organization.name)>{organization.name}</Fact>
                <Fact term=t!(organization.slug)><Code>{organization.slug}</Code></Fact>
                <Fact term=t!(organization.time_zone)>{organization.timezone}</Fact>
                <Fact term=t!(organization.time_zone_data)>{governance::timing::zone::edition()}</Fact>
                <Fact term=t!(organization.request_expiry)>{hours(organization.request_ttl_hours)}</Fact>
                <Fact term=t!(organization.approval_expiry)>{hours(organization.approval_ttl_hours)}</Fact>
                <Fact term=t!(organization.superseding_term)>{describe_superseding(organization.superseding).0}</Fact>
                <Fact term=t!(organization.second_factor)>{second_factor}</Fact>
            </Facts>
        </Card>
    }
}

/// Returns the label and hint for a way of superseding older requests.
fn describe_superseding(superseding: Superseding) -> (&'static str, &'static str) {
    match superseding {
        Superseding::Mark => (t!(organization.mark_older), t!(organization.mark_older_hint)),
        Superseding::Cancel => (t!(organization.cancel_older), t!(organization.cancel_older_hint)),
    }
}

#[component]
fn EditOrganization(organization: OrganizationView) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateOrganization>());
    let labels = [
        ("name", t!(organization.name)),
        ("timezone", t!(organization.time_zone)),
        ("requestTtlHours", t!(organization.request_expiry)),
        ("approvalTtlHours", t!(organization.approval_expiry)),
        ("superseding", t!(organization.superseding_in_errors)),
    ];
    let (request_ttl, approval_ttl) =
        (organization.request_ttl_hours.to_string(), organization.approval_ttl_hours.to_string());
    let (request_ttl, approval_ttl) =
        (form.value("requestTtlHours", &request_ttl), form.value("approvalTtlHours", &approval_ttl));
    let (name, zone) = (form.value("name", &organization.name), form.value("timezone", &organization.timezone));
    let superseding = form.value("superseding", organization.superseding.into_str());
    let choices = Superseding::ALL.map(|superseding| {
        let (label, hint) = describe_superseding(superseding);
        Choice::new(superseding.into_str(), label).hint(hint)
    });
    view! {
        <Card>
            <Form action={form::action::<UpdateOrganization>()}>
                <ErrorSummary errors=form.problems(&labels) />
                <RevisionInput record=Record::Organization form />
                <FormRow>
                    <Field
                        name="name"
                        label=t!(organization.name)
                        hint=t!(organization.name_hint, slug = organization.slug)
                        required=true
                        error=form.error("name")
                    >
                        <TextInput value=name autocomplete="organization" />
                    </Field>
                    <Field
                        name="timezone"
                        label=t!(organization.time_zone)
                        hint=t!(organization.time_zone_hint, edition = governance::timing::zone::edition())
                        error=form.error("timezone")
                    >
                        <TextInput value=zone autocomplete="off" attr:list=TIME_ZONE_LIST_ID />
                    </Field>
                </FormRow>
                <ZoneList id=TIME_ZONE_LIST_ID />
                <FormRow>
                    <Field
                        name="requestTtlHours"
                        label=t!(organization.request_expiry_label)
                        hint=t!(organization.request_expiry_hint)
                        required=true
                        error=form.error("requestTtlHours")
                    >
                        <NumberInput value=request_ttl />
                    </Field>
                    <Field
                        name="approvalTtlHours"
                        label=t!(organization.approval_expiry_label)
                        hint=t!(organization.approval_expiry_hint)
                        required=true
                        error=form.error("approvalTtlHours")
                    >
                        <NumberInput value=approval_ttl />
                    </Field>
                </FormRow>
                <RadioGroup
                    name="superseding"
                    legend=t!(organization.superseding_legend)
                    choices=choices.to_vec()
                    selected=superseding
                    layout=ChoiceLayout::Cards
                    error=form.error("superseding")
                />
                <Checkbox
                    name="requireSecondFactor"
                    label=t!(organization.second_factor_label)
                    hint=t!(organization.second_factor_hint)
                    checked=form.is_selected("requireSecondFactor", "true", organization.require_second_factor)
                />
                <RequiredReasonField form id="organization-reason" />
                <div class="actions"><Button variant=Variant::Primary>{t!(organization.save)}</Button></div>
            </Form>
        </Card>
    }
}
