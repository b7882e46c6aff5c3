//! Decides whether a due message is still wanted, who gets it, and what it says now.
//!
//! A message is rebuilt whenever its request changes.

use super::SlackRecipient;
use crate::requests::{load_brief, load_session_brief};
use crate::slack::{ChatView, LINK_TTL, load_for_chat};
use crate::store::audit::log;
use crate::store::organization::{facts, organizations};
use crate::store::outgoing::notifications;
use crate::store::outgoing::notifications::NotificationMessage;
use crate::store::outgoing::slack::messages::{self as store, Purpose, StoredMessage};
use crate::store::outgoing::slack::users::{self, SlackAccount};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Reader, Tx, requests};
use crate::{Caller, Error, System, secret};
use chrono::TimeDelta;
use governance::delivery::audience::why_notified;
use governance::delivery::pipelines::MAX_CLAIM_DELAY;
use governance::event::NotificationKind;
use governance::request::{StateName, Verdict};
use governance::wire::accounts::OrganizationRef;
use governance::{Facts, Timestamp};
use messages::brief::TimingBrief;
use messages::slack_app::{ButtonTarget, Decision, DirectMessage, RequestMessage, RequestNews};

/// The time for which a lookup is trusted. People leave, join or become guests.
const LOOKUP_TTL: TimeDelta = TimeDelta::days(1);

pub(super) enum Plan {
    Discard,
    Defer(Timestamp),
    Send { recipient: SlackRecipient, content: Option<DirectMessage>, stays_live: bool },
}

/// For a link, also puts the hash of a new secret into `row`.
pub(super) async fn plan(tx: &Tx, system: &System, row: &mut StoredMessage) -> Result<Plan, Error> {
    let (now, url) = (system.now(), system.base_url());
    let facts = facts::load(tx, row.organization).await?;
    let organization = organizations::reference(tx, row.organization).await?;
    let account = users::read(tx, row.member).await?;
    let is_active = facts.roster.active(row.member).is_some();
    let once = |recipient, content| Plan::Send { recipient, content, stays_live: false };
    let recipient = match (&row.posted, &mut row.link) {
        (Some((channel, _)), _) => {
            let is_theirs = account.channel.as_ref() == Some(channel);
            let recipient = SlackRecipient::Channel(channel.clone());
            if !is_active || !is_theirs || account.problem.is_some() {
                // The message comes back if the member links the same user again in time.
                let mut stays_live = false;
                if let (Some(id), Purpose::Notification(kind)) = (row.request, row.purpose) {
                    let state = requests::read(tx, Reader::system(row.organization), id, now).await?.state_at(now);
                    stays_live = row.is_live && can_change(kind, state);
                }
                return Ok(Plan::Send { recipient, content: Some(DirectMessage::withdrawn(url)), stays_live });
            }
            recipient
        }
        _ if !is_active => return Ok(Plan::Discard),
        (None, Some(_)) if now - row.created_at > LINK_TTL => return Ok(Plan::Discard),
        (None, Some(link)) => {
            let (secret, address) = (secret::random(), link.address.clone());
            link.secret_hash = Some(secret::fingerprint(&secret));
            let (name, url) = (facts.roster.member_name(row.member), format!("{url}/account/slack/{secret}"));
            let recipient = if address.contains('@') { SlackRecipient::Email } else { SlackRecipient::User };
            return Ok(once(recipient(address), Some(DirectMessage::link_account(name, &organization, &url))));
        }
        (None, None) => match find_recipient(tx, row, &account, now).await? {
            Some(recipient) => recipient,
            None => return Ok(Plan::Discard),
        },
    };
    let reader = Addressee { tx, system, row, account, facts, organization };
    Ok(match row.purpose {
        Purpose::Notification(kind) => reader.plan_notification(kind, recipient).await?,
        Purpose::Alert => reader.alert().await?.map_or(Plan::Discard, |alert| once(recipient, Some(alert))),
        Purpose::Test => once(recipient, Some(DirectMessage::test(&reader.organization, url))),
        Purpose::Link | Purpose::Lookup => once(recipient, None),
    })
}

/// Whether a message can still need an update. If the request needs approval again later, that's a new message.
fn can_change(kind: NotificationKind, state: StateName) -> bool {
    if kind.asks_for_approval() { state == StateName::Pending } else { !state.is_final() }
}

/// Returns the member's linked user, or else the one with their verified address. Returns `None` if there is neither.
async fn find_recipient(
    tx: &Tx,
    row: &StoredMessage,
    account: &SlackAccount,
    now: Timestamp,
) -> Result<Option<SlackRecipient>, Error> {
    let lookup = match account.user.as_ref().filter(|_| account.linked_at.is_some()) {
        Some(user) => SlackRecipient::User(user.id.clone()),
        None => match users::verified_addresses(tx, row.organization, Some(row.member)).await?.remove(&row.member) {
            Some(email) => SlackRecipient::Email(email),
            None => return Ok(None),
        },
    };
    let is_cached = !matches!(row.purpose, Purpose::Test | Purpose::Lookup)
        && account.checked_at.is_some_and(|at| now - at < LOOKUP_TTL)
        && !matches!(&lookup, SlackRecipient::Email(email) if account.email.as_ref() != Some(email));
    Ok(match (&account.problem, &account.channel, &account.user) {
        _ if !is_cached => Some(lookup),
        (Some(_), ..) => None,
        (None, Some(channel), _) => Some(SlackRecipient::Channel(channel.clone())),
        (None, None, Some(user)) => Some(SlackRecipient::User(user.id.clone())),
        (None, None, None) => Some(lookup),
    })
}

/// The recipient of a message, with what is needed to write it.
struct Addressee<'a> {
    tx: &'a Tx,
    system: &'a System,
    row: &'a StoredMessage,
    account: SlackAccount,
    facts: Facts,
    organization: OrganizationRef,
}

impl Addressee<'_> {
    async fn alert(&self) -> Result<Option<DirectMessage>, Error> {
        let (Self { tx, system, row, facts, organization, .. }, zone) = (self, self.facts.settings.timezone);
        let events = log::by_ids(tx, row.organization, row.event, &facts.roster).await?;
        let Some(event) = events.into_values().next() else { return Ok(None) };
        let session = load_session_brief(tx, row.organization, &event, facts).await?;
        let mut brief = None;
        // A finding's request would hide its title, and can be private.
        if let (Some(request), None) = (&event.request, event.finding_title()) {
            let request = requests::read(tx, Reader::system(row.organization), request.id, system.now()).await?;
            brief = Some(load_brief(tx, system, row.organization, Some(row.member), &request, facts).await?);
        }
        Ok(Some(DirectMessage::alert(&event, brief.as_ref(), session.as_ref(), organization, zone, system.base_url())))
    }

    async fn plan_notification(&self, kind: NotificationKind, recipient: SlackRecipient) -> Result<Plan, Error> {
        use NotificationKind as K;
        let (Self { tx, system, row, .. }, roster, now) = (self, &self.facts.roster, self.system.now());
        let Some(id) = row.request else { return Ok(Plan::Discard) };
        let caller = Caller::for_member(row.organization, row.member, roster);
        let current = RequestWithFacts::read(tx, Reader::system(row.organization), id, now).await?;
        let (request, facts) = (&current.loaded.request, &current.facts);
        if !request.is_readable_by(row.member, roster) {
            let stays_live = row.is_live && can_change(kind, request.state_at(now));
            let withdrawal =
                Plan::Send { recipient, content: Some(DirectMessage::withdrawn(system.base_url())), stays_live };
            return Ok(if row.posted.is_some() { withdrawal } else { Plan::Discard });
        }
        let state = request.state_at(now);
        let stored = notifications::for_requests(tx, &caller, [id]).await?;
        let notification = stored.into_iter().find(|notification| notification.kind == kind.into_str());
        let is_actionable = kind.asks_for_approval();
        let is_needed = is_actionable && state == StateName::Pending && request.needs_member(row.member, roster);
        let verdict = request.reviews.iter().find(|review| review.by == row.member).map(|review| review.verdict);
        let is_moot = state != StateName::Pending || request.overtaken_by().is_some();
        let is_over = is_actionable && !is_needed && (kind == K::Waiting || is_moot || verdict.is_some());

        if row.posted.is_none() {
            let is_news = match &notification {
                Some(notification) => notifications::is_still_news(tx, notification, row.event).await?,
                None => false,
            };
            let is_muted =
                self.account.muted.contains(&kind) || notifications::muted_kinds(tx, &caller).await?.contains(&kind);
            // A run that goes well updates the message about the approval.
            let is_routine = kind == K::Decided
                && state.has_run()
                && store::has_posted_twin(tx, row, self.account.channel.as_deref()).await?;
            if is_over || !is_news || is_muted || is_routine {
                return Ok(Plan::Discard);
            }
            if let Some(end) = notifications::load_quiet_hours(tx, row.member).await?.and_then(|quiet| quiet.until(now))
            {
                return Ok(Plan::Defer(end));
            }
            // Give a waiting job the time to claim the request, so that the message can say if there is none.
            let is_for_starter = request.opened_by.is_some() && request.barred_requesters(roster).contains(row.member);
            let awaits_job =
                kind == K::Decided && is_for_starter && state == StateName::Approved && request.wait.is_none();
            let claim_time = notification.as_ref().map(|notification| notification.at + MAX_CLAIM_DELAY);
            if let Some(time) = claim_time.filter(|time| awaits_job && *time > now) {
                return Ok(Plan::Defer(time));
            }
        }

        let ChatView { brief, bound_files, mut job, context } =
            load_for_chat(tx, system, &caller, request, facts).await?;
        let news = if is_needed {
            let obstacle = |verdict| request.chat_obstacle(row.member, verdict, context, roster);
            let decision = Decision {
                target: ButtonTarget { message: row.id, request: id, number: request.number, digest: request.digest },
                is_linked: self.account.linked_at.is_some(),
                obstacle: obstacle(Verdict::Approve),
                can_reject: obstacle(Verdict::Reject).is_none(),
            };
            RequestNews::Needed { why: why_notified(request, row.member, K::Waiting, false, roster, now), decision }
        } else if is_over {
            let rejection = request.reviews.iter().find(|review| review.verdict == Verdict::Reject);
            let rejected_by = rejection.map(|review| review.attribution().describe(roster));
            RequestNews::NoLongerNeeded { verdict, rejected_by }
        } else {
            let rows = notification.into_iter().collect();
            let Some(NotificationMessage { view, quote, rerun_url, .. }) =
                notifications::build_views_with_outcomes(tx, system, &caller, rows).await?.pop()
            else {
                return Ok(Plan::Discard);
            };
            job.rerun_url = rerun_url;
            RequestNews::Update { sentence: view.sentence, quote }
        };
        let (organization, zone, public_url) = (&self.organization, facts.settings.timezone, system.base_url());
        let content = RequestMessage {
            request: &brief,
            options: &request.options_in_effect(),
            bound_files,
            news,
            organization,
            zone,
            public_url,
        }
        .render(&TimingBrief::new(request, facts, now), &job);
        Ok(Plan::Send { recipient, content: Some(content), stays_live: row.is_live && can_change(kind, state) })
    }
}
