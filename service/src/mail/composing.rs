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
use governance::audience::why_notified;
use governance::event::{EventKind, NotificationKind, QuietHours};
use governance::ids::{MemberId, OrganizationId, RequestId};
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use messages::brief::RequestBrief;
use messages::mail::{
    AlertEmail, DueMail, EmailContext, MailPurpose, MemberEmail, NotificationEmail, RenderedEmail, render_email,
};
use std::collections::BTreeSet;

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
    /// The decided requests with so many approvers that the member's notifications might not be handled yet.
    just_decided: BTreeSet<RequestId>,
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
        Ok(Self {
            organization: organizations::reference(tx, organization).await?,
            quiet: notifications::load_quiet_hours(tx, member).await?,
            just_decided: notifications::with_deferred_end(tx, &requests).await?,
            notifications: notifications::for_requests(tx, &caller, requests).await?,
            member,
            disabled_kinds,
            facts,
        })
    }

    /// Returns the member's name and email address, or `None` if they're no longer active.
    pub(crate) fn address(&self) -> Option<(&str, &str)> {
        self.facts.roster.active(self.member).map(|member| (member.name.as_str(), member.email.as_str()))
    }

    /// Determines whether a mail is stale. A mail about a notification is stale once that is read or handled. A
    /// follow-up mail that says the request was handled is stale unless the notification is marked as handled.
    pub(crate) fn check_staleness(&self, mail: Mail) -> DueMail<Mail> {
        let occasion = mail.occasion;
        let notification = self.find_notification(&mail);
        let is_just_decided = mail.request.is_some_and(|request| self.just_decided.contains(&request));
        let stale = match occasion {
            MailPurpose::Alert | MailPurpose::Test => false,
            MailPurpose::Notification(kind) if is_just_decided && notifications::ACTIONABLE_KINDS.contains(&kind) => {
                true
            }
            MailPurpose::Notification(_) => notification
                .is_none_or(|notification| notification.read_at.is_some() || notification.handled_at.is_some()),
            MailPurpose::Handled => notification.is_none_or(|notification| notification.handled_at.is_none()),
        };
        let is_disabled = occasion.notification_kind().is_some_and(|kind| self.disabled_kinds.contains(&kind));
        DueMail { queued_at: mail.created_at, mail, purpose: occasion, stale: stale || is_disabled }
    }

    fn find_notification(&self, mail: &Mail) -> Option<&NotificationRow> {
        let (request, kind) = (mail.request?, mail.occasion.notification_kind()?);
        let find_by_kind = |kind: NotificationKind| {
            self.notifications
                .iter()
                .find(move |notification| notification.request_id == request.0 && notification.kind == kind.key())
        };
        // A member who only got the escalation is also notified when the request is handled.
        find_by_kind(kind).or_else(|| {
            (mail.occasion == MailPurpose::Handled).then(|| find_by_kind(NotificationKind::Escalated)).flatten()
        })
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
                MailPurpose::Notification(_) | MailPurpose::Handled => {}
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

    /// Returns a mail's notification. For a [`MailPurpose::Handled`] mail, `handled_by` is set to the mail's event.
    fn notification_for_mail(&self, mail: &Mail) -> Option<NotificationRow> {
        let mut notification = self.find_notification(mail)?.clone();
        if let (MailPurpose::Handled, Some(event)) = (mail.occasion, mail.event) {
            // The stored `handled_by` can be a review that didn't decide the request. The mail must name the event that
            // did.
            notification.handled_by = Some(event.0);
        }
        Some(notification)
    }
}
