//! `/approvals/restore`: what to check after a restore from a backup, and the requests that it holds.

use governance::Permission;
use governance::ids::MemberId;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::requests;
use service::restores::{self, RestoreOverview};
use words::view;

use crate::components::requests::row::RequestRow;
use crate::kit::{Button, Card, EmptyState, Form, Glyph, PageHeader, Variant};
use crate::moment::Moment;
use crate::server_functions::restores::{ConfirmHeldRequest, MarkRestoreChecked};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

/// The later ones appear as these are confirmed or cancelled.
const MAX_LISTED_REQUESTS: usize = 50;

#[component]
pub fn RestorePage() -> impl IntoView {
    let load = async {
        let (system, viewer) = (system()?, viewer().await?);
        let (restore, mut held) = (restores::show(&system, &viewer.caller).await?, Vec::new());
        for request in
            restore.iter().flat_map(|restore| restore.held.clone()).take(MAX_LISTED_REQUESTS).collect::<Vec<_>>()
        {
            held.push((requests::show(&system, &viewer.caller, request.id).await?, request.can_confirm));
        }
        Ok::<_, AppError>((viewer, restore, held))
    };
    page::load_in_frame(load, |(viewer, restore, held)| render_page(&viewer, restore, held))
}

fn render_page(viewer: &Viewer, restore: Option<RestoreOverview>, held: Vec<(RequestView, bool)>) -> AnyView {
    let (me, moment) = (viewer.caller.member, viewer.moment);
    let content = match restore {
        None => view! { <Card><EmptyState icon=Glyph::ShieldCheck title=t!(restore.never_title) /></Card> }.into_any(),
        Some(restore) => view! {
            <p>{rich!(restore.intro, when = moment.full_date(restore.at))}</p>
            {held_card(held, restore.held.len(), me, moment)}
            {(!restore.is_checked && viewer.can(Permission::MembersManage)).then(check_card)}
        }
        .into_any(),
    };
    view! {
        <Title text=t!(restore.title) />
        <div class="page">
            <PageHeader title=t!(restore.title) />
            {content}
        </div>
    }
    .into_any()
}

fn held_card(held: Vec<(RequestView, bool)>, count: usize, me: MemberId, moment: Moment) -> AnyView {
    if held.is_empty() {
        return view! { <Card><EmptyState icon=Glyph::ShieldCheck title=t!(restore.none_held_title) /></Card> }
            .into_any();
    }
    let row = move |(request, can_confirm): (RequestView, bool)| {
        let (id, number) = (request.id, request.number);
        let next_step = match can_confirm {
            true => view! {
                <Form action={form::action::<ConfirmHeldRequest>()} bare=true>
                    <input type="hidden" name="request" value=id.to_string() />
                    <Button>{t!(restore.confirm, number)}</Button>
                </Form>
            }
            .into_any(),
            false => view! { <p class="text-muted">{t!(restore.cannot_confirm)}</p> }.into_any(),
        };
        view! { <RequestRow request me moment /> <li class="row-action">{next_step}</li> }
    };
    view! {
        <Card title=t!(restore.held_title, count) description=t!(restore.held_text) flush=true>
            <ul class="rows">{held.into_iter().map(row).collect_view()}</ul>
        </Card>
    }
    .into_any()
}

fn check_card() -> AnyView {
    let link = |href: &'static str, text: &'static str| view! { <li><a class="link" href=href>{text}</a></li> };
    view! {
        <Card title=t!(restore.check_title) description=t!(restore.check_text)>
            <div class="grid gap-4">
                <ul class="grid list-disc gap-2 ps-5">
                    {link("/settings/members", t!(restore.check_members))}
                    {link("/settings/tokens", t!(restore.check_tokens))}
                    {link("/settings/service-accounts", t!(restore.check_service_accounts))}
                    {link("/settings/members", t!(restore.check_invitations))}
                    {link("/approval-policies", t!(restore.check_policies))}
                </ul>
                <Form action={form::action::<MarkRestoreChecked>()} bare=true>
                    <Button variant=Variant::Primary>{t!(restore.mark_checked)}</Button>
                </Form>
            </div>
        </Card>
    }
    .into_any()
}
