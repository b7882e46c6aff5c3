//! Builds the API views of a request for a given viewer and time.

use super::{
    BindingRef, CanApprove, CancellationView, ClaimState, FinishView, NudgeView, PayloadView, PolicyProgress,
    RequestRef, RequestView, ResourceRef, ReviewView, TargetBody, TargetView, TicketView, UncountedApproval,
    UpcomingView, Viewer,
};
use crate::Timestamp;
use crate::evaluation::{ApproverPool, ApproverSuggestion};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::people::{Roster, summarize_names};
use crate::organization::resources::{Resources, Target};
use crate::policy::approvers::{Eligibility, IneligibilityReason, count_eligible, eligibility, eligible};
use crate::policy::{Approval, Policy, PolicyMatch, Scope};
use crate::refusal::Violation;
use crate::request::{Request, Review, State, StateName, Verdict};
use crate::support::letters::capital;
use crate::timing::start::EarliestStart;
use crate::wire::Ref;
use crate::wire::break_glass::BypassView;
use crate::wire::delegations::Absence;
use std::collections::BTreeSet;
use std::sync::Arc;

impl RequestView {
    /// Builds the view that `viewer` sees at `now`. `base_url` has no trailing slash.
    pub fn new(
        request: &Request,
        media_type: Option<String>,
        facts: &Facts,
        viewer: Viewer,
        base_url: &str,
        now: Timestamp,
    ) -> Self {
        let pool = request.approver_pool(&facts.roster);
        let view = Self::without_names(request, media_type, facts, viewer, base_url, now);
        view.with_each_policy(request, |progress, policy| {
            progress.eligible = list_outstanding_approvers(policy, request, &pool);
        })
    }

    /// Like [`Self::new`], but counts the eligible approvers instead of listing them.
    pub fn with_counts(
        request: &Request,
        media_type: Option<String>,
        facts: &Facts,
        viewer: Viewer,
        base_url: &str,
        now: Timestamp,
    ) -> Self {
        let pool = request.approver_pool(&facts.roster);
        let view = Self::without_names(request, media_type, facts, viewer, base_url, now);
        view.with_each_policy(request, |progress, policy| {
            progress.eligible_count = Some(count_outstanding_approvers(policy, request, &pool));
        })
    }

    /// Like [`Self::new`], but leaves `eligible` empty.
    pub fn without_names(
        request: &Request,
        media_type: Option<String>,
        facts: &Facts,
        viewer: Viewer,
        base_url: &str,
        now: Timestamp,
    ) -> Self {
        let pool = request.approver_pool(&facts.roster);
        let view = Self::without_approvers(request, &pool, media_type, facts, viewer, base_url, now);
        view.with_each_policy(request, |progress, policy| {
            progress.away = Absence::for_policy(policy, pool.requesters(), &request.reviews, pool.roster());
        })
    }

    /// Like [`Self::new`], for a row of a list page. The row only needs to know which policies share an approver, so
    /// `eligible` holds one shared approver per pair of policies, instead of possibly thousands of members.
    pub fn in_list(
        request: &Request,
        media_type: Option<String>,
        facts: &Facts,
        viewer: Viewer,
        base_url: &str,
        now: Timestamp,
    ) -> Self {
        let pool = request.approver_pool(&facts.roster);
        let view = Self::without_approvers(request, &pool, media_type, facts, viewer, base_url, now);
        view.with_each_policy(request, |progress, policy| {
            let others = request.enforced().map(|other| &other.policy).filter(|other| other.id != policy.id);
            let common = |other: &Policy| {
                let is_common = |member: &Ref| pool.eligibility(other, MemberId(member.id)).is_eligible();
                outstanding_approvers(policy, request, &pool).find(is_common)
            };
            progress.eligible = others.filter_map(common).collect();
        })
    }

    /// Calls `complete` to fill in the progress of each enforced or observed policy.
    fn with_each_policy(mut self, request: &Request, complete: impl Fn(&mut PolicyProgress, &Policy)) -> Self {
        let matched = |id| request.matched.iter().map(|matched| &matched.policy).find(|policy| policy.id.0 == id);
        for progress in self.policies.iter_mut().chain(&mut self.observed) {
            if let Some(policy) = matched(progress.id) {
                complete(progress, policy);
            }
        }
        self
    }

    fn without_approvers(
        request: &Request,
        pool: &ApproverPool,
        media_type: Option<String>,
        facts: &Facts,
        viewer: Viewer,
        base_url: &str,
        now: Timestamp,
    ) -> Self {
        let state = request.state_at(now);
        let roster = &facts.roster;
        let progress = |enforced: bool| {
            let of_mode = request.matched.iter().filter(|matched| matched.enforced() == enforced);
            of_mode.map(|matched| PolicyProgress::new(matched, request, pool, facts)).collect()
        };
        let reviews = request.reviews.iter().map(|review| ReviewView::new(review, roster));
        let is_held = state == StateName::Approved && request.is_held_by_restore(facts);
        let has_manage_permission = roster.has_permission(viewer.member, crate::Permission::RequestsManage);
        let can_manage = has_manage_permission || request.is_requested_by(viewer.member);
        Self {
            id: request.id,
            number: request.number,
            action: request.action,
            action_name: request.definition.name.to_string(),
            verb: request.definition.verb.to_string(),
            kind: request.definition.kind,
            risk: request.definition.risk,
            target: TargetView {
                name: request.target_name.clone(),
                ..TargetView::from_target(&request.target, &facts.resources)
            },
            requester: Ref::new(request.requester.0, roster.member_name(request.requester)),
            opened_by: request.opened_for_requester_by().map(|id| Ref::new(id.0, roster.member_name(id))),
            via_token: request.token.is_some(),
            admission: request.admission.clone(),
            reason: request.reason.clone(),
            gate: request.gate,
            bypass: BypassView::for_request(request, facts, now),
            token_not_covered_by: None,
            state,
            basis: match &request.state {
                State::Approved { basis, .. } => Some(*basis),
                _ => None,
            },
            blocked_by: Vec::from_iter(is_held.then(Violation::restored)),
            start: None,
            not_before: request.options.not_before,
            not_after: request.options.not_after,
            artifact: request.options.artifact.clone(),
            promotion: Vec::new(),
            tickets: request.options.tickets.iter().map(|ticket| TicketView::new(ticket, request)).collect(),
            payload: PayloadView {
                media_type,
                digest: request.digest,
                removed: None,
                dangers: request.assessment.dangers,
                doubt: request.assessment.doubt,
                summary: None,
            },
            created_at: request.opened_at,
            expires_at: request.state.deadline().filter(|_| !state.is_final()),
            since: request.state_since(now),
            stale: request.is_stale(now),
            url: request_url(base_url, request.id),
            policies: progress(true),
            observed: progress(false),
            finish: None,
            reviews: reviews.collect(),
            can_approve: can_approve(request, facts, viewer, state),
            require_step_up: request.requires_step_up(),
            can_cancel: (can_manage && matches!(state, StateName::Pending | StateName::Approved))
                || (!viewer.token && request.can_stop(viewer.member, facts, now)),
            claim: claim_state(request),
            cancellation: CancellationView::from_state(&request.state, roster),
            executor: None,
            execution: None,
            resubmission_of: request.resubmission_of.map(|(id, number)| RequestRef { id, number }),
            superseded_by: request
                .superseded_by
                .filter(|_| state == StateName::Pending)
                .map(|(id, number)| RequestRef { id, number }),
            nudge: (can_manage && !viewer.token && state == StateName::Pending)
                .then(|| NudgeView::from_request(request, now)),
            upcoming: request.upcoming_reminder(roster, now).map(|next| UpcomingView {
                at: next.at,
                team: next.team.map(|team| Ref::new(team.0, roster.team_name(team))),
            }),
        }
    }
}

impl RequestView {
    /// Adds the violations that would block a claim now, and the earliest start. Use only for a single request, not in lists.
    #[must_use]
    pub fn with_violations(mut self, request: &Request, facts: &Facts, now: Timestamp) -> Self {
        // No approval can run it, so the view invites none.
        if request.awaits_break_glass() {
            self.can_approve.last = false;
            self.nudge = None;
            self.upcoming = None;
        }
        if !matches!(self.state, StateName::Pending | StateName::Approved) || request.session.is_some() {
            return Self { blocked_by: request.claim_violations(facts, now), ..self };
        }
        Self {
            blocked_by: request.claim_violations(facts, now),
            start: Some(request.earliest_start(facts, now)).filter(EarliestStart::must_wait),
            promotion: request.promotion_steps(facts, now),
            ..self
        }
    }

    /// Adds the smallest set of approvers who could complete the request, and the members that `viewer` would nudge.
    /// Scans all members, so use it only for a single request, not in lists.
    #[must_use]
    pub fn with_finish(self, request: &Request, viewer: MemberId, roster: &Roster) -> Self {
        let pending = self.state == StateName::Pending;
        let is_feasible = self.policies.iter().all(|policy| policy.infeasible.is_empty() || policy.satisfied);
        let finish = (pending && is_feasible).then(|| request.smallest_approver_set(roster)).flatten();
        let nudge = self.nudge.clone().map(|nudge| nudge.with_recipients(request, viewer, roster));
        let last = self.can_approve.eligible && is_last_approval(request, viewer, roster);
        let can_approve = CanApprove { last, ..self.can_approve };
        Self { finish: finish.map(|finish| FinishView::new(&finish, roster)), nudge, can_approve, ..self }
    }
}

impl ReviewView {
    pub(super) fn new(review: &Review, roster: &Roster) -> Self {
        Self {
            by: Ref::new(review.by.0, roster.member_name(review.by)),
            on_behalf_of: review.on_behalf_of.map(|of| Ref::new(of.0, roster.member_name(of))),
            verdict: review.verdict,
            comment: review.comment.clone(),
            at: review.at,
            confirmed: review.confirmed,
            via: review.via,
        }
    }
}

impl TicketView {
    fn new(ticket: &str, request: &Request) -> Self {
        let mut rules =
            request.matched.iter().filter_map(|matched| matched.policy.template.conditions.require_ticket.as_ref());
        Self { reference: ticket.to_owned(), url: rules.find_map(|rule| rule.url(ticket)) }
    }
}

impl CancellationView {
    /// Returns `None` unless the state is cancelled. The comment is left empty, because only the audit log holds it.
    fn from_state(state: &State, roster: &Roster) -> Option<Self> {
        let State::Cancelled { at, by } = *state else { return None };
        Some(Self { by: Ref::new(by.0, roster.member_name(by)), comment: String::new(), at })
    }
}

impl NudgeView {
    /// Builds the view from the time limits on nudging alone. [`Self::with_recipients`] adds the recipients.
    fn from_request(request: &Request, now: Timestamp) -> Self {
        let reason = request.check_nudge_timing(now).err().map(|refusal| refusal.to_string());
        Self { can: reason.is_none(), reason, whom: None, last: request.nudged_at }
    }

    /// Adds the recipients of the nudge, or the reason why there are none.
    fn with_recipients(self, request: &Request, by: MemberId, roster: &Roster) -> Self {
        match request.nudge_recipients(by, roster) {
            Ok(members) => {
                let names = members.iter().map(|id| roster.member_name(*id));
                Self { whom: Some(summarize_names(names, members.len() as u64)), ..self }
            }
            Err(refusal) => Self { can: false, reason: self.reason.or_else(|| Some(refusal.to_string())), ..self },
        }
    }
}

impl FinishView {
    pub fn new(finish: &ApproverSuggestion, roster: &Roster) -> Self {
        Self {
            description: finish.describe(),
            members: finish.members.iter().map(|id| Ref::new(id.0, roster.member_name(*id))).collect(),
            proven: finish.proven,
        }
    }
}

impl PolicyProgress {
    /// Builds a matched policy's progress on a request, without listing the eligible approvers.
    pub(super) fn new(matched: &PolicyMatch, request: &Request, pool: &ApproverPool, facts: &Facts) -> Self {
        let roster = pool.roster();
        let (policy, is_open) = (&matched.policy, request.state.name().is_open());
        let verdict = pool.evaluate(policy, request.approvals());
        let needed = verdict.needed_approvals(policy, roster);
        let quorum = &policy.template.quorum;
        let groups = quorum.required_team_ids.len() + quorum.required_org_roles.len();
        let named = quorum.required_user_ids.len().max(usize::from(groups > 0));
        let required = [quorum.min_approvals, quorum.min_distinct_teams, u32::try_from(named).unwrap_or(u32::MAX)];
        Self {
            id: policy.id.0,
            name: policy.template.name.clone(),
            version: policy.version,
            newer_version: request.newer_version(policy.id, facts).filter(|_| is_open),
            mode: matched.mode,
            bindings: matched
                .bindings
                .iter()
                .map(|binding| BindingRef { level: binding.place.scope(), name: binding.place.name(&facts.resources) })
                .collect(),
            satisfied: verdict.satisfied,
            stage: policy.template.stage,
            waits_for_stage: policy
                .template
                .stage
                .and_then(|own| request.open_stage(roster).filter(|open| *open < own)),
            approvals: verdict.counted.len(),
            required: required.into_iter().max().unwrap_or_default(),
            missing: needed.phrase().into_iter().collect(),
            needed,
            quorum: quorum.sentence(roster),
            conditions: policy.template.conditions.sentence(facts.settings.timezone),
            applies_because: request
                .assessment
                .check(policy.template.conditions.changes)
                .map(|finding| finding.description),
            finding: verdict.finding,
            uncounted: uncounted_approvals(policy, request, pool),
            eligible: Vec::new(),
            eligible_count: None,
            away: Vec::new(),
            infeasible: if is_open { request.obstacles_to(policy, roster) } else { Vec::new() },
        }
    }
}

/// Returns the policy's eligible approvers who haven't reviewed yet.
pub(super) fn outstanding_approvers<'a>(
    policy: &'a Policy,
    request: &'a Request,
    pool: &'a ApproverPool,
) -> impl Iterator<Item = Ref> + 'a {
    pool.eligible(policy)
        .take_while(|_| !policy.template.quorum.asks_for_nothing())
        .filter(move |(member, _)| !reviewers(policy, request).any(|id| id == member.id))
        .map(|(member, _)| Ref::new(member.id.0, &member.name))
}

/// Lists a policy's approvers for any request, ordered by ID. Every answer about a request names them, so the roster
/// caches them.
#[expect(clippy::disallowed_methods, reason = "the roster is a pool's")]
pub(super) fn all_approvers(policy: &Policy, pool: &ApproverPool) -> Arc<[Ref]> {
    let roster = pool.roster();
    if policy.template.quorum.asks_for_nothing() {
        return Arc::default();
    }
    roster.caches().recent.get_or_compute(policy.template.approval_rules(), |_| {
        eligible(policy, None, roster).map(|(member, _)| Ref::new(member.id.0, &member.name)).collect()
    })
}

/// Lists [`outstanding_approvers`].
fn list_outstanding_approvers(policy: &Policy, request: &Request, pool: &ApproverPool) -> Vec<Ref> {
    let all = all_approvers(policy, pool);
    let left_out = reviewers_and_barred(policy, request, pool);
    all.iter().filter(|member| !left_out.contains(&MemberId(member.id))).cloned().collect()
}

/// Counts [`outstanding_approvers`] without iterating over them.
pub(super) fn count_outstanding_approvers(policy: &Policy, request: &Request, pool: &ApproverPool) -> usize {
    let roster = pool.roster();
    if policy.template.quorum.asks_for_nothing() {
        return 0;
    }
    let is_counted = |id: &&MemberId| eligibility(policy, **id, None, roster).is_eligible();
    count_eligible(policy, roster) - reviewers_and_barred(policy, request, pool).iter().filter(is_counted).count()
}

/// Returns the members who aren't outstanding on this request, even if they are eligible for others.
pub(super) fn reviewers_and_barred(policy: &Policy, request: &Request, pool: &ApproverPool) -> BTreeSet<MemberId> {
    let requesters = pool.roster().counted_requesters(pool.requesters());
    let barred = requesters.iter().filter(|_| !policy.template.requester_can_approve);
    reviewers(policy, request).chain(barred).collect()
}

/// Returns the members who reviewed, in person or through a delegate that the policy accepts. Can contain duplicates.
fn reviewers<'a>(policy: &'a Policy, request: &'a Request) -> impl Iterator<Item = MemberId> + 'a {
    let counted =
        move |review: &Review| if policy.template.allow_delegates { review.attribution().of } else { review.by };
    request.reviews.iter().flat_map(move |review| [review.by, counted(review)])
}

/// Returns the request's approvals that don't count for a policy: those of members who were deactivated or are no
/// longer its approvers, and those of other policies' approvers.
fn uncounted_approvals(policy: &Policy, request: &Request, pool: &ApproverPool) -> Vec<UncountedApproval> {
    let roster = pool.roster();
    let why = |bar| match bar {
        IneligibilityReason::Inactive => t!(requests.bar_deactivated).to_owned(),
        IneligibilityReason::Requester => t!(requests.bar_requester).to_owned(),
        IneligibilityReason::MayNotReview => t!(requests.bar_cannot_review).to_owned(),
        IneligibilityReason::Delegate => t!(requests.bar_in_person).to_owned(),
        IneligibilityReason::Duplicate => t!(requests.bar_duplicate).to_owned(),
        IneligibilityReason::NotNamed => {
            let approvers =
                policy.template.describe_approvers(roster).unwrap_or_else(|| t!(requests.no_approvers).to_owned());
            t!(requests.bar_not_named, approvers)
        }
    };
    let requesters = roster.counted_requesters(pool.requesters());
    let barred = |approval: Approval| match approval.eligibility(policy, requesters, roster) {
        Eligibility::Eligible(_) => None,
        Eligibility::NotEligible(bar) => Some((approval, bar)),
    };
    let uncounted = |(approval, bar): (Approval, IneligibilityReason)| {
        let Approval { of, by } = approval;
        // Either the reviewer or the delegator is ineligible.
        let is_reviewer_barred = match bar {
            IneligibilityReason::Inactive => roster.active(by).is_none(),
            IneligibilityReason::Requester => requesters.contains(by),
            IneligibilityReason::Duplicate => roster.duplicate_of(by).is_some(),
            IneligibilityReason::NotNamed | IneligibilityReason::MayNotReview | IneligibilityReason::Delegate => {
                !approval.is_delegated()
            }
        };
        let why = if bar.is_for_outsider(of, roster) { t!(grants.bar_outsider).to_owned() } else { why(bar) };
        let reason = if is_reviewer_barred {
            why
        } else {
            t!(requests.bar_of_delegator, delegator = roster.member_name(of), bar = why)
        };
        UncountedApproval { by: Ref::new(by.0, roster.member_name(by)), reason }
    };
    request.approvals().filter_map(barred).map(uncounted).collect()
}

impl TargetView {
    /// Builds the view with the resources' current names.
    pub fn from_target(target: &Target, resources: &Resources) -> Self {
        let TargetBody { project, environment, cluster } = target_body(target, resources);
        Self {
            project,
            environment,
            cluster,
            name: resources.name(target),
            resource: existing_resource(target, resources),
        }
    }

    pub fn body(&self) -> TargetBody {
        TargetBody {
            project: self.project.clone(),
            environment: self.environment.clone(),
            cluster: self.cluster.clone(),
        }
    }
}

/// Returns the target's most specific resource, if it still exists.
fn existing_resource(target: &Target, resources: &Resources) -> Option<ResourceRef> {
    let (kind, id) = match *target {
        Target { environment: Some(id), .. } => (Scope::Environment, resources.environment(id)?.id.0),
        Target { cluster: Some(id), .. } => (Scope::Cluster, resources.cluster(id)?.id.0),
        Target { project, .. } => (Scope::Project, resources.project(project?)?.id.0),
    };
    Some(ResourceRef { kind, id })
}

/// Returns the link to a request's page.
pub fn request_url(base_url: &str, id: crate::ids::RequestId) -> String {
    format!("{base_url}/approvals/{id}")
}

/// Converts a target to a request body that names resources by slug.
pub fn target_body(target: &Target, resources: &Resources) -> TargetBody {
    TargetBody {
        project: target.project.map(|id| resources.project(id).map_or(id.to_string(), |project| project.slug.clone())),
        environment: target.environment.map(|id| resources.environment(id).map_or(id.to_string(), |e| e.name.clone())),
        cluster: target.cluster.map(|id| resources.cluster(id).map_or(id.to_string(), |cluster| cluster.slug.clone())),
    }
}

fn claim_state(request: &Request) -> Option<ClaimState> {
    let (since, detail) = match &request.state {
        State::Executing { at, .. } => (*at, String::new()),
        State::Succeeded { at, detail, .. } | State::Failed { at, detail, .. } => (*at, detail.clone()),
        _ => return None,
    };
    Some(ClaimState { claim_id: request.state.claim()?, state: request.state.name(), since, detail })
}

fn can_approve(request: &Request, facts: &Facts, viewer: Viewer, state: StateName) -> CanApprove {
    let refuse = |reason: &str| CanApprove {
        eligible: false,
        reason: Some(reason.to_owned()),
        names: Vec::new(),
        last: false,
        early: false,
    };
    if state != StateName::Pending {
        return refuse(&t!(requests.needs_no_review, state = state.phrase()));
    }
    if viewer.token {
        return refuse(t!(requests.tokens_cannot_review));
    }
    if let Some(review) = request.reviews.iter().find(|review| review.by == viewer.member) {
        return refuse(match review.verdict {
            Verdict::Approve => t!(requests.already_approved),
            Verdict::Reject => t!(requests.already_rejected),
        });
    }
    let roster = &facts.roster;
    let names = request.review_options(viewer.member, roster);
    if let Err(bar) = request.eligibility(viewer.member, roster)
        && names.is_empty()
    {
        return refuse(if bar.is_for_outsider(viewer.member, roster) { t!(grants.outsider) } else { bar.message() });
    }
    if let Some(Err(refusal)) = names.first().map(|name| request.check_second_person(*name, roster)) {
        return refuse(&refusal.to_string());
    }
    if let Some(Err(refusal)) = names.first().map(|name| request.check_turn(*name, roster)) {
        return CanApprove { early: true, ..refuse(&format!("{}.", capital(&refusal.to_string()))) };
    }
    let only_own = !names.iter().any(|name| name.is_delegated());
    let names = names.iter().filter(|_| !only_own).map(|name| Ref::new(name.of.0, roster.member_name(name.of)));
    CanApprove { eligible: true, reason: None, names: names.collect(), last: false, early: false }
}

/// Whether the viewer's approval, in their default name, would satisfy every enforced policy.
fn is_last_approval(request: &Request, viewer: MemberId, roster: &Roster) -> bool {
    let pool = request.approver_pool(roster);
    let approval = request.review_options(viewer, pool.roster()).first().copied();
    let is_satisfied =
        |matched: &PolicyMatch| pool.evaluate(&matched.policy, request.approvals().chain(approval)).satisfied;
    request.enforced().all(is_satisfied)
}
