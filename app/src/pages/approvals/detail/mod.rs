//! The request page. It has four fixed zones above the decision bar: the title, the change, the checks and the activity.
//! A feature gets a line in one of them, usually a check, and never a block of its own.

mod activity;
mod change;
mod data;
mod decision;
mod title;

use governance::ids::RequestId;
use governance::wire::requests::{RequestView, RequestWithContext};
use leptos::either::Either;
use leptos::prelude::*;
use words::view;

use super::draft;
use crate::components::requests::changes_requested::find_change_request;
use crate::components::requests::checks::{CheckFacts, Checks, ViewerRights};
use crate::components::requests::dialogs::CancelDialog;
use crate::components::requests::draft::DraftEnterGuard;
use crate::server_functions::requests::CancelRequest;
use crate::{form, page};
use data::{RequestPageData, load_request};

/// `/approvals/{id}`
#[component]
pub fn RequestPage() -> impl IntoView {
    let load = async {
        let id: RequestId = page::param("id")?;
        match load_request(id).await {
            // A cluster's gate links to a request before it's opened.
            Err(missing) if missing.status == 404 => draft::load(id).await?.map(Either::Right).ok_or(missing),
            loaded => loaded.map(Either::Left),
        }
    };
    page::load_in_frame(load, |data| match data {
        Either::Left(request) => render_page(request).into_any(),
        Either::Right(draft) => draft::render(draft).into_any(),
    })
}

impl RequestPageData {
    const fn request(&self) -> &RequestView {
        &self.overview.detail.request
    }

    /// Whether the viewer is the requester, or owns the API token that opened the request.
    fn is_own(&self) -> bool {
        let request = self.request();
        request.opened_by.iter().chain([&request.requester]).any(|own| own.id == self.me.0)
    }

    /// Whether the viewer can cancel the request only as its approver, and so can't run it.
    fn is_only_approver(&self) -> bool {
        !self.can_manage_requests && !self.is_own()
    }

    fn can_decide(&self) -> bool {
        self.request().state == governance::StateName::Pending && self.request().can_approve.eligible
    }
}

fn render_page(mut data: RequestPageData) -> impl IntoView {
    let title = title::render(&data);
    let checks = check_facts(&data);
    let decision = decision::render(&mut data);
    let activity = activity::render(&data);
    let change = change::render(&mut data);
    let skip_link =
        data.can_decide().then(|| view! { <a class="skip-link" href="#review">{t!(request.skip_to_decision)}</a> });
    let request = data.overview.detail.request;
    let pane = data.sidebar.view(&request);
    // Other requests can supersede an open one, or change what it's compared with.
    let follows_others = request.state.is_open().then_some("");
    let id = request.id.to_string();
    let cancel =
        request.can_cancel.then(|| view! { <CancelDialog request form={form::state_for::<CancelRequest>()} /> });
    view! {
        <div class="page" data-request=id>
            <div id="beside" class="contents" data-live="" data-live-requests=follows_others>{skip_link} {pane}</div>
            <div class="request">
                <DraftEnterGuard />
                {title}
                {change}
                <div id="checks" data-live=""><Checks facts=checks /></div>
                {activity}
                {decision}
            </div>
            <div id="dialogs" data-live="">{cancel}</div>
        </div>
    }
}

fn check_facts(data: &RequestPageData) -> CheckFacts {
    let overview = &data.overview;
    let request = data.request();
    CheckFacts {
        rights: ViewerRights {
            can_open_requests: data.can_open_requests,
            can_invite: data.can_invite,
            can_run: request.can_cancel && !data.is_only_approver(),
        },
        invited: data.invited,
        askable: overview.askable.clone(),
        silent_since: overview.detail.silent_since,
        change_request: find_change_request(request, &overview.detail.timeline).cloned(),
        resubmitted_rejection: overview.resubmitted_rejection.clone(),
        others_of_run: overview.others_of_run.clone(),
        newer_pending: overview.newer_pending.clone(),
        held_by: overview.held_by.clone(),
        refusals_if_enforced: overview.refusals_if_enforced.clone(),
        reevaluation: overview.reevaluation.clone(),
        session: overview.break_glass.as_ref().and_then(|offer| offer.session),
        ..CheckFacts::new(
            RequestWithContext { view: request.clone(), context: overview.context.clone() },
            data.me,
            data.moment,
        )
    }
}
