//! Finds the releases that can have shipped a rejected commit on the approval of its own requester. The log has no legs,
//! so releases match by target and repository.

use crate::audit::SealedEntry;
use crate::delivery::pipelines::ReleaseSource;
use crate::event::EventDetail;
use crate::ids::{EnvironmentId, MemberId, RequestId};
use crate::policy::Approval;
use crate::reporting::evidence::Evidence;
use crate::support::state::Verdict;
use std::collections::HashMap;

#[derive(Clone, Debug)]
pub(super) struct Rejection {
    pub number: u64,
    pub requester: MemberId,
    pub rejected_by: Option<MemberId>,
    source: ReleaseSource,
}

#[derive(Clone, Debug)]
struct Release {
    number: u64,
    requester: MemberId,
    environment: EnvironmentId,
    source: ReleaseSource,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Rejections {
    /// The verified releases that haven't ended.
    unfinished: HashMap<RequestId, Release>,
    /// The rejections that no deployment of their branch has included yet.
    remembered: HashMap<EnvironmentId, Vec<Rejection>>,
}

impl Release {
    fn from_opening(entry: &SealedEntry, evidence: &Evidence) -> Option<Self> {
        if evidence.rolls_back_to.is_some() {
            return None;
        }
        let opening = evidence.request.as_ref()?;
        let source = ReleaseSource::new(opening.number, opening.action, evidence.origin.as_ref()?)?;
        Some(Self {
            number: opening.number,
            requester: opening.requester,
            environment: entry.target?.environment?,
            source,
        })
    }
}

impl Rejections {
    pub fn read(&mut self, id: RequestId, entry: &SealedEntry, detail: &EventDetail, evidence: &Evidence) {
        match detail {
            EventDetail::RequestOpened { .. } => {
                self.unfinished.extend(Release::from_opening(entry, evidence).map(|release| (id, release)));
            }
            EventDetail::RequestReviewed { verdict: Verdict::Reject, .. } => {
                if let Some(Release { number, requester, environment, source }) = self.unfinished.remove(&id) {
                    let rejection = Rejection { number, requester, rejected_by: entry.actor, source };
                    self.remembered.entry(environment).or_default().push(rejection);
                }
            }
            EventDetail::RequestSucceeded { .. } => {
                if let Some(release) = self.unfinished.remove(&id)
                    && let Some(remembered) = self.remembered.get_mut(&release.environment)
                {
                    let remains = |rejection: Rejection| {
                        let source = rejection.source.after_deployment(&release.source)?;
                        Some(Rejection { source, ..rejection })
                    };
                    *remembered = std::mem::take(remembered).into_iter().filter_map(remains).collect();
                }
            }
            EventDetail::RequestFailed { .. }
            | EventDetail::RequestCancelled { .. }
            | EventDetail::RequestExpired { .. } => {
                self.unfinished.remove(&id);
            }
            _ => {}
        }
    }

    /// Returns the last rejection that the release can include, if no one but its requester approved the release. The
    /// release's own requester is no second person.
    pub fn find_overruled(&self, id: RequestId, approvals: impl Iterator<Item = Approval>) -> Option<Rejection> {
        let release = self.unfinished.get(&id)?;
        let remembered = self.remembered.get(&release.environment)?;
        let is_from = |approval: &Approval, member| approval.by == member || approval.of == member;
        let others = Vec::from_iter(approvals.filter(|approval| !is_from(approval, release.requester)));
        let is_overruled = |rejection: &&Rejection| {
            let is_only_approver = !others.is_empty() && others.iter().all(|one| is_from(one, rejection.requester));
            is_only_approver && release.source.can_include(&rejection.source)
        };
        remembered.iter().rfind(is_overruled).cloned()
    }
}
