//! Submits the review behind a click in Slack. The server has checked that the click came from Slack.

use super::load_for_chat;
use crate::requests::record_outcome;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::outgoing::slack::users::{self, SlackAccount};
use crate::store::outgoing::slack::{connections, messages as stored_messages, queue};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::Refusal;
use governance::ids::OrganizationId;
use governance::request::{ChatRefusal, StateName, Verdict};
use governance::wire::requests::check_text;
use messages::slack_app::{Click, MAX_CLICK_AGE};

/// The result of a click, with the sentences for the person who clicked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClickOutcome {
    Recorded(String),
    Refused(String),
    /// The click, or a later one, was handled before.
    Repeated,
}

fn refused(sentence: &str) -> Result<ClickOutcome, Error> {
    Ok(ClickOutcome::Refused(sentence.to_owned()))
}

/// Approves or rejects as the member who has linked `slack_user`. A rejection needs a `reason`.
#[operation]
pub async fn decide(
    system: &System,
    organization: OrganizationId,
    slack_user: &str,
    click: &Click,
    verdict: Verdict,
    reason: &str,
) -> Result<ClickOutcome, Error> {
    let tx = system.store.read().await?;
    let member = match users::find_linked(&tx, organization, slack_user).await? {
        None => return refused(t!(slack.not_linked)),
        Some((_, SlackAccount { problem: Some(reason), .. })) => return refused(&t!(slack.unreachable, reason)),
        Some((member, _)) => member,
    };
    let caller = Caller::for_member(organization, member, &facts::roster(&tx, organization).await?);
    drop(tx);
    let tx = match system.store.write_as(&caller).await {
        Err(Error::Unauthenticated) => return refused(t!(slack.deactivated)),
        other => other?,
    };
    if users::find_linked(&tx, organization, slack_user).await?.is_none_or(|(linked, _)| linked != member) {
        return refused(t!(slack.not_linked));
    }
    let message = stored_messages::find(&tx, click.target.message).await?;
    let Some(message) = message.filter(|one| one.member == member && one.request == Some(click.target.request)) else {
        return refused(t!(slack.outdated));
    };
    match message.clicked_at.filter(|handled| click.at <= *handled) {
        // The modal was opened before another click. Its author must learn that the reason wasn't recorded.
        Some(handled) if verdict == Verdict::Reject && click.at < handled => return refused(t!(slack.clicked_since)),
        Some(_) => return Ok(ClickOutcome::Repeated),
        None => {}
    }
    // Writing the reason of a rejection can take any time.
    if verdict == Verdict::Approve && (system.now() - click.at).abs() > MAX_CLICK_AGE {
        return refused(t!(slack.too_late));
    }
    let outcome = review(&tx, system, &caller, click, verdict, reason).await?;
    let is_recorded = matches!(outcome, ClickOutcome::Recorded(_));
    // A refused approval must not count when it's delivered again. A refused modal can be submitted again.
    if is_recorded || verdict == Verdict::Approve {
        stored_messages::record_click(&tx, message.id, click.at).await?;
    }
    if !is_recorded {
        queue::updates_of_member(&tx, member, system.now()).await?;
    }
    connections::record_click(&tx, organization, system.now()).await?;
    tx.commit().await?;
    Ok(outcome)
}

async fn review(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    click: &Click,
    verdict: Verdict,
    reason: &str,
) -> Result<ClickOutcome, Error> {
    let comment = match check_text("reason", reason) {
        Ok(comment) => comment,
        Err(errors) => {
            return refused(&t!(slack.reason_invalid, problem = errors.message_for("reason").unwrap_or_default()));
        }
    };
    let current = match RequestWithFacts::load(tx, caller.reader(), click.target.request, system.now()).await {
        Err(Error::Refused(Refusal::RequestNotFound)) => return refused(t!(slack.outdated)),
        found => found?,
    };
    let (request, facts, now) = (&current.loaded.request, &current.facts, system.now());
    let number = request.number;
    if request.digest != click.target.digest {
        return refused(t!(slack.outdated));
    }
    let context = load_for_chat(tx, system, caller, request, facts).await?.context;
    let outcome = match request.clone().review_in_chat(facts, caller.member, verdict, &comment, context, now) {
        Ok(outcome) => outcome,
        Err(ChatRefusal::Obstacle(obstacle)) => return refused(&t!(slack.obstacle, reason = obstacle.sentence())),
        Err(ChatRefusal::Rule(Refusal::AlreadyReviewed)) => return refused(&t!(slack.already_reviewed, number)),
        Err(ChatRefusal::Rule(Refusal::RequestNotFound | Refusal::Closed(_))) => {
            return refused(&t!(slack.closed, number, state = request.state_at(now).phrase()));
        }
        Err(ChatRefusal::Rule(refusal)) => return refused(&t!(slack.review_refused, number, reason = refusal)),
    };
    record_outcome(tx, system, current, &outcome).await?;
    Ok(ClickOutcome::Recorded(match outcome.request.state.name() {
        StateName::Rejected => t!(slack.you_rejected, number),
        StateName::Pending => t!(slack.you_approved_more_needed, number),
        _ => t!(slack.you_approved_last, number),
    }))
}
