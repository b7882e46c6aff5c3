//! Delegations, which let one member approve for another who is away.

use std::collections::BTreeSet;

use governance::ids::MemberId;
use governance::wire::delegations::DelegationView;
use leptos::prelude::*;
use service::delegations::OwnDelegations;
use words::view;

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form::{self, FormHandle, IdempotencyKeyInput};
use crate::kit::{
    Badge, Button, Card, Cell, Choice, Column, ErrorSummary, Field, Form, FormRow, Glyph, Notice, Row, Select, Size,
    Table, TextInput, Tone, Variant,
};
use crate::server_functions::delegations::{CreateDelegation, EndDelegation};

const FIELD_LABELS: [(&str, &str); 4] = [
    ("delegate", t!(delegation.delegate)),
    ("firstDay", t!(delegation.first_day)),
    ("lastDay", t!(delegation.last_day)),
    ("note", t!(delegation.note)),
];

/// The current user's delegations, with a form to add one.
#[component]
pub fn DelegationCard(
    user_delegations: OwnDelegations,
    /// The delegators for whom a policy accepts delegates.
    effective: BTreeSet<MemberId>,
    me: MemberId,
    can_edit_policies: bool,
) -> impl IntoView {
    let OwnDelegations { delegations, people, policies } = user_delegations;
    let form = FormHandle::new(form::state_for::<CreateDelegation>());
    let end_errors = form::state_for::<EndDelegation>().problems(&[]);
    let people: Vec<Choice> =
        people.into_iter().map(|person| Choice::new(person.id.to_string(), person.name)).collect();
    let is_in_vain = !effective.contains(&me) && delegations.iter().any(|delegation| delegation.delegator.id == me.0);
    let warning = is_in_vain.then(|| {
        let next_step = match can_edit_policies {
            true => view! { <a class="link font-medium" href="/approval-policies">{t!(delegation.edit_policies)}</a> }
                .into_any(),
            false => t!(delegation.ask_admin).into_any(),
        };
        view! { <Notice tone=Tone::Warn><p>{t!(delegation.no_effect_text)} " " {next_step}</p></Notice> }
    });
    let list = (!delegations.is_empty()).then(|| view! { <DelegationTable delegations effective me /> });
    let accepting_policies = if policies.is_empty() {
        t!(delegation.accepted_by_none).to_owned()
    } else {
        t!(delegation.accepted_by, policies = policies.join(", "))
    };
    view! {
        <Card
            id="delegation"
            title=t!(delegation.title)
            description=t!(delegation.description)
        >
            <div class="form">
                <ErrorSummary title=t!(delegation.end_failed) errors=end_errors />
                {list}
                {warning}
                {(!is_in_vain).then(|| view! { <p class="text-muted">{reveal_hidden(&accepting_policies).0}</p> })}
                <Form action={form::action::<CreateDelegation>()}>
                    <ErrorSummary errors=form.problems(&FIELD_LABELS) />
                    <IdempotencyKeyInput />
                    <Field name="delegate" label=t!(delegation.delegate) required=true error=form.error("delegate")>
                        <Select choices=people selected=form.value("delegate", "") blank=t!(delegation.delegate_blank) />
                    </Field>
                    <FormRow>
                        <Field name="firstDay" label=t!(delegation.first_day) required=true error=form.error("firstDay")>
                            <TextInput kind="date" value=form.value("firstDay", "") />
                        </Field>
                        <Field name="lastDay" label=t!(delegation.last_day) required=true error=form.error("lastDay")>
                            <TextInput kind="date" value=form.value("lastDay", "") />
                        </Field>
                    </FormRow>
                    <Field name="note" label=t!(delegation.note) hint=t!(delegation.note_hint) error=form.error("note")>
                        <TextInput value=form.value("note", "") autocomplete="off" attr:maxlength="200" />
                    </Field>
                    <div class="actions"><Button>{t!(delegation.add)}</Button></div>
                </Form>
            </div>
        </Card>
    }
}

/// A table of delegations, each with a button to end it.
#[component]
pub fn DelegationTable(
    delegations: Vec<DelegationView>,
    /// The delegators for whom a policy accepts delegates.
    effective: BTreeSet<MemberId>,
    me: MemberId,
    /// The member's id, if the table is on a member's settings page.
    #[prop(into, optional)]
    member: String,
) -> impl IntoView {
    let row = |delegation: DelegationView| {
        let (says, days) = (describe_delegation(&delegation, me), delegation.days());
        let state = if !effective.contains(&MemberId(delegation.delegator.id)) {
            view! { <Badge plain=true tone=Tone::Warn icon=Glyph::TriangleAlert>{t!(delegation.no_effect)}</Badge> }
                .into_any()
        } else if delegation.active {
            view! { <Badge plain=true tone=Tone::Ok icon=Glyph::CircleCheck>{t!(delegation.active)}</Badge> }.into_any()
        } else {
            view! { <Badge plain=true icon=Glyph::Clock>{t!(delegation.planned)}</Badge> }.into_any()
        };
        let note = (!delegation.note.is_empty())
            .then(|| view! { <span class="block text-sm text-muted">{reveal_hidden(&delegation.note).0}</span> });
        let label = t!(delegation.end_label, delegation = says);
        let page = (!member.is_empty()).then(|| member.clone());
        view! {
            <Row>
                <Cell><span>{says} {note}</span></Cell>
                <Cell label=t!(delegation.days)>{days}</Cell>
                <Cell label=t!(delegation.state)>{state}</Cell>
                <Cell actions=true>
                    <Form action={form::action::<EndDelegation>()} bare=true>
                        <input type="hidden" name="id" value=delegation.id.to_string() />
                        {page.map(|member| view! { <input type="hidden" name="member" value=member /> })}
                        <Button size=Size::Small variant=Variant::DangerQuiet attr:aria-label=label>{t!(delegation.end)}</Button>
                    </Form>
                </Cell>
            </Row>
        }
    };
    let rows: Vec<_> = delegations.into_iter().map(row).collect();
    let mut columns =
        [t!(delegation.delegation_column), t!(delegation.days), t!(delegation.state)].map(Column::text).to_vec();
    columns.push(Column::actions(t!(delegation.end_column)));
    view! { <Table caption=t!(delegation.caption) columns>{rows}</Table> }
}

/// Describes a delegation from the current user's view: "Bo approves for you", "You approve for Ana".
fn describe_delegation(DelegationView { delegator, delegate, .. }: &DelegationView, me: MemberId) -> String {
    let (from, to) = (reveal_hidden(&delegator.name).0, reveal_hidden(&delegate.name).0);
    if delegator.id == me.0 {
        t!(delegation.approves_for_you, delegate = to)
    } else if delegate.id == me.0 {
        t!(delegation.you_approve_for, person = from)
    } else {
        t!(delegation.approves_for, delegate = to, person = from)
    }
}
