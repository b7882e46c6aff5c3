//! Deciding in a chat app (docs/guides/slack-app.md).
//!
//! INVARIANT: a click passes every check of a review. It counts only if all policies that require approvals allow
//! approving in chat. `Request::chat_obstacle` decides both which buttons a message shows and whether a click counts.
//!
//! # Checks
//!
//! A click is a review by the member who linked that Slack user. The checks run when the click arrives, whichever
//! buttons the message has, and use the request's own policy versions. The review and its event have `via: "slack"`.
//!
//! Besides the checks of every review, all of these must be true. The service checks the first two, and the click's
//! age.
//!
//! - The member is active, and the message was sent to them for this request and digest.
//! - The click is newer than the last one that was handled on this message.
//! - Each enforced policy that requires approvals has `allowChatApproval: true`. The default is `false`.
//! - The organization doesn't require a second factor.
//! - The member decides in their own name. If only their review as a delegate would help, they can't use Slack.
//!
//! To approve, these must be true, too:
//!
//! - The click is at most 5 minutes old.
//! - No enforced policy has `requireStepUp`.
//! - No newer request supersedes the request.
//! - The message shows every danger, any artifact, and in full any command that the approval covers.
//! - The request has one action and one target.
//! - The request has no objections to confirm, such as a request for changes.
//!
//! # Showing every danger
//!
//! - A message has room for eight dangerous lines. That includes dangers that are unchanged since the last deployment,
//!   because a direct message lists them, too.
//! - A request can be approved in chat if it has no payload, and its approval covers no files.
//! - So can a request without a current version (`before`). But its message can say what the request removes only if
//!   Countersign compares it with the last deployment.

use super::ReviewInput;
use super::{Outcome, Request, ReviewChannel, Verdict};
use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::refusal::Refusal;
use crate::timing::options::RequestOptions;

/// The facts about a decision in chat that the request doesn't hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChatContext {
    /// Whether the organization requires a second factor, which no one can present in chat.
    pub requires_second_factor: bool,
    /// Whether the message shows every danger of the change.
    pub shows_all_dangers: bool,
    /// Whether the approval covers a command line that the message doesn't show.
    pub has_bound_command: bool,
    /// Whether an approver must confirm something, such as a request for changes or a rejection.
    pub has_objections: bool,
}

/// A reason why a member must decide in Countersign instead of in chat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChatObstacle {
    NotAllowed,
    SecondFactor,
    Delegate,
    StepUp,
    /// Holds the number of the newer request.
    Superseded(u64),
    HiddenDangers,
    BoundCommand,
    /// The approval covers further actions or targets, or an artifact that can hold a secret.
    HiddenDetails,
    Objections,
}

impl ChatObstacle {
    /// Returns a sentence that gives the reason.
    pub fn sentence(self) -> String {
        match self {
            Self::NotAllowed => t!(chat.not_allowed).to_owned(),
            Self::SecondFactor => t!(chat.second_factor).to_owned(),
            Self::Delegate => t!(chat.delegate).to_owned(),
            Self::StepUp => t!(chat.step_up).to_owned(),
            Self::Superseded(number) => t!(chat.superseded, number),
            Self::HiddenDangers => t!(chat.hidden_dangers).to_owned(),
            Self::BoundCommand => t!(chat.bound_command).to_owned(),
            Self::HiddenDetails => t!(chat.hidden_details).to_owned(),
            Self::Objections => t!(chat.objections).to_owned(),
        }
    }
}

/// The reason why a review from chat is refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChatRefusal {
    /// The review would be refused anywhere.
    Rule(Refusal),
    Obstacle(ChatObstacle),
}

impl RequestOptions {
    /// Returns the artifact, unless it's a URL that can hold a secret: one with a query or a user.
    pub fn artifact_for_chat(&self) -> Option<&str> {
        let name = self.artifact.as_deref()?;
        let host = name.split_once("://").and_then(|(_, rest)| rest.split('/').next()).unwrap_or_default();
        (!name.contains('?') && !host.contains('@')).then_some(name)
    }
}

impl Request {
    /// Returns the first reason why the member can't give this verdict in chat, apart from the rules for every review.
    pub fn chat_obstacle(
        &self,
        member: MemberId,
        verdict: Verdict,
        context: ChatContext,
        roster: &Roster,
    ) -> Option<ChatObstacle> {
        let mut policies = self.reviewing_policies().map(|policy| &policy.template).peekable();
        if policies.peek().is_none() || !policies.all(|template| template.allow_chat_approval) {
            Some(ChatObstacle::NotAllowed)
        } else if context.requires_second_factor {
            Some(ChatObstacle::SecondFactor)
        } else if self.review_options(member, roster).first().is_some_and(|option| option.is_delegated()) {
            Some(ChatObstacle::Delegate)
        } else if verdict == Verdict::Reject {
            None
        } else if self.requires_step_up() {
            Some(ChatObstacle::StepUp)
        } else if let Some((_, number)) = self.superseded_by {
            Some(ChatObstacle::Superseded(number))
        } else if context.has_bound_command {
            Some(ChatObstacle::BoundCommand)
        } else if !context.shows_all_dangers {
            Some(ChatObstacle::HiddenDangers)
        } else if self.has_details_hidden_in_chat() {
            Some(ChatObstacle::HiddenDetails)
        } else {
            context.has_objections.then_some(ChatObstacle::Objections)
        }
    }

    fn has_details_hidden_in_chat(&self) -> bool {
        !self.touches.is_empty()
            || self.admission.as_ref().is_some_and(|admission| !admission.other_actions.is_empty())
            || self.options.artifact.is_some() && self.options.artifact_for_chat().is_none()
    }

    /// Like [`Request::review`], for a review that a member submits in Slack, in their own name.
    pub fn review_in_chat(
        self,
        facts: &Facts,
        by: MemberId,
        verdict: Verdict,
        comment: &str,
        context: ChatContext,
        now: Timestamp,
    ) -> Result<Outcome, ChatRefusal> {
        let obstacle = self.chat_obstacle(by, verdict, context, &facts.roster);
        let input = ReviewInput::new(by, verdict).with_comment(comment);
        match (self.review(input, facts, now), obstacle) {
            (Ok(outcome), None) => Ok(outcome.reviewed_via(ReviewChannel::Slack)),
            // Opening the request helps only if it's still the member's to review.
            (Err(refusal @ (Refusal::RequestNotFound | Refusal::AlreadyReviewed | Refusal::Closed(_))), _)
            | (Err(refusal), None) => Err(ChatRefusal::Rule(refusal)),
            (_, Some(obstacle)) => Err(ChatRefusal::Obstacle(obstacle)),
        }
    }
}
