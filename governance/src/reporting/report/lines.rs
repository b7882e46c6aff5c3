//! Words one line of the report's list. A change gets a badge and a few words, and anything else keeps its sentence.

use super::Report;
use super::details::OverdueReview;
use super::entries::Entry;
use super::exceptions::{ExceptionKind, Finding};
use super::history::Session;
use super::requests::TrackedRequest;
use crate::Timestamp;
use crate::ids::RequestId;
use crate::support::list::abridge;
use crate::support::state::StateName;

/// The kind of a line. The bar has its parts in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case", const_into_str)]
pub enum Standing {
    Approved,
    /// Break-glass that was found justified in time.
    Justified,
    /// Any other break-glass.
    BreakGlass,
    /// No one but the requester approved.
    Unapproved,
    /// A check failed, an approval looks arranged, or the change can include a rejected one.
    Doubtful,
    /// A loss of protection, which is no change in production.
    Weaker,
    /// A new right that raises no doubt. The changes that needed it have their own lines.
    NewRight,
}

impl Standing {
    pub const fn badge(self) -> &'static str {
        match self {
            Self::Approved => t!(report.badge_approved),
            Self::Justified | Self::BreakGlass => t!(report.badge_break_glass),
            Self::Unapproved => t!(report.badge_unapproved),
            Self::Doubtful => t!(report.badge_doubtful),
            Self::Weaker => t!(report.badge_weaker),
            Self::NewRight => t!(report.badge_new_right),
        }
    }

    /// Returns the words after a share's count.
    pub const fn legend(self) -> &'static str {
        match self {
            Self::Approved | Self::NewRight => t!(report.legend_approved),
            Self::Justified => t!(report.legend_justified),
            Self::BreakGlass => t!(report.legend_break_glass),
            Self::Unapproved => t!(report.legend_unapproved),
            Self::Doubtful | Self::Weaker => t!(report.legend_doubtful),
        }
    }
}

/// A line of the list. Its texts can hold what users wrote, and all but the title can be empty.
#[derive(Debug)]
pub struct Line {
    pub standing: Standing,
    /// A request's reason as it was written. Without one, what it did.
    pub title: String,
    /// Such as "Deploy api / production · #32 · Ethan Brooks".
    pub about: String,
    pub has_failed: bool,
    /// Whether its run started, and hasn't reported how it ended.
    pub lacks_result: bool,
    /// The approvers, or why the line stands out, in a few words.
    pub why: String,
    /// The reviewer or the policies that `why` refers to.
    pub why_detail: String,
    /// The sentences that a few words can't replace.
    pub explanation: String,
    pub at: Timestamp,
    pub request: Option<RequestId>,
}

impl Line {
    /// A longer title is cut where it's shown.
    pub const MAX_TITLE_CHARS: usize = 160;
}

pub(super) enum LineSource<'a> {
    /// A request with its findings, the worst first.
    Request(&'a TrackedRequest, Vec<&'a Finding>),
    /// An entry that has no requests.
    Entry(&'a Entry),
    /// An entry about a new right that leaves its changes approved.
    RoutineRight(&'a Entry),
    OverdueReview(OverdueReview),
}

impl LineSource<'_> {
    pub fn request(&self) -> Option<&TrackedRequest> {
        match self {
            Self::Request(request, _) => Some(request),
            Self::Entry(_) | Self::RoutineRight(_) | Self::OverdueReview(_) => None,
        }
    }
}

impl Report {
    pub(super) fn standing(&self, source: &LineSource) -> Standing {
        let finding = match source {
            LineSource::Request(_, findings) => findings.first().copied(),
            LineSource::Entry(entry) => Some(&self.findings[entry.findings[0]]),
            LineSource::RoutineRight(_) => return Standing::NewRight,
            LineSource::OverdueReview(_) => return Standing::BreakGlass,
        };
        let Some(finding) = finding else { return Standing::Approved };
        match finding.kind() {
            ExceptionKind::BreakGlass | ExceptionKind::RecordedLater => {
                let is_justified = self.session(finding).is_some_and(Session::is_justified_in_time);
                if is_justified { Standing::Justified } else { Standing::BreakGlass }
            }
            ExceptionKind::SelfApproved | ExceptionKind::NoApproval => Standing::Unapproved,
            ExceptionKind::WeakerProtection => Standing::Weaker,
            ExceptionKind::FailedCheck | ExceptionKind::ArrangedApproval | ExceptionKind::AfterRejection => {
                Standing::Doubtful
            }
        }
    }

    pub(super) fn line(&self, source: &LineSource) -> Line {
        let standing = self.standing(source);
        let mut about = String::new();
        let ((title, explanation), at, request) = match source {
            LineSource::Request(request, findings) => return self.request_line(standing, request, findings),
            LineSource::Entry(entry) => {
                let (subject, request) = self.name_entry(entry);
                ((subject, self.explain_entry(entry)), self.time_of(&self.findings[entry.findings[0]]), request)
            }
            LineSource::RoutineRight(entry) => {
                // A title could be too short to name them all.
                let (requests, first) = self.name_entry(entry);
                about = requests;
                let title = t!(report.new_right_title, count = self.requests_of_entry(entry).len());
                ((title, self.explain_entry(entry)), self.time_of(&self.findings[entry.findings[0]]), first)
            }
            LineSource::OverdueReview(review) => (self.describe_overdue_review(review), review.started_at, None),
        };
        Line {
            standing,
            title,
            about,
            has_failed: false,
            lacks_result: false,
            why: String::new(),
            why_detail: String::new(),
            explanation,
            at,
            request,
        }
    }

    fn request_line(&self, standing: Standing, request: &TrackedRequest, findings: &[&Finding]) -> Line {
        let number = format!("#{}", request.number);
        let numbered = self.request_title(request);
        let subject = numbered.strip_prefix(&number).unwrap_or(&numbered).trim_start().to_owned();
        let mut about = vec![number, self.name(request.requester)];
        let title = if request.details.reason.trim().is_empty() {
            subject
        } else {
            about.insert(0, subject);
            request.details.reason.clone()
        };
        let (why, why_detail) = match findings.first() {
            Some(worst) => self.few_words(worst, request),
            None if request.arranged.is_empty() => (self.describe_approvers(request), String::new()),
            None => (self.describe_approvers(request), t!(report.short_new_right).to_owned()),
        };
        // A few words can't name both the approvers and what break-glass skipped.
        let is_said =
            request.is_change_in_production() && standing != Standing::Doubtful && !request.has_other_approver;
        let explanations = findings.iter().skip(usize::from(is_said)).map(|one| self.explain_with_details(one));
        Line {
            standing,
            title,
            about: about.join(" · "),
            has_failed: request.has_failed,
            lacks_result: request.state == StateName::Executing,
            why,
            why_detail,
            explanation: Vec::from_iter(explanations).join(" "),
            at: request.time(),
            request: Some(request.id),
        }
    }

    /// Returns [`Line::why`] and [`Line::why_detail`].
    fn few_words(&self, finding: &Finding, request: &TrackedRequest) -> (String, String) {
        let session = self.session(finding);
        let observed = &request.details.observed;
        let words = match finding.kind() {
            ExceptionKind::FailedCheck => t!(report.short_failed_check),
            ExceptionKind::ArrangedApproval => t!(report.short_new_right),
            ExceptionKind::AfterRejection => t!(report.short_after_rejection),
            ExceptionKind::SelfApproved => t!(report.short_self_approved),
            ExceptionKind::NoApproval if observed.is_empty() => t!(report.short_no_policy),
            ExceptionKind::NoApproval => {
                return (t!(report.short_test_mode).to_owned(), abridge(observed.iter().cloned()));
            }
            _ => review_in_few_words(session),
        };
        let reviewer = session.and_then(|session| session.reviewer).map(|id| self.history.name(id));
        (words.to_owned(), reviewer.unwrap_or_default())
    }

    fn session(&self, finding: &Finding) -> Option<&Session> {
        self.history.sessions.get(&self.session_of(finding)?)
    }
}

fn review_in_few_words(session: Option<&Session>) -> &'static str {
    let justified = session.and_then(|session| session.justified);
    match (justified, session.is_some_and(Session::was_overdue)) {
        (None, false) => t!(report.not_reviewed),
        (None, true) => t!(report.short_overdue),
        (Some(true), false) => t!(report.short_justified),
        (Some(true), true) => t!(report.short_justified_late),
        (Some(false), _) => t!(report.short_not_justified),
    }
}
