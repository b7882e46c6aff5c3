//! The result of an operation on a request.

use super::{Request, ReviewChannel, State};
use crate::Timestamp;
use crate::delivery::credentials::IssuedCredentials;
use crate::delivery::execution::GiveUpReason;
use crate::delivery::pipelines::{JobLink, Origin};
use crate::event::{Actor, Event, EventDetail};
use crate::ids::{ClaimId, MemberId};
use crate::organization::action::Definition;
use crate::organization::resources::Target;
use crate::payloads::payload::Digest;

/// A request in its new state, with the events that record the change.
///
/// INVARIANT: there is at least one event, so no change goes unrecorded.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    pub request: Request,
    events: Vec<Event>,
    /// The digest that came with a claim. Recording it lets an auditor repeat the comparison.
    pub(crate) claimed_digest: Option<Digest>,
    /// The tokens that a claim returns.
    pub(super) credentials: Option<Box<IssuedCredentials>>,
    /// The source of a new request.
    origin: Option<Box<Origin>>,
    /// The only member whom a nudge notifies.
    pub(crate) asked: Option<MemberId>,
    /// The job that Countersign re-runs, or gives up on.
    pub(crate) job: Option<Box<JobLink>>,
}

impl Outcome {
    pub fn new(request: Request, actor: Actor, at: Timestamp, detail: EventDetail) -> Self {
        Self {
            request,
            events: Vec::new(),
            claimed_digest: None,
            credentials: None,
            origin: None,
            asked: None,
            job: None,
        }
        .and(actor, at, detail)
    }

    /// Records the source of a new request.
    #[must_use]
    pub fn with_origin(self, origin: Option<Origin>) -> Self {
        Self { origin: origin.map(Box::new), ..self }
    }

    pub(super) fn with_job(self, job: JobLink) -> Self {
        Self { job: Some(Box::new(job)), ..self }
    }

    pub fn origin(&self) -> Option<&Origin> {
        self.origin.as_deref()
    }

    /// Returns the record of the tokens that the claim returns.
    pub fn credentials(&self) -> Option<&IssuedCredentials> {
        self.credentials.as_deref()
    }

    /// Gives a new request its own definition, on which the subject of its events depends.
    pub(super) fn with_definition(mut self, definition: Definition) -> Self {
        self.request.definition = definition.into();
        let subject = self.request.subject();
        for event in &mut self.events {
            event.subject.clone_from(&subject);
        }
        self
    }

    /// Starts the run of a request.
    pub(super) fn claimed(mut request: Request, by: Actor, claim: ClaimId, digest: Digest, at: Timestamp) -> Self {
        request.state = State::Executing { at, by, claim };
        Self {
            claimed_digest: Some(digest),
            ..Self::new(request, by, at, EventDetail::RequestClaimed { claim, executor: None })
        }
    }

    /// Notes that the newest review was submitted in a chat app.
    pub(super) fn reviewed_via(mut self, channel: ReviewChannel) -> Self {
        if let Some(review) = self.request.reviews.last_mut() {
            review.via = Some(channel);
        }
        for event in &mut self.events {
            if let EventDetail::RequestReviewed { via, .. } = &mut event.detail {
                *via = Some(channel);
            }
        }
        self
    }

    /// Appends another event.
    #[must_use]
    pub fn and(mut self, actor: Actor, at: Timestamp, detail: EventDetail) -> Self {
        let subject = self.request.subject();
        let Request { id, session, target, cluster, .. } = self.request;
        let target = Some(Target { cluster, ..target });
        self.events.push(Event { at, actor, request: Some(id), session, target, subject, concerns: None, detail });
        self
    }

    /// Names the member whom the newest event affects, which alerts them.
    pub(super) fn concerning(mut self, member: MemberId) -> Self {
        if let Some(event) = self.events.last_mut() {
            event.concerns = Some(member);
        }
        self
    }

    /// Sets the executor's name on all claim and result events.
    pub(super) fn set_executor(&mut self, name: &str) {
        for event in &mut self.events {
            if let EventDetail::RequestClaimed { executor, .. }
            | EventDetail::ClaimRefused { executor, .. }
            | EventDetail::RequestSucceeded { executor, .. }
            | EventDetail::RequestFailed { executor, .. } = &mut event.detail
            {
                *executor = Some(name.to_owned());
            }
        }
    }

    /// Marks the failure event, if there is one, as given up by Countersign instead of reported by the executor.
    pub(super) fn mark_given_up(&mut self, reason: GiveUpReason) {
        for event in &mut self.events {
            if let EventDetail::RequestFailed { given_up, .. } = &mut event.detail {
                *given_up = Some(reason);
            }
        }
    }

    /// Returns the reason if the request failed without a report from its executor.
    pub fn given_up(&self) -> Option<GiveUpReason> {
        self.events.iter().find_map(|event| match event.detail {
            EventDetail::RequestFailed { given_up, .. } => given_up,
            _ => None,
        })
    }

    /// Returns the events in chronological order.
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// Tries a further step on the request in its new state, and appends it if it changes anything.
    pub(super) fn then_try(self, step: impl FnOnce(Request) -> Option<Self>) -> Self {
        match step(self.request.clone()) {
            Some(next) => self.then(next),
            None => self,
        }
    }

    /// Appends the events of `next` and adopts its request.
    #[must_use]
    pub fn then(mut self, next: Self) -> Self {
        self.events.extend(next.events);
        Self { request: next.request, claimed_digest: self.claimed_digest.or(next.claimed_digest), ..self }
    }
}
