//! The editor's fields for eligible and required approvers.

use governance::policy::PolicyBody;
use leptos::prelude::*;
use words::view;

use super::choices::PolicyEditorOptions;
use super::form_state::FormHandle;
use super::roster_field::RosterField;
use crate::components::picker::PickerKind;
use crate::kit::{Checkbox, Choice, ChoiceLayout, Field, Notice, NumberInput, RadioGroup, Tone};

/// Returns the fields for who can approve, who must approve, and how they approve.
pub(super) fn approver_fields(form: FormHandle, stored: PolicyBody, options: PolicyEditorOptions) -> [AnyView; 3] {
    let approver_mode = if stored.approvers.is_some() { "named" } else { "open" };
    let approvers = stored.approvers.unwrap_or_default();
    let quorum = stored.quorum;
    let choices = vec![
        Choice::new("open", t!(editor.approvers_open)).hint(t!(editor.approvers_open_hint)),
        Choice::new("named", t!(editor.approvers_named)).hint(t!(editor.approvers_named_hint)),
    ];
    let teams = form.value("quorum.minDistinctTeams", &quorum.min_distinct_teams.to_string());
    let allows_self_approval = form.is_selected("requesterCanApprove", "true", stored.requester_can_approve);
    let delegates = form.is_selected("allowDelegates", "true", stored.allow_delegates);
    let (all_teams, roles, members) = (options.teams.clone(), options.roles.clone(), options.members.clone());
    let unlisted = options.unlisted_members.clone();
    let can = view! {
        // CSS hides the pickers while the first radio button, which lets everyone approve, is checked. That button has
        // the radio group's id.
        <div class="form group">
            <RadioGroup
                name="approvers"
                legend=t!(editor.approvers_label)
                layout=ChoiceLayout::Cards
                choices
                selected=form.value("approvers", approver_mode)
                error=form.error("approvers")
            />
            <div class="form group-has-[#approvers:checked]:hidden">
                <RosterField form name="approvers.teams" legend=t!(editor.approving_teams_label) kind=PickerKind::Teams available=all_teams stored=approvers.teams />
                <RosterField form name="approvers.orgRoles" legend=t!(editor.approving_roles_label) kind=PickerKind::OrgRoles available=roles stored=approvers.org_roles />
                <RosterField form name="approvers.users" legend=t!(editor.approving_members_label) kind=PickerKind::Members available=members unlisted stored=approvers.users />
            </div>
        </div>
    };
    let must = view! {
        <div class="form">
            <Field
                name="quorum.minDistinctTeams"
                label=t!(editor.different_teams_label)
                hint=t!(editor.different_teams_hint)
                error=form.error("quorum.minDistinctTeams")
            >
                <NumberInput value=teams />
            </Field>
            <RosterField form name="quorum.requiredTeamIds" legend=t!(editor.required_teams_label) kind=PickerKind::Teams available=options.teams stored=Vec::new() />
            <RosterField form name="quorum.requiredOrgRoles" legend=t!(editor.required_roles_label) kind=PickerKind::OrgRoles available=options.roles stored=quorum.required_org_roles />
            <RosterField form name="quorum.requiredUserIds" legend=t!(editor.required_people_label) kind=PickerKind::Members available=options.members unlisted=options.unlisted_members stored=quorum.required_user_ids />
        </div>
    };
    let how = view! {
        <div class="form group">
            <Checkbox
                name="allowDelegates"
                label=t!(editor.delegates_label)
                hint=t!(editor.delegates_hint)
                checked=delegates
            />
            <Checkbox
                name="allowChatApproval"
                label=t!(editor.chat_label)
                hint=t!(editor.chat_hint)
                checked=form.is_selected("allowChatApproval", "true", stored.allow_chat_approval)
            />
            <Checkbox
                name="requireStepUp"
                label=t!(editor.step_up_label)
                hint=t!(editor.step_up_hint)
                checked=form.is_selected("requireStepUp", "true", stored.require_step_up)
            />
            <Checkbox
                name="requesterCanApprove"
                label=t!(editor.self_approval_label)
                hint=t!(editor.self_approval_hint)
                checked=allows_self_approval
            />
            <div class="hidden group-has-[#requesterCanApprove:checked]:block">
                <Notice tone=Tone::Warn title=t!(editor.self_approval_warning_title)>
                    {t!(editor.self_approval_warning)}
                </Notice>
            </div>
        </div>
    };
    [can.into_any(), must.into_any(), how.into_any()]
}
