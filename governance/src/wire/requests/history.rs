//! Shows the policies of a request that was claimed or has ended as they stood then.

use super::{PolicyProgress, RequestView};
use crate::evaluation::{ApproverPool, Finding, Rule};
use crate::facts::{Facts, Settings};
use crate::policy::PolicyMatch;
use crate::policy::approvals::NeededApprovals;
use crate::reporting::evidence::{ApprovalBasis, Approver, QuorumSnapshot};
use crate::request::Request;

impl RequestView {
    /// Replaces the live progress of the policies, unless the request is open. Requests that ended before 0.4.0 have no
    /// `snapshot`, and those that weren't approved have no `basis`.
    #[must_use]
    pub fn with_history(
        mut self,
        request: &Request,
        snapshot: Option<&QuorumSnapshot>,
        basis: Option<ApprovalBasis>,
        today: &Facts,
    ) -> Self {
        if request.state.name().is_open() {
            return self;
        }
        let then = snapshot.map(|snapshot| Facts {
            roster: snapshot.roster(request, &today.roster),
            settings: Settings { timezone: snapshot.zone, ..Settings::default() },
            ..today.clone()
        });
        let pool = then.as_ref().map(|then| request.approver_pool(&then.roster));
        let was_met = request.session.is_none() && (basis.is_some() || request.state.claim().is_some());
        let enforced = self.policies.iter_mut().zip(request.enforced());
        let observed = self.observed.iter_mut().zip(request.matched.iter().filter(|matched| !matched.enforced()));
        for (progress, matched) in enforced.chain(observed) {
            let eligible_count = progress.eligible_count.map(|_| 0);
            match snapshot.zip(pool.as_ref()).zip(then.as_ref()) {
                Some(((snapshot, pool), then)) => {
                    *progress = PolicyProgress::from_snapshot(matched, request, snapshot, pool, then)
                }
                None if was_met && matched.enforced() => progress.mark_met(request),
                None if request.approvals().next().is_some() => {
                    progress.finding.because.push(Finding::new(
                        Rule::Quorum,
                        progress.satisfied,
                        t!(evidence.by_today),
                    ));
                }
                None => {}
            }
            let could_approve = snapshot.and_then(|then| then.describe_eligible(matched.policy.id, &today.roster));
            progress.finding.because.extend(could_approve.map(|line| Finding::new(Rule::Quorum, true, line)));
            (progress.eligible, progress.away, progress.eligible_count) = (Vec::new(), Vec::new(), eligible_count);
        }
        self
    }
}

impl PolicyProgress {
    fn from_snapshot(
        matched: &PolicyMatch,
        request: &Request,
        snapshot: &QuorumSnapshot,
        pool: &ApproverPool,
        then: &Facts,
    ) -> Self {
        let (policy, roster) = (&matched.policy, &then.roster);
        let mut progress = Self::new(matched, request, pool, then);
        for (shown, binding) in progress.bindings.iter_mut().zip(&matched.bindings) {
            if let Some((_, name)) = snapshot.places.iter().find(|(place, _)| *place == binding.place) {
                shown.name.clone_from(name);
            }
        }
        for approval in request.counted_approvals(policy, roster) {
            let approver = Approver::new(approval, &[policy], roster).describe(|id| roster.member_name(id));
            progress.finding.because.push(Finding::new(Rule::Quorum, true, t!(evidence.approved_by, approver)));
        }
        progress
    }

    fn mark_met(&mut self, request: &Request) {
        // With several policies, it's unknown for which of them an approval counted.
        let is_only_policy = request.enforced().nth(1).is_none();
        self.approvals = if is_only_policy { request.approvals().count() } else { self.required as usize };
        (self.satisfied, self.waits_for_stage, self.needed) = (true, None, NeededApprovals::default());
        (self.missing, self.uncounted) = (Vec::new(), Vec::new());
        let met = Finding::new(Rule::Quorum, true, QuorumSnapshot::NOT_RECORDED);
        self.finding = Finding::new(Rule::Quorum, true, t!(evaluation.satisfied, policy = self.name)).because([met]);
    }

    /// Returns the lines that say who approved at the time, and who could have. An open request has none.
    pub fn history(&self) -> impl Iterator<Item = &str> {
        let lines = self.finding.because.iter().filter(|finding| finding.rule == Rule::Quorum);
        lines.map(|finding| finding.description.as_str())
    }
}
