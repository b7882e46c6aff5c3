//! The table of pending invitations.

use governance::wire::directory::InvitationView;
use leptos::prelude::*;
use words::view;

use super::LinkChips;
use crate::form;
use crate::kit::{Badge, Button, Card, Cell, Column, Form, Row, Size, Table, Tone, Variant};
use crate::moment::Moment;
use crate::server_functions::invitations::RevokeInvitation;

/// Lists invitations with their roles, teams and expiry. Renders nothing if there are none.
#[component]
pub fn InvitationTable(invitations: Vec<InvitationView>, moment: Moment) -> impl IntoView {
    if invitations.is_empty() {
        return None;
    }
    let mut columns = [
        t!(invitations.email),
        t!(invitations.org_roles),
        t!(invitations.teams),
        t!(invitations.invited_by),
        t!(invitations.expires),
    ]
    .map(Column::text)
    .to_vec();
    columns.push(Column::actions(t!(invitations.revoke)));
    let rows: Vec<_> = invitations.into_iter().map(|invitation| invitation_row(invitation, moment)).collect();
    Some(view! {
        <Card title=t!(invitations.pending) flush=true>
            <Table caption=t!(invitations.pending) columns>{rows}</Table>
        </Card>
    })
}

fn invitation_row(invitation: InvitationView, moment: Moment) -> impl IntoView {
    let label = t!(invitations.revoke_label, email = invitation.email);
    let badge =
        invitation.problem.is_some().then(|| view! { <Badge tone=Tone::Warn>{t!(invitations.invalid)}</Badge> });
    let problem = invitation
        .problem
        .map(|problem| view! { <p class="text-sm text-muted">{t!(invitations.invite_again, problem)}</p> });
    view! {
        <Row>
            <Cell>
                <div class="flex flex-wrap items-center gap-2"><span class="cell-title">{invitation.email}</span> {badge}</div>
                {problem}
            </Cell>
            <Cell label=t!(invitations.org_roles)><LinkChips items=invitation.org_roles base_path="/settings/org-roles" /></Cell>
            <Cell label=t!(invitations.teams)><LinkChips items=invitation.teams base_path="/settings/teams" /></Cell>
            <Cell label=t!(invitations.invited_by)>{invitation.invited_by.name}</Cell>
            <Cell label=t!(invitations.expires)>{moment.relative_time(invitation.expires_at)}</Cell>
            <Cell actions=true>
                <Form action={form::action::<RevokeInvitation>()} bare=true>
                    <input type="hidden" name="id" value=invitation.id.to_string() />
                    <Button size=Size::Small variant=Variant::DangerQuiet label>{t!(invitations.revoke)}</Button>
                </Form>
            </Cell>
        </Row>
    }
}
