//! Next steps for a request that has been pending too long.

use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::dialogs::CANCEL_DIALOG_ID;
use super::is_in_request_form;
use crate::app_error::to_sentence;
use crate::form;
use crate::kit::{Button, Card, Form, Glyph, LinkButton, Size, Variant};
use crate::moment::Moment;
use crate::server_functions::requests::NudgeRequest;

/// Offers to nudge the approvers, or to cancel and resubmit. Renders nothing unless the request is stale and the user
/// is responsible for it.
#[component]
pub fn StaleCard(request: RequestView, can_open_requests: bool, moment: Moment) -> impl IntoView {
    let nudge = request.nudge.clone().filter(|_| request.stale)?;
    let last = nudge.last.map(|last| {
        view! { <p class="text-sm text-muted">{rich!(request.last_nudged, when = moment.ago(last))}</p> }
    });
    let nudge_control = if nudge.can {
        let button_text =
            nudge.whom.map_or_else(|| t!(request.nudge).to_owned(), |whom| t!(request.nudge_people, people = whom));
        view! {
            <Form action={form::action::<NudgeRequest>()} bare=true>
                <input type="hidden" name="request" value=request.id.to_string() />
                <Button icon=Glyph::Clock>{button_text}</Button>
            </Form>
        }
        .into_any()
    } else {
        view! { <p>{to_sentence(&nudge.reason.unwrap_or_default())}</p> }.into_any()
    };
    let resubmit = (can_open_requests && is_in_request_form(request.action)).then(|| {
        let form = format!("/requests/new?from={}", request.id);
        view! { <LinkButton href=form size=Size::Small>{t!(request.resubmit)}</LinkButton> }
    });
    let cancel = request.can_cancel.then(|| {
        view! { <Button opens=CANCEL_DIALOG_ID size=Size::Small variant=Variant::DangerQuiet>{t!(request.stale_cancel)}</Button> }
    });
    Some(view! {
        <Card title=t!(request.stale_title)>
            <div class="stack">
                {nudge_control}
                {last}
                <p class="text-sm text-muted">
                    {t!(request.stale_hint)}
                </p>
                <div class="actions">{cancel} {resubmit}</div>
            </div>
        </Card>
    })
}
