//! Approving and rejecting: one request, or several with one decision.

use governance::ids::{MemberId, RequestId};
use governance::wire::Ref;
use governance::wire::requests::RequestRef;
use leptos::prelude::*;
use words::view;

use super::names::name_field;
use super::reject::{REJECT, RejectDialog, RejectQuestion, Rejected, is_rejecting};
use super::superseded::SupersededChoice;
use crate::components::accounts::StepUp;
use crate::form::{self, Filled, Once};
use crate::kit::{Button, Field, Form, Glyph, Icon, Notice, Script, Size, TextArea, Tone, Variant};
use crate::server_functions::requests::{ReviewRequest, ReviewRequests, all_typed};
use crate::session::Ways;

/// All that was typed into a review form that came back.
pub fn typed(form: &Filled) -> String {
    all_typed(&form.value("reason", ""), &form.value("comment", ""))
}

/// What opens after a decision.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct After {
    /// The number of the request that is next in the list beside this one.
    pub next: Option<u64>,
    /// What the address says of that list: the part after the question mark.
    pub list: String,
}

impl After {
    /// The fields that send it.
    fn fields(self) -> impl IntoView {
        let Self { next, list } = self;
        view! {
            {next.map(|next| view! { <input type="hidden" name="next" value=next.to_string() /> })}
            {(!list.is_empty()).then(|| view! { <input type="hidden" name="list" value=list /> })}
        }
    }
}

/// The review form of a request. With its script, the decision shows as soon as it is sent. Refused, the form comes back
/// with what was typed and the reason.
#[component]
pub fn ReviewForm(
    /// The request.
    request: RequestId,
    /// Its number.
    number: u64,
    /// The newer request that asks for the same, if there is one.
    superseded_by: Option<RequestRef>,
    /// In whose names the reader can decide, the usual one first; empty where it can only be their own.
    names: Vec<Ref>,
    /// The reader.
    me: MemberId,
    /// The form's state.
    form: Filled,
    /// What opens after the decision.
    after: After,
    /// How the reader confirms an approval, if they have to.
    step_up: Option<Ways>,
) -> impl IntoView {
    let (rejected, problem) = (Rejected::One(number), problem(&form));
    let name = name_field(&names, me, &form, is_rejecting(&form));
    let fields = if is_rejecting(&form) {
        view! { {name} <RejectQuestion rejected form /> }.into_any()
    } else {
        view! {
            <div role="status"></div>
            {sent("approve", Glyph::CircleCheck, Tone::Ok, t!(decision.sending_approval))}
            <div class="form decision-fields" data-unsent="">
                <SupersededChoice number newer=superseded_by />
                {name}
                {step_up.map(|ways| view! { <StepUp ways only="approve" form=form.clone() /> })}
                <Field name="comment" label=t!(decision.comment_label) error=form.error("comment")>
                    <TextArea rows=1 placeholder=t!(decision.comment_placeholder) value=typed(&form) />
                </Field>
                <div class="review-buttons">
                    <Button variant=Variant::Primary size=Size::Large icon=Glyph::Check name="verdict" value="approve">
                        {t!(decision.approve)}
                    </Button>
                    <Button variant=Variant::DangerQuiet size=Size::Large icon=Glyph::X opens=REJECT>{t!(decision.reject)}</Button>
                </div>
            </div>
            <RejectDialog rejected />
        }
        .into_any()
    };
    view! {
        <review-form>
            <Form action={form::action::<ReviewRequest>()}>
                {problem}
                <input type="hidden" name="request" value=request.to_string() />
                {after.fields()}
                <Once />
                {fields}
            </Form>
        </review-form>
        <ReviewScript />
    }
}

/// The review form of several requests. Done, it leads back to them with the result of each.
#[component]
pub fn ReviewManyForm(
    /// The requests.
    requests: Vec<RequestId>,
    /// What was said about those of them that were refused just before.
    said: String,
    /// The form's state.
    form: Filled,
    /// How the reader confirms an approval, if they have to.
    step_up: Option<Ways>,
) -> impl IntoView {
    let (rejected, problem) = (Rejected::Many(requests.len()), problem(&form));
    let fields = if is_rejecting(&form) {
        view! { <RejectQuestion rejected form /> }.into_any()
    } else {
        let count = requests.len();
        let (approve, reject) = (t!(decision.approve_all, count), t!(decision.reject_all, count));
        let comment = if form.refused.is_some() { typed(&form) } else { said };
        view! {
            <div class="form decision-fields">
                <Field name="comment" label=t!(decision.comment_label) error=form.error("comment")>
                    <TextArea rows=1 placeholder=t!(decision.comment_each_placeholder) value=comment />
                </Field>
                {step_up.map(|ways| view! { <StepUp ways only="approve" form=form.clone() /> })}
                <div class="review-buttons">
                    <Button variant=Variant::Primary size=Size::Large icon=Glyph::Check name="verdict" value="approve">
                        {approve}
                    </Button>
                    <Button variant=Variant::DangerQuiet size=Size::Large icon=Glyph::X opens=REJECT>{reject}</Button>
                </div>
            </div>
            <p class="sr-only" role="status"></p>
            <template data-verdict="approve">{t!(decision.sending_reviews)}</template>
            <RejectDialog rejected />
        }
        .into_any()
    };
    view! {
        <review-form>
            <Form action={form::action::<ReviewRequests>()}>
                {problem}
                {ids(requests)}
                {fields}
            </Form>
        </review-form>
        <ReviewScript />
    }
}

/// The fields that name several requests.
fn ids(requests: Vec<RequestId>) -> Vec<impl IntoView + use<>> {
    requests.into_iter().map(|id| view! { <input type="hidden" name="requests[]" value=id.to_string() /> }).collect()
}

#[component]
fn ReviewScript() -> impl IntoView {
    view! { <Script name="review-form.js" text=include_str!("../../../../public/review-form.js") /> }
}

/// What the script shows while a decision is on its way.
pub(super) fn sent(verdict: &'static str, glyph: Glyph, tone: Tone, says: &'static str) -> impl IntoView {
    view! {
        <template data-verdict=verdict>
            <p class=format!("review-sent {}", tone.class())>
                <Icon glyph />
                <span><strong>{says}</strong> <span class="text-muted">{t!(decision.being_recorded)}</span></span>
            </p>
        </template>
    }
}

/// Why nothing was recorded; nothing where the reader only went back.
fn problem(form: &Filled) -> Option<impl IntoView + use<>> {
    let refused = form.refused.clone().filter(|refused| !refused.message.is_empty())?;
    let says = refused.errors.get("requests").cloned().unwrap_or(refused.message);
    let details: Vec<_> = refused.details.into_iter().map(|detail| view! { <li>{detail}</li> }).collect();
    Some(view! {
        <Notice tone=Tone::Danger live=true>
            <p>{says}</p>
            {(!details.is_empty()).then(|| view! { <ul>{details}</ul> })}
        </Notice>
    })
}
