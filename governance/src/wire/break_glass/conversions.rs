//! Conversions between the break-glass domain types and their API types.

use super::{
    BypassStep, BypassView, BypassedRequest, BypassedView, Debt, FollowUpView, LimitsBody, PlaceView, ReviewView,
    SessionPayload, SessionState, SessionView, SkippedView,
};
use crate::Timestamp;
use crate::break_glass::{
    FollowUp, Grant, Limits, NewSession, OwedReview, ReviewUrgency, Session, SessionReviewReport,
};
use crate::facts::Facts;
use crate::ids::{ClusterId, EnvironmentId, MemberId, ProjectId, TokenId};
use crate::organization::action::Action;
use crate::organization::resources::Resources;
use crate::payloads::payload::Payload;
use crate::policy::{Place, Scope};
use crate::request::{BypassRecord, Request};
use crate::support::fields::FieldErrors;
use crate::support::sessions::StatedPeriod;
use crate::wire::Ref;
use crate::wire::requests::RequestRef;
use chrono::TimeDelta;

/// The input to [`SessionView::new`].
#[derive(Clone, Debug)]
pub struct SessionParts<'a> {
    pub session: &'a Session,
    /// The review's time, author and content, if the session was reviewed.
    pub review: Option<(Timestamp, MemberId, &'a SessionReviewReport)>,
    /// The API tokens that the session covers, with their names.
    pub tokens: Vec<Ref>,
    /// The number of requests that skipped approvals or freezes.
    pub bypassed: u64,
    pub skipped: SkippedView,
    pub recorded_later: Option<StatedPeriod>,
}

impl SessionView {
    /// Builds the view that `viewer` sees at `now`. `base_url` has no trailing slash.
    pub fn new(parts: SessionParts<'_>, facts: &Facts, viewer: MemberId, base_url: &str, now: Timestamp) -> Self {
        let SessionParts { session, review, tokens, bypassed, skipped, recorded_later } = parts;
        let Facts { settings, roster, resources, .. } = facts;
        let at = facts.sessions.effective_now(now);
        let owed = OwedReview::for_session(session, &settings.break_glass, at);
        let has_ended = owed.is_some();
        let revoked = session.end.as_ref().and_then(|end| end.revoked.as_ref());
        let name = |id: MemberId| Ref::new(id.0, roster.member_name(id));
        Self {
            id: session.id,
            holder: name(session.holder),
            state: match (has_ended, revoked) {
                (_, Some(_)) => SessionState::Revoked,
                (true, None) => SessionState::Ended,
                (false, None) => SessionState::Active,
            },
            reason: session.reason.clone(),
            actions: session.grant.actions.iter().copied().collect(),
            scope: session.grant.scope.iter().map(|place| PlaceView::from_place(place, resources)).collect(),
            scope_description: session.grant.describe_scope(resources),
            tokens,
            request: session.request,
            started_at: session.started_at,
            ends_at: session.ends_at,
            ended_at: has_ended.then(|| session.end_time()),
            revoked_by: revoked.map(|(by, _)| name(*by)),
            revoked_because: revoked.map(|(_, because)| because.clone()).unwrap_or_default(),
            seconds: session.length().num_seconds(),
            bypassed,
            bypasses: None,
            skipped,
            debt: review_status(owed.as_ref(), review.is_some(), at),
            review_due: owed.as_ref().map(|owed| owed.due),
            review: review.map(|review| ReviewView::new(review, facts, viewer, at)),
            can_revoke: session.check_can_revoke(viewer, roster, at).is_ok(),
            can_review: session.check_can_review(viewer, review.is_some(), roster, at).is_ok(),
            url: format!("{base_url}/break-glass/{}", session.id),
            recorded_later,
        }
    }
}

impl SessionView {
    /// Adds the bypassed requests. Use only for a single session, not in lists, because there can be many.
    #[must_use]
    pub fn with_bypasses(self, requests: &[Request]) -> Self {
        Self { bypasses: Some(requests.iter().map(BypassedRequest::from_request).collect()), ..self }
    }
}

fn review_status(owed: Option<&OwedReview>, reviewed: bool, at: Timestamp) -> Debt {
    match owed.map(|owed| owed.urgency(at)) {
        _ if reviewed => Debt::Reviewed,
        None => Debt::None,
        Some(ReviewUrgency::Owed) => Debt::Owed,
        Some(ReviewUrgency::DueSoon) => Debt::DueSoon,
        Some(ReviewUrgency::Overdue) => Debt::Overdue,
    }
}

impl BypassView {
    /// Returns `None` if no session bypassed the request.
    pub fn for_request(request: &Request, facts: &Facts, now: Timestamp) -> Option<Self> {
        let session = request.session?;
        let until = facts.sessions.find_usable(session, &facts.roster, now).map(|session| session.ends_at);
        Some(Self { session, until, bypassed: BypassedView::list_for_request(request) })
    }
}

impl BypassedView {
    /// Lists the request's bypasses. The first happened at opening, and any later ones at the claim.
    fn list_for_request(request: &Request) -> Vec<Self> {
        let steps = std::iter::once(BypassStep::Opening).chain(std::iter::repeat(BypassStep::Claim));
        let view = |(bypassed, step): (&BypassRecord, BypassStep)| Self {
            step,
            at: bypassed.at,
            policies: bypassed.policies.clone(),
            freezes: bypassed.skipped.clone(),
        };
        request.bypassed.iter().zip(steps).map(view).collect()
    }
}

impl BypassedRequest {
    fn from_request(request: &Request) -> Self {
        Self {
            request: RequestRef { id: request.id, number: request.number },
            action: request.action,
            target: request.target_name.clone(),
            bypassed: BypassedView::list_for_request(request),
        }
    }
}

impl ReviewView {
    fn new(
        review: (Timestamp, MemberId, &SessionReviewReport),
        facts: &Facts,
        viewer: MemberId,
        at: Timestamp,
    ) -> Self {
        let (reviewed_at, by, account) = review;
        let Facts { settings, roster, .. } = facts;
        let today = at.with_timezone(&settings.timezone).date_naive();
        let name = |id: MemberId| Ref::new(id.0, roster.member_name(id));
        let follow_up = |follow_up: &FollowUp| FollowUpView {
            id: follow_up.id,
            what: follow_up.what.clone(),
            owner: name(follow_up.owner),
            due: follow_up.due,
            done_at: follow_up.done.map(|(at, _)| at),
            done_by: follow_up.done.map(|(_, by)| name(by)),
            overdue: follow_up.is_overdue(today),
            can_finish: follow_up.check_can_complete(viewer, roster).is_ok(),
        };
        Self {
            by: name(by),
            at: reviewed_at,
            account: account.account.clone(),
            justified: account.justified,
            follow_ups: account.follow_ups.iter().map(follow_up).collect(),
        }
    }
}

impl PlaceView {
    /// Builds the view with the place's current name.
    pub fn from_place(place: &Place, resources: &Resources) -> Self {
        let id = match *place {
            Place::Organization => None,
            Place::Project(ProjectId(id)) | Place::Cluster(ClusterId(id)) | Place::Environment(EnvironmentId(id)) => {
                Some(id)
            }
        };
        Self { level: place.scope(), id, name: place.name(resources) }
    }

    /// Returns the name with its kind, such as "environment api / production" or "the organization".
    pub fn describe(&self) -> String {
        self.level.qualify_name(&self.name)
    }

    /// Returns `None` if the view names a project, environment or cluster without its id.
    fn to_place(&self) -> Option<Place> {
        match self.level {
            Scope::Organization => Some(Place::Organization),
            Scope::Project => self.id.map(ProjectId).map(Place::Project),
            Scope::Cluster => self.id.map(ClusterId).map(Place::Cluster),
            Scope::Environment => self.id.map(EnvironmentId).map(Place::Environment),
        }
    }
}

impl SessionPayload {
    /// Builds the payload for a new session, with the current names of the resources in its scope.
    pub fn from_new_session(new_session: &NewSession, tokens: Vec<Ref>, resources: &Resources) -> Self {
        Self {
            actions: new_session.grant.actions.iter().copied().collect(),
            scope: new_session.grant.scope.iter().map(|place| PlaceView::from_place(place, resources)).collect(),
            minutes: new_session.length.num_minutes(),
            tokens,
            purpose: None,
        }
    }

    /// Returns `None` for a request with another action.
    pub fn read(action: Action, payload: &Payload) -> Option<Self> {
        match payload {
            Payload::Json { json, .. } if action == Action::BreakGlassInitiate => json.read().ok(),
            _ => None,
        }
    }

    /// Returns the session to start, or `None` if a resource in the scope has no id.
    pub fn new_session(&self) -> Option<NewSession> {
        Some(NewSession {
            grant: Grant {
                actions: self.actions.iter().copied().collect(),
                scope: self.scope.iter().map(PlaceView::to_place).collect::<Option<_>>()?,
                tokens: self.tokens.iter().map(|token| TokenId(token.id)).collect(),
            },
            length: TimeDelta::minutes(self.minutes),
        })
    }
}

impl LimitsBody {
    pub fn from_limits(limits: &Limits) -> Self {
        Self {
            shortest_minutes: limits.shortest.num_minutes(),
            longest_minutes: limits.longest.num_minutes(),
            pause_minutes: limits.pause.num_minutes(),
            sessions_a_month: i64::from(limits.a_month),
            review_days: limits.review_due.num_days(),
            review_blocks: limits.review_blocks,
            require_step_up: Some(limits.require_step_up),
        }
    }

    /// Validates the limits, and reports all invalid fields at once. An absent `require_step_up` counts as `false`.
    pub fn check(&self) -> Result<Limits, FieldErrors> {
        let mut errors = FieldErrors::default();
        let mut check_range = |field: &str, value: i64, least: i64, most: i64, unit: &str| {
            if !(least..=most).contains(&value) {
                errors.add(field, t!(break_glass.limit_out_of_range, min = least, max = most, unit));
            }
        };
        check_range("shortestMinutes", self.shortest_minutes, 1, 24 * 60, t!(break_glass.unit_minutes));
        check_range("longestMinutes", self.longest_minutes, 1, 24 * 60, t!(break_glass.unit_minutes));
        check_range("pauseMinutes", self.pause_minutes, 0, 7 * 24 * 60, t!(break_glass.unit_minutes));
        check_range("sessionsAMonth", self.sessions_a_month, 1, 100, "");
        check_range("reviewDays", self.review_days, 1, 90, t!(break_glass.unit_days));
        if errors.is_empty() && self.longest_minutes < self.shortest_minutes {
            errors.add("longestMinutes", t!(break_glass.longest_too_short));
        }
        errors.or(())?;
        Ok(Limits {
            shortest: TimeDelta::minutes(self.shortest_minutes),
            longest: TimeDelta::minutes(self.longest_minutes),
            pause: TimeDelta::minutes(self.pause_minutes),
            a_month: u32::try_from(self.sessions_a_month).unwrap_or(u32::MAX),
            review_due: TimeDelta::days(self.review_days),
            review_blocks: self.review_blocks,
            require_step_up: self.require_step_up.unwrap_or_default(),
        })
    }
}
