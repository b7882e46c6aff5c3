//! Composes the emails for one member from their queued mails.

use crate::requests::{load_brief, load_session_brief};
use crate::store::audit::log;
use crate::store::entities::notifications::Model as NotificationRow;
use crate::store::organization::{facts, organizations};
use crate::store::outgoing::mails::Mail;
use crate::store::outgoing::notifications;
use crate::store::{Reader, Tx, requests};
use crate::{Caller, Error, System};
use governance::Facts;
use governance::delivery::audience::why_notified;
use governance::event::{EventKind, NotificationKind, QuietHours};
use governance::ids::{MemberId, OrganizationId, RequestId};
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use messages::brief::RequestBrief;
use messages::mail::{
    AlertEmail, DueMail, EmailContext, MailPurpose, MemberEmail, NotificationEmail, RenderedEmail, render_email,
};
use std::collections::BTreeSet;
use uuid::Uuid;

/// The data needed to compose emails for one member.
pub(crate) struct RecipientContext {
    organization: OrganizationRef,
    member: MemberId,
    facts: Facts,
    pub(crate) quiet: Option<QuietHours>,
    /// The notification kinds that the member has muted or turned off for email.
    disabled_kinds: BTreeSet<NotificationKind>,
    /// The member's notifications for the requests that the due mails are about.
    notifications: Vec<NotificationRow>,
    /// The due mails whose notification is still worth sending.
    news: BTreeSet<Uuid>,
}

impl RecipientContext {
    pub(crate) async fn load(
        tx: &Tx,
        organization: OrganizationId,
        member: MemberId,
        due: &[Mail],
    ) -> Result<Self, Error> {
        let facts = facts::load(tx, organization).await?;
        let caller = Caller::for_member(organization, member, &facts.roster);
        let mut disabled_kinds = notifications::email_opt_outs(tx, member).await?;
        disabled_kinds.extend(notifications::muted_kinds(tx, &caller).await?);
        let requests: BTreeSet<RequestId> = due.iter().filter_map(|mail| mail.request).collect();
        // A request with very many approvers is decided before their notifications say so.
        let just_decided = notifications::with_deferred_end(tx, &requests).await?;
        let notifications = notifications::for_requests(tx, &caller, requests).await?;
        let mut news = BTreeSet::new();
        for mail in due {
            let Some((kind, notification)) = find_notification(&notifications, mail) else { continue };
            let is_moot = kind.asks_for_approval() && just_decided.contains(&RequestId(notification.request_id));
            if !is_moot && notifications::is_still_news(tx, notification, mail.event).await? {
                news.insert(mail.id);
            }
        }
        Ok(Self {
            organization: organizations::reference(tx, organization).await?,
            quiet: notifications::load_quiet_hours(tx, member).await?,
            notifications,
            news,
            member,
            disabled_kinds,
            facts,
        })
    }

    /// Returns the member's name and email address, or `None` if they're no longer active.
    pub(crate) fn address(&self) -> Option<(&str, &str)> {
        self.facts.roster.active(self.member).map(|member| (member.name.as_str(), member.email.as_str()))
    }

    /// Determines whether a mail is stale. A mail about a notification is stale once that is read or handled.
    pub(crate) fn check_staleness(&self, mail: Mail) -> DueMail<Mail> {
        let purpose = mail.occasion;
        let stale = match purpose {
            MailPurpose::Alert | MailPurpose::Test => false,
            MailPurpose::Notification(kind) => !self.news.contains(&mail.id) || self.disabled_kinds.contains(&kind),
        };
        DueMail { queued_at: mail.created_at, mail, purpose, stale }
    }

    /// Composes one email from these mails. Returns `None` if the events or notifications behind them no longer exist.
    pub(crate) async fn compose(
        &self,
        tx: &Tx,
        system: &System,
        mails: &[Mail],
    ) -> Result<Option<RenderedEmail>, Error> {
        for mail in mails {
            match mail.occasion {
                MailPurpose::Test => return Ok(Some(self.render(system, &MemberEmail::Test))),
                MailPurpose::Alert => {
                    let events = log::by_ids(tx, self.organization.id, mail.event, &self.facts.roster).await?;
                    let Some(event) = events.into_values().next() else { return Ok(None) };
                    let session = load_session_brief(tx, self.organization.id, &event, &self.facts).await?;
                    let bypassed = self.load_bypassed_request(tx, system, &event).await?.map(Box::new);
                    return Ok(Some(self.render(system, &MemberEmail::Alert(AlertEmail { event, session, bypassed }))));
                }
                MailPurpose::Notification(_) => {}
            }
        }
        let mut news = self.load_request_updates(tx, system, mails).await?;
        let content = match news.len() {
            0 => return Ok(None),
            1 => news.pop().map(MemberEmail::Notification),
            _ => Some(MemberEmail::Digest(news)),
        };
        Ok(content.map(|content| self.render(system, &content)))
    }

    fn render(&self, system: &System, content: &MemberEmail) -> RenderedEmail {
        let context = EmailContext {
            organization: &self.organization,
            member: self.member,
            zone: self.facts.settings.timezone,
            public_url: system.base_url(),
            now: system.now(),
        };
        render_email(content, &context)
    }

    /// Loads the request that skipped approval, if the event is a break-glass bypass.
    async fn load_bypassed_request(
        &self,
        tx: &Tx,
        system: &System,
        event: &EventView,
    ) -> Result<Option<RequestBrief>, Error> {
        let Some(request) = event.request.as_ref().filter(|_| event.kind == Some(EventKind::BreakGlassBypassed)) else {
            return Ok(None);
        };
        let request = requests::read(tx, Reader::system(self.organization.id), request.id, system.now()).await?;
        load_brief(tx, system, self.organization.id, Some(self.member), &request, &self.facts).await.map(Some)
    }

    async fn load_request_updates(
        &self,
        tx: &Tx,
        system: &System,
        mails: &[Mail],
    ) -> Result<Vec<NotificationEmail>, Error> {
        let to_send: Vec<NotificationRow> = mails.iter().filter_map(|mail| self.notification_for_mail(mail)).collect();
        let ids: Vec<RequestId> = to_send.iter().map(|to_send| RequestId(to_send.request_id)).collect();
        let caller = Caller::for_member(self.organization.id, self.member, &self.facts.roster);
        let views = notifications::build_views_with_outcomes(tx, system, &caller, to_send).await?;
        let mut updates = Vec::new();
        for (id, notifications::NotificationMessage { view, outcome_phrase, quote, rerun_url }) in
            ids.into_iter().zip(views)
        {
            let now = system.now();
            let request = requests::read(tx, Reader::system(self.organization.id), id, now).await?;
            if !request.is_readable_by(self.member, &self.facts.roster) {
                continue;
            }
            let handled = view.handled_at.is_some();
            updates.push(NotificationEmail {
                kind: view.kind,
                handled,
                state_phrase: outcome_phrase,
                superseded_by: request.superseded_by.map(|(_, number)| number),
                sentence: view.sentence,
                explanation: why_notified(&request, self.member, view.kind, handled, &self.facts.roster, now),
                text: rerun_url.or(quote),
                request: load_brief(tx, system, self.organization.id, Some(self.member), &request, &self.facts).await?,
            });
        }
        Ok(updates)
    }

    /// Returns a mail's notification with the mail's own event, which a routine run can have replaced since.
    fn notification_for_mail(&self, mail: &Mail) -> Option<NotificationRow> {
        let (_, notification) = find_notification(&self.notifications, mail)?;
        Some(NotificationRow { event_id: mail.event.map(|id| id.0), ..notification.clone() })
    }
}

fn find_notification<'n>(all: &'n [NotificationRow], mail: &Mail) -> Option<(NotificationKind, &'n NotificationRow)> {
    let MailPurpose::Notification(kind) = mail.occasion else { return None };
    let request = mail.request?;
    let found =
        all.iter().find(|notification| notification.request_id == request.0 && notification.kind == kind.into_str())?;
    Some((kind, found))
}
