//! The approve and reject controls of a pending request.

use governance::StateName;
use governance::ids::MemberId;
use governance::request::Verdict;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::approve::ApprovalContext;
use super::reject::{REJECT_DIALOG_ID, RejectDialog, RejectionSubject, is_rejecting};
use super::review::{AfterReviewRedirect, ReviewForm};
use crate::form::{self, FormState, IdempotencyKeyInput};
use crate::kit::{Button, Form, Glyph, Icon, Variant};
use crate::server_functions::requests::{RetractApproval, ReviewRequest};
use crate::session::AvailableFactors;

/// A sticky bar with the review form, or with the reason why the user can't review.
#[component]
pub fn DecisionCard(
    request: RequestView,
    me: MemberId,
    /// The state of the review form.
    form: FormState,
    #[prop(optional)] context: ApprovalContext,
    /// The page to open after the decision.
    #[prop(optional)]
    after: AfterReviewRedirect,
    /// The user's second factors, if approving requires one.
    #[prop(optional_no_strip)]
    step_up: Option<AvailableFactors>,
) -> impl IntoView {
    debug_assert_eq!(request.state, StateName::Pending);
    if request.can_approve.eligible {
        // The rejection form isn't sticky, because it's tall enough to cover the request.
        let class = if is_rejecting(&form) { "decision decision-asked" } else { "decision" };
        return view! {
            <section class=class id="review" tabindex="-1">
                <h2 class="sr-only">{t!(decision.title)}</h2>
                <ReviewForm request context me form after step_up />
            </section>
        }
        .into_any();
    }
    let approved = request.reviews.iter().any(|review| review.by.id == me.0 && review.verdict == Verdict::Approve);
    let (glyph, why) = if approved {
        (Glyph::CircleCheck, t!(decision.you_approved).to_owned())
    } else {
        (Glyph::Lock, request.can_approve.reason.clone().unwrap_or_default())
    };
    let retract = approved.then(|| {
        view! {
            <Form action={form::action::<RetractApproval>()} bare=true>
                <input type="hidden" name="request" value=request.id.to_string() />
                <Button icon=Glyph::Undo2 variant=Variant::Secondary>{t!(decision.retract)}</Button>
            </Form>
        }
    });
    // Approvers of a later stage can reject at any time.
    let (id, subject) = (request.id, RejectionSubject::One(request.number));
    let reject = request.can_approve.early.then(|| {
        view! {
            <Form action={form::action::<ReviewRequest>()} bare=true>
                <input type="hidden" name="request" value=id.to_string() />
                <IdempotencyKeyInput />
                <Button variant=Variant::DangerQuiet icon=Glyph::X opens=REJECT_DIALOG_ID>{t!(decision.reject)}</Button>
                <RejectDialog subject />
            </Form>
        }
    });
    view! {
        <section class="decision decision-closed" id="review">
            <h2 class="sr-only">{t!(decision.title)}</h2>
            <p class="flex gap-2"><Icon glyph class="icon mt-0.5 text-muted" /> <span>{why}</span></p>
            {retract}
            {reject}
        </section>
    }
    .into_any()
}
