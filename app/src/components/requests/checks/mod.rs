//! The checks of a request: all that it waits for, has passed, or that its approvers should know.
//!
//! They start with a strip of three steps: where the release ran before, its approvals, and its start. Below that, a
//! check is one line with a state, which can open to its details. To say something new on a request's page, add a check
//! to one of these modules, and no block to the page.

mod approvals;
mod job;
mod others;
mod policies;
mod promotion;
mod start;
mod timing;
mod versions;
mod warnings;

use governance::ids::{BreakGlassSessionId, MemberId, RequestId};
use governance::request::ReevaluationPreview;
use governance::wire::Ref;
use governance::wire::events::EventView;
use governance::wire::requests::{EarlierRejection, RequestRef, RequestWithContext};
use governance::{StateName, Timestamp, Violation};
use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, Icon, Tone, VisuallyHidden};
use crate::moment::Moment;

/// In the order of the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum CheckState {
    /// The request can't go on until someone acts.
    Blocked,
    Waiting,
    Warning,
    Passed,
    Note,
    Policies,
}

impl CheckState {
    const fn appearance(self) -> (Tone, Glyph, &'static str) {
        match self {
            Self::Blocked => (Tone::Danger, Glyph::CircleX, t!(checks.blocked)),
            Self::Waiting => (Tone::Accent, Glyph::Clock, t!(checks.waiting)),
            Self::Warning => (Tone::Warn, Glyph::TriangleAlert, t!(checks.warning)),
            Self::Passed => (Tone::Ok, Glyph::CircleCheck, t!(checks.passed)),
            Self::Note => (Tone::Neutral, Glyph::Info, t!(checks.note)),
            Self::Policies => (Tone::Neutral, Glyph::ShieldCheck, ""),
        }
    }
}

struct Check {
    /// Unique on the page, so that a live update keeps an open check open.
    id: String,
    state: CheckState,
    title: AnyView,
    remark: Option<AnyView>,
    details: Option<AnyView>,
    is_open: bool,
}

impl Check {
    fn new(id: impl Into<String>, state: CheckState, title: impl IntoAny) -> Self {
        Self { id: id.into(), state, title: title.into_any(), remark: None, details: None, is_open: false }
    }

    /// Adds quieter words after the title.
    fn with_remark(self, remark: impl IntoAny) -> Self {
        Self { remark: Some(remark.into_any()), ..self }
    }

    /// Makes the line a button that opens these details. Its title and its remark then can't have links.
    fn with_details(self, details: impl IntoAny) -> Self {
        Self { details: Some(details.into_any()), ..self }
    }

    fn open_if(self, is_open: bool) -> Self {
        Self { is_open, ..self }
    }

    fn render(self) -> AnyView {
        let Self { id, state, title, remark, details, is_open } = self;
        let (tone, glyph, word) = state.appearance();
        let line = view! {
            <Icon glyph />
            <span class="check-text">
                <VisuallyHidden>{word}</VisuallyHidden>
                <span class="check-title">{title}</span>
                {remark.map(|remark| view! { " " <span class="check-remark">{remark}</span> })}
            </span>
        };
        let id = format!("check-{id}");
        let content = match details {
            Some(details) => view! {
                <details id=id open=is_open>
                    <summary class="check-line">{line} <Icon glyph=Glyph::ChevronRight class="icon-sm check-opener" /></summary>
                    <div class="check-details">{details}</div>
                </details>
            }
            .into_any(),
            None => view! { <div id=id class="check-line">{line}</div> }.into_any(),
        };
        view! { <li class=format!("check {}", tone.class())>{content}</li> }.into_any()
    }
}

/// One part of the strip.
struct Step {
    id: &'static str,
    tone: Tone,
    glyph: Glyph,
    title: String,
    body: AnyView,
}

impl Step {
    fn new(id: &'static str, state: CheckState, title: impl Into<String>, body: impl IntoAny) -> Self {
        let (tone, glyph, _) = state.appearance();
        Self { id, tone, glyph, title: title.into(), body: body.into_any() }
    }

    fn render(self) -> AnyView {
        let Self { id, tone, glyph, title, body } = self;
        view! {
            <li id=format!("check-{id}") class=format!("strip-step {}", tone.class())>
                <h3><Icon glyph /> <bdi>{title}</bdi></h3>
                {body}
            </li>
        }
        .into_any()
    }
}

/// The request, and what its page knows besides.
#[derive(Clone)]
pub struct CheckFacts {
    pub request: RequestWithContext,
    pub me: MemberId,
    pub moment: Moment,
    pub rights: ViewerRights,
    /// The number of open invitations, if the request lacks approvers.
    pub invited: usize,
    /// The members whom the requester can ask for an approval.
    pub askable: Vec<Ref>,
    /// The last use of the pipeline's API token, if that was a while ago.
    pub silent_since: Option<Timestamp>,
    /// The comment with a request for changes that is still open.
    pub change_request: Option<EventView>,
    /// The rejection of the request that this one resubmits.
    pub resubmitted_rejection: Option<EarlierRejection>,
    /// The other requests of the pipeline run that need the viewer's review.
    pub others_of_run: Vec<RequestId>,
    /// The newest pending request that supersedes this approved one.
    pub newer_pending: Option<RequestRef>,
    /// The request because of which this one runs only if someone allows it, now or after its approval.
    pub held_by: Option<RequestRef>,
    /// The violations with which the policies in test mode would have refused the request.
    pub refusals_if_enforced: Vec<Violation>,
    pub reevaluation: Option<ReevaluationPreview>,
    /// The viewer's break-glass session, and whether the request is within its actions and targets.
    pub session: Option<(BreakGlassSessionId, bool)>,
}

#[derive(Clone, Copy, Debug, Default)]
pub struct ViewerRights {
    pub can_open_requests: bool,
    pub can_invite: bool,
    /// Whether the viewer can start this request once it's approved.
    pub can_run: bool,
}

impl CheckFacts {
    pub fn new(request: RequestWithContext, me: MemberId, moment: Moment) -> Self {
        Self {
            request,
            me,
            moment,
            rights: ViewerRights::default(),
            invited: 0,
            askable: Vec::new(),
            silent_since: None,
            change_request: None,
            resubmitted_rejection: None,
            others_of_run: Vec::new(),
            newer_pending: None,
            held_by: None,
            refusals_if_enforced: Vec::new(),
            reevaluation: None,
            session: None,
        }
    }

    fn is_pending(&self) -> bool {
        self.request.state == StateName::Pending
    }
}

#[component]
pub fn Checks(facts: CheckFacts) -> impl IntoView {
    let steps = [promotion::step, approvals::step, start::step];
    let steps = Vec::from_iter(steps.iter().filter_map(|step| step(&facts)).map(Step::render));
    let strip = (!steps.is_empty()).then(|| view! { <ol class="strip">{steps}</ol> });
    let sources = [
        approvals::checks,
        timing::checks,
        promotion::checks,
        job::checks,
        warnings::checks,
        others::checks,
        policies::checks,
    ];
    let mut checks: Vec<Check> = sources.iter().flat_map(|source| source(&facts)).collect();
    checks.sort_by_key(|check| check.state);
    let lines = Vec::from_iter(checks.into_iter().map(Check::render));
    let lines = (!lines.is_empty()).then(|| view! { <ul>{lines}</ul> });
    view! {
        <section class="card zone">
            <h2 class="sr-only">{t!(checks.title)}</h2>
            {strip}
            {lines}
        </section>
    }
}

fn request_link(id: governance::ids::RequestId, text: String) -> AnyView {
    view! { <a class="link" href=format!("/approvals/{id}")>{text}</a> }.into_any()
}
