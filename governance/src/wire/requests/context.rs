//! The parts of a request's view that cost further queries, so only some callers add them to a [`RequestView`].

use super::{PolicyChangeSummary, RequestProgress, RequestRef, RequestView, ReviewView};
use crate::Timestamp;
use crate::delivery::credentials::IssuedCredentials;
use crate::delivery::pipelines::{CommitRange, Origin};
use crate::ids::{MemberId, Ref, RequestId};
use crate::organization::action::Action;
use crate::organization::action::Risk;
use crate::payloads::change_summary::{ChangeSummary, is_hash};
use crate::payloads::comparison::Comparison;
use crate::payloads::danger::Dangers;
use crate::policy::PolicyMatch;
use crate::reporting::evidence::ApprovalBasis;
use crate::request::{BulkReviewKey, RELEASE_ACTIONS};
use crate::request::{Request, StateName};
use crate::wire::unconfirmed::UnconfirmedView;
use serde::{Deserialize, Serialize};
use std::ops::Deref;

/// A request as REST returns it: one flat object.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RequestWithContext {
    #[serde(flatten)]
    pub view: RequestView,
    #[serde(flatten)]
    pub context: RequestContext,
}

impl RequestWithContext {
    /// Returns all that an approver must confirm, on the pages and in a terminal. A newer request needs its own answer.
    pub fn reasons_to_confirm(&self) -> Vec<String> {
        let critical = (self.risk == Risk::Critical).then(|| t!(requests.confirm_critical).to_owned());
        self.context.objections.iter().cloned().chain(critical).collect()
    }

    pub fn bulk_review_key(&self) -> BulkReviewKey<'_> {
        BulkReviewKey { action: self.action, digest: self.payload.digest, run: self.context.run.as_deref() }
    }

    /// Returns the changes since the last deployment, or else those of the whole payload.
    pub fn shown_summary(&self) -> Option<ChangeSummary> {
        self.context.comparison.as_ref().map(Comparison::shown_summary).or_else(|| self.payload.summary.clone())
    }
}

impl From<RequestView> for RequestWithContext {
    fn from(view: RequestView) -> Self {
        Self { view, context: RequestContext::default() }
    }
}

impl Deref for RequestWithContext {
    type Target = RequestView;

    fn deref(&self) -> &RequestView {
        &self.view
    }
}

/// The circumstances of a request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default, rename_all = "camelCase")]
pub struct RequestContext {
    /// Sentences that an approver should read before approving a pending request. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Who approved the request. Unlike `basis`, it stays after the run. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approval_basis: Option<ApprovalBasis>,
    /// The request that supersedes this pending one and has succeeded, or is an empty plan. This one then waits for no one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub overtaken_by: Option<RequestRef>,
    /// The request that supersedes this one although it deploys something else, because neither job names a leg. Left
    /// out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub other_part: Option<RequestRef>,
    /// Whether Countersign cancelled the request, and not the member in `cancellation.by`. That member is then the
    /// requester of the request that caused the cancellation. Left out in lists.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub cancelled_automatically: bool,
    /// Only if `POST /requests` is repeated: whether this request was superseded, and one that resubmits it would now be
    /// a rollback. `countersign run --ci` then opens that one.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub resubmit_to_roll_back: bool,
    /// Whether a policy applies only because a danger can't be ruled out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unclear: bool,
    /// Whether the request is for access, and is `failed` only because an approver or a manager ended it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub access_stopped: bool,
    /// Present with `payload.doubt`: the dangers that were found or can't be ruled out. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<Vec<crate::payloads::danger::Danger>>))]
    pub possible_dangers: Option<Dangers>,
    /// The approvals of a pending request. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub progress: Option<RequestProgress>,
    /// The changes since the target's last deployment. It only informs: policies use `payload`, whose fields ignore it.
    /// Left out in long polls, in lists unless the request is open, and for API tokens without `requests.read`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub comparison: Option<Comparison>,
    /// Present if a deployment and its base have different commits of one repository. It only informs. Left out in
    /// lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub commits: Option<CommitRange>,
    /// Why a release has no `comparison`, although its target has had deployments. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_compared: Option<String>,
    /// While the request is open, the target's releases that are running or have ended since `comparison.base`, newest
    /// first. It also has the target's Cluster Rollbacks, and other requests that a cluster's gate has passed there.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub later_runs: Vec<RunView>,
    /// The artifact's last finished run in each other environment of the project. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub runs_elsewhere: Vec<RunView>,
    /// Present if a job with an ID token opened the request. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin: Option<Origin>,
    /// The other requests of the job's run with the same action and target, such as those of a matrix, in any
    /// state. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub same_run: Vec<RunView>,
    /// While the request is open, up to 5 others in its environment that are running, or are open and older or rollbacks.
    /// It omits those that a newer request supersedes. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unfinished: Vec<RunView>,
    /// After a colleague's re-run, the second person who counts as the requester. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub co_requester: Option<Ref>,
    /// An account or a token that someone must confirm before you can approve, or before the request can get all its
    /// approvals. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unconfirmed: Option<UnconfirmedView>,
    /// The last rejection of the same payload for this target, while the request is open. Left out in lists and long
    /// polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub earlier_rejection: Option<EarlierRejection>,
    /// While the request is open, the last other rejection of its artifact in its project. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub artifact_rejection: Option<ArtifactRejection>,
    /// Sentences that an approver must confirm on the page or in a terminal: requests for changes, `warnings`, rejections
    /// and a waiting rollback. Only while the request is pending. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub objections: Vec<String>,
    /// The pipeline run that an ID token has proved. Only for web pages.
    #[serde(skip)]
    pub run: Option<String>,
    /// While a release is open, the last one with another payload that was rejected since the last deployment, for the
    /// same target, repository and leg. This release can include its commit. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub included_rejection: Option<IncludedRejection>,
    /// The enforced policies' descriptions, and whether `comparison` hides why one applies. Left out in lists and long
    /// polls.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub policy_notes: Vec<PolicyNote>,
    /// Present if the claim returned tokens to a job. Left out in lists and long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub credentials: Option<IssuedCredentials>,
    /// Present if the claim returned tokens for a person's access. Its `expiresAt` is the planned end of the access.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<IssuedCredentials>,
    /// While a job's request is open: whether the job waits, and whether Countersign re-runs it. Left out in lists and
    /// long polls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub job: Option<JobView>,
    /// Whether the request only records a plan without changes. Only for web pages.
    #[serde(skip)]
    pub is_empty_plan: bool,
    /// Whether the request only records a plan that was refused. Only for web pages.
    #[serde(skip)]
    pub is_refused_plan: bool,
    /// The number of its job's earlier success, if the request is a rollback by a re-run. Only for web pages.
    #[serde(skip)]
    pub rolls_back_to: Option<u64>,
    /// Only in the lists of web pages.
    #[serde(skip)]
    pub policy_change: Option<PolicyChangeSummary>,
}

impl RequestContext {
    /// Fills `objections` from the rest of the context, and from the request's own requests for changes.
    pub fn collect_objections(&mut self, action: Action, change_requests: Vec<String>) {
        let rollback = self.waiting_rollback(action).map(|run| t!(comparison.rollback_waits, number = run.number));
        self.objections = (change_requests.into_iter().chain(self.warnings.clone()))
            .chain(self.earlier_rejection.as_ref().map(EarlierRejection::describe))
            .chain(self.included_rejection.as_ref().map(IncludedRejection::describe))
            .chain(self.artifact_rejection.as_ref().map(ArtifactRejection::describe))
            .chain(rollback)
            .collect();
    }

    /// Returns a rollback that hasn't started, and that a request for this action would undo.
    pub fn waiting_rollback(&self, action: Action) -> Option<&RunView> {
        let is_undone = |other: &RunView| match Request::OVERTAKING_ACTIONS.contains(&action) {
            true => RELEASE_ACTIONS.contains(&other.action) || other.action == Action::ClusterRollback,
            false => matches!(action, Action::Custom(_)) && other.action == action,
        };
        let is_rollback = |other: &RunView| {
            other.is_rollback || matches!(other.action, Action::RollbackExecute | Action::ClusterRollback)
        };
        let mut waiting = self.unfinished.iter().filter(|other| other.state != StateName::Executing);
        waiting.find(|other| self.rolls_back_to.is_none() && is_rollback(other) && is_undone(other))
    }

    /// Returns the code host's page of the commits since the base.
    pub fn compare_url(&self) -> Option<&str> {
        let of_comparison = self.comparison.as_ref().and_then(|comparison| comparison.compare_url.as_deref());
        of_comparison.or(self.commits.as_ref().map(|range| range.compare_url.as_str()))
    }

    /// Builds the part that lists and long polls have, too.
    pub fn new(request: &Request, now: Timestamp) -> Self {
        let is_by_doubt =
            |matched: &PolicyMatch| request.assessment.meets_only_by_doubt(matched.policy.template.conditions.changes);
        let overtaken_by = if request.state_at(now) == StateName::Pending { request.overtaken_by() } else { None };
        Self {
            overtaken_by: overtaken_by.map(|(id, number)| RequestRef { id, number }),
            unclear: request.enforced().any(is_by_doubt),
            access_stopped: request.is_stopped_access(),
            run: request.verified_run.run.clone(),
            ..Self::default()
        }
    }
}

/// The job that is to run a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default, rename_all = "camelCase")]
pub struct JobView {
    /// Whether the job's token has read the request within the last 75 seconds.
    pub waiting: bool,
    /// Whether Countersign re-runs the job if it has ended, or has just done that.
    pub automatic_rerun: bool,
    /// Whether Countersign has yet to check that it can read the job's run. `automaticRerun` is `false` until then.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub rerun_unchecked: bool,
    /// Whether the code host has accepted the re-run.
    pub rerun_started: bool,
    /// The reason why the job isn't re-run yet, such as a run that is still busy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rerun_delay: Option<String>,
    /// The reason why Countersign gave up on the re-run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rerun_failure: Option<String>,
    /// The page of the job, or else of its run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
}

/// Another request, with its state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RunView {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    pub environment: String,
    pub state: StateName,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub since: Timestamp,
    /// Only in `laterRuns`: whether it's no pipeline's release, but another change that a cluster's gate has passed.
    #[serde(default, rename = "atGate", skip_serializing_if = "std::ops::Not::not")]
    pub at_gate: bool,
    /// Only for web pages.
    #[serde(skip)]
    pub reason: String,
    /// Only in `unfinished`, for web pages: whether it's a `rollback.execute`, or a rollback by a re-run.
    #[serde(skip)]
    pub is_rollback: bool,
}

impl RunView {
    pub fn new(run: &Request, environment: &str, now: Timestamp) -> Self {
        let (environment, since) = (environment.to_owned(), run.state_since(now));
        Self {
            id: run.id,
            number: run.number,
            action: run.action,
            environment,
            state: run.state.name(),
            since,
            at_gate: false,
            reason: run.reason.clone(),
            is_rollback: false,
        }
    }

    /// Like [`Self::new`], for one of [`RequestContext::later_runs`].
    pub fn later(run: &Request, environment: &str, now: Timestamp) -> Self {
        let at_gate = !run.is_release() && (run.action != Action::ClusterRollback || run.admission.is_some());
        Self { at_gate, ..Self::new(run, environment, now) }
    }

    /// Describes a run that came after the base of a comparison: "#36 is still running."
    pub fn describe_as_later(&self) -> String {
        let number = self.number;
        match self.state {
            _ if self.at_gate => t!(comparison.later_at_gate, number),
            StateName::Failed if self.action == Action::ClusterRollback => t!(comparison.later_rollback_failed, number),
            _ if self.action == Action::ClusterRollback => t!(comparison.later_rollback, number),
            StateName::Executing => t!(comparison.later_running, number),
            StateName::Failed => t!(comparison.later_failed, number),
            _ => t!(comparison.later_succeeded, number),
        }
    }
}

/// A rejected request with the same payload and target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EarlierRejection {
    pub request: RequestRef,
    pub review: ReviewView,
}

impl EarlierRejection {
    /// Returns `None` unless the request was rejected.
    pub fn new(rejected: &Request, roster: &crate::Roster) -> Option<Self> {
        let review = rejected.reviews.iter().find(|review| review.verdict == crate::request::Verdict::Reject)?;
        let request = RequestRef { id: rejected.id, number: rejected.number };
        Some(Self { request, review: ReviewView::new(review, roster) })
    }

    /// Returns "Ana rejected the same payload in #12."
    pub fn describe(&self) -> String {
        t!(comparison.rejected, name = self.review.reviewer_label(), number = self.request.number)
    }
}

/// A rejected request for the same artifact and project, such as another region's.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ArtifactRejection {
    pub request: RequestRef,
    /// The name of its environment, or else of its target.
    pub environment: String,
    pub review: ReviewView,
    /// Whether the artifact is a commit's hash.
    pub commit: bool,
}

impl ArtifactRejection {
    /// Returns `None` unless the request was rejected.
    pub fn new(rejected: &Request, facts: &crate::Facts) -> Option<Self> {
        let EarlierRejection { request, review } = EarlierRejection::new(rejected, &facts.roster)?;
        let environment =
            facts.resources.environment_name(&rejected.target).unwrap_or(&rejected.target_name).to_owned();
        Some(Self { request, environment, review, commit: rejected.options.artifact.as_deref().is_some_and(is_hash) })
    }

    /// Returns "Pete rejected this commit for prod-eu in #3."
    pub fn describe(&self) -> String {
        let (name, environment, number) = (self.review.reviewer_label(), &self.environment, self.request.number);
        match self.commit {
            true => t!(comparison.rejected_commit, name, environment, number),
            false => t!(comparison.rejected_artifact, name, environment, number),
        }
    }
}

/// A rejected release whose commit a later one can include.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct IncludedRejection {
    pub request: RequestRef,
    pub requester: Ref,
    pub review: ReviewView,
}

impl IncludedRejection {
    /// Takes the first of the rejected releases, except the one that `same_payload` names already.
    pub fn first_of(
        rejected: &[Request],
        same_payload: Option<&EarlierRejection>,
        roster: &crate::Roster,
    ) -> Option<Self> {
        let first = rejected.iter().find(|one| same_payload.is_none_or(|named| named.request.id != one.id))?;
        let EarlierRejection { request, review } = EarlierRejection::new(first, roster)?;
        Some(Self { request, requester: Ref::new(first.requester.0, roster.member_name(first.requester)), review })
    }

    /// Returns "Can include #3 by Ethan, which Priya rejected."
    pub fn describe(&self) -> String {
        let name = self.review.reviewer_label();
        t!(comparison.can_include, number = self.request.number, requester = self.requester.name, name)
    }
}

/// The description of an enforced policy, and whether a comparison hides why it applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PolicyNote {
    pub id: uuid::Uuid,
    pub name: String,
    /// The description in the request's version of the policy, as Markdown.
    pub description: String,
    /// Present if the policy applies to the whole payload, and the changes in `comparison` don't show why.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applies_to_whole_payload: Option<String>,
}

impl PolicyNote {
    /// Leaves out the policies that have nothing to add.
    pub fn for_request(request: &Request, comparison: Option<&Comparison>) -> Vec<Self> {
        let note = |matched: &PolicyMatch| {
            let template = &matched.policy.template;
            let condition = template.conditions.changes;
            // The usual reason for a doubt, that the current version is missing, would contradict a comparison.
            let is_explained = |found: &&Comparison| {
                found.summary.assessment().meets(condition) && !request.assessment.meets_only_by_doubt(condition)
            };
            Self {
                id: matched.policy.id.0,
                name: template.name.clone(),
                description: template.description.clone(),
                applies_to_whole_payload: comparison
                    .filter(|found| !is_explained(found))
                    .map(|found| t!(comparison.whole_payload, policy = template.name, number = found.base.number)),
            }
        };
        let notes = request.enforced().map(note);
        notes.filter(|note| !note.description.is_empty() || note.applies_to_whole_payload.is_some()).collect()
    }
}

/// The body of `POST /requests/{id}/asks`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AskBody {
    /// The ID of a member whose approval the request needs.
    pub approver: MemberId,
}
