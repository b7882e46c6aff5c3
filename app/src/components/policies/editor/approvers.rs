//! The editor's second step: who can approve, and how.

use leptos::prelude::*;
use words::view;

use super::reminders::ReminderFields;
use super::roster_field::RosterField;
use super::step::{EditorState, step};
use crate::components::picker::PickerKind;
use crate::kit::{Checkbox, Choice, ChoiceLayout, Notice, RadioGroup, Tone};

pub(super) fn approvers_step(state: &EditorState) -> AnyView {
    let current = &state.current;
    let has_options = current.requester_can_approve
        || current.allow_delegates
        || current.allow_chat_approval
        || current.require_step_up
        || current.reminders.is_some();
    let options = state.fold(t!(editor.approver_options_fold), has_options, &["reminders"], option_fields(state));
    step(t!(editor.approvers_title), (who_fields(state), options))
}

fn who_fields(EditorState { form, stored, options, .. }: &EditorState) -> AnyView {
    let form = *form;
    let selected = form.value("approvers", if stored.approvers.is_some() { "named" } else { "open" });
    let open = if options.has_restrictions { t!(editor.approvers_team_or_open) } else { t!(editor.approvers_open) };
    let choices = vec![Choice::new("open", open), Choice::new("named", t!(editor.approvers_named))];
    let named = stored.approvers.clone().unwrap_or_default();
    let options = options.clone();
    view! {
        <div class="policy-approvers">
            <RadioGroup name="approvers" legend=t!(editor.approvers_label) layout=ChoiceLayout::Inline choices selected error=form.error("approvers") />
            <div class="form policy-named-approvers">
                <p class="field-hint">{t!(editor.approvers_named_hint)}</p>
                <RosterField form name="approvers.teams" legend=t!(editor.approving_teams_label) kind=PickerKind::Teams available=options.teams stored=named.teams />
                <RosterField form name="approvers.orgRoles" legend=t!(editor.approving_roles_label) kind=PickerKind::OrgRoles available=options.roles stored=named.org_roles />
                <RosterField form name="approvers.users" legend=t!(editor.approving_members_label) kind=PickerKind::Members available=options.members unlisted=options.unlisted_members stored=named.users />
            </div>
        </div>
    }
    .into_any()
}

fn option_fields(EditorState { form, stored, options, .. }: &EditorState) -> AnyView {
    let checkbox = |name: &'static str, label: &'static str, hint: &'static str, is_stored: bool| {
        view! { <Checkbox name label hint checked=form.is_selected(name, "true", is_stored) /> }
    };
    let warning = view! {
        <Notice tone=Tone::Warn title=t!(editor.self_approval_warning_title)>{t!(editor.self_approval_warning)}</Notice>
    };
    view! {
        <div class="grid gap-1 group">
            {checkbox("requesterCanApprove", t!(editor.self_approval_label), "", stored.requester_can_approve)}
            <div class="hidden group-has-[#requesterCanApprove:checked]:block">{warning}</div>
            {checkbox("allowDelegates", t!(editor.delegates_label), t!(editor.delegates_hint), stored.allow_delegates)}
            {checkbox("allowChatApproval", t!(editor.chat_label), t!(editor.chat_hint), stored.allow_chat_approval)}
            {checkbox("requireStepUp", t!(editor.step_up_label), t!(editor.step_up_hint), stored.require_step_up)}
        </div>
        <ReminderFields form=*form stored=stored.clone() options=options.clone() />
    }
    .into_any()
}
