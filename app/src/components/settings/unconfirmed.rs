//! The accounts and tokens that wait for a confirmation.

use governance::wire::unconfirmed::UnconfirmedView;
use leptos::prelude::*;
use words::view;

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::form::{self, FormHandle};
use crate::kit::{Button, Card, CheckboxGroup, Choice, Disclosure, ErrorSummary, Form, Variant};
use crate::server_functions::members::ConfirmMembers;

/// One invitation can have this many addresses. The others show once these are confirmed.
const MAX_SHOWN: usize = 100;

/// Lets the viewer confirm several in one step, and names the people who can confirm the others.
#[component]
pub fn UnconfirmedCard(unconfirmed: Vec<UnconfirmedView>) -> impl IntoView {
    if unconfirmed.is_empty() {
        return None;
    }
    let (confirmable, others): (Vec<_>, Vec<_>) = unconfirmed.into_iter().partition(|one| one.can_confirm);
    Some(view! {
        <Card title=t!(members.unconfirmed_title) description=t!(members.unconfirmed_text)>
            <div class="form">{confirm_form(&confirmable)} {others_list(&others)}</div>
        </Card>
    })
}

fn confirm_form(confirmable: &[UnconfirmedView]) -> Option<AnyView> {
    if confirmable.is_empty() {
        return None;
    }
    let form = FormHandle::new(form::state_for::<ConfirmMembers>());
    let choice = |one: &UnconfirmedView| {
        let maker = t!(members.counts_as, name = reveal_hidden(&one.counts_as.name).0);
        Choice::new(one.id.to_string(), reveal_hidden(&one.name).0).group(maker)
    };
    let mut choices = Vec::from_iter(confirmable.iter().take(MAX_SHOWN).map(choice));
    choices.sort_by(|one, other| one.group.cmp(&other.group));
    let all = Vec::from_iter(choices.iter().map(|choice| choice.value.clone()));

    let view = view! {
        <Form action={form::action::<ConfirmMembers>()}>
            <ErrorSummary title=t!(members.not_confirmed) errors=form.problems(&[]) />
            <CheckboxGroup name="ids[]" legend=t!(members.confirm_legend) hint=t!(members.confirm_hint) choices selected=form.values("ids", &all) />
            <div class="actions"><Button variant=Variant::Primary>{t!(members.confirm_selected)}</Button></div>
        </Form>
    };
    Some(view.into_any())
}

fn others_list(others: &[UnconfirmedView]) -> Option<AnyView> {
    let first = others.first()?;
    let line = |one: &UnconfirmedView| view! { <li class="wrap-anywhere">{reveal_hidden(&one.describe()).0}</li> };
    let lines = Vec::from_iter(others.iter().take(MAX_SHOWN).map(line));
    let summary = t!(members.others_must_confirm, count = others.len());
    let confirmers = reveal_hidden(&first.confirmers).0;
    let is_short = others.len() <= 3;
    let view = view! {
        <Disclosure summary open=is_short><ul class="grid gap-1">{lines}</ul><p class="mt-2">{confirmers}</p></Disclosure>
    };
    Some(view.into_any())
}
