//! Decides which of a member's due emails to send now, defer or drop.

use super::MailPurpose;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::event::QuietHours;

/// The time to wait after a recipient's newest email is queued. Waiting avoids emails for notifications that are read
/// or handled right away, and batches emails that arrive together.
pub const DEBOUNCE_DELAY: TimeDelta = TimeDelta::seconds(20);

/// The longest time that an email waits if newer ones keep restarting [`DEBOUNCE_DELAY`].
pub const MAX_DEBOUNCE_DELAY: TimeDelta = TimeDelta::minutes(2);

/// If more emails than this are due, they become one digest.
pub const MAX_SINGLE_MAILS: usize = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DueMail<T> {
    pub mail: T,
    pub purpose: MailPurpose,
    pub queued_at: Timestamp,
    /// Whether the notification was read or handled, or the recipient has turned its kind off.
    pub stale: bool,
}

/// A member's due emails, sorted into send, defer and drop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MailPlan<T> {
    /// Each batch is sent as one email. A batch with several entries is a digest.
    pub batches: Vec<Vec<T>>,
    /// Emails that wait for the end of the quiet hours or of the debounce delay.
    pub deferred: Vec<T>,
    pub deferred_until: Option<Timestamp>,
    /// Emails that will never be sent.
    pub dropped: Vec<T>,
}

/// The current state of the member whose emails are planned.
#[derive(Clone, Copy, Debug)]
pub struct RecipientState<'a> {
    /// Deactivated members get no email.
    pub active: bool,
    pub quiet_hours: Option<&'a QuietHours>,
    /// The queue time of the member's newest non-urgent email that hasn't been attempted yet, due or not.
    pub newest_queued_at: Option<Timestamp>,
}

/// Plans one member's emails that are due at `now`.
pub fn plan_mails<T>(due: Vec<DueMail<T>>, recipient: RecipientState<'_>, now: Timestamp) -> MailPlan<T> {
    let RecipientState { active, quiet_hours: quiet, newest_queued_at: newest } = recipient;
    let notifications = due.iter().filter(|due| !due.stale && !due.purpose.is_urgent());
    let settled = notifications
        .map(|due| due.queued_at)
        .min()
        .zip(newest)
        .map(|(oldest, newest)| debounce_deadline(oldest, newest));
    let until = quiet.and_then(|quiet| quiet.until(now)).or_else(|| settled.filter(|settled| *settled > now));
    let mut plan = MailPlan { batches: Vec::new(), deferred: Vec::new(), deferred_until: until, dropped: Vec::new() };
    let mut notifications = Vec::new();
    for DueMail { mail, purpose, stale, .. } in due {
        match (active, purpose.is_urgent(), stale) {
            (false, ..) | (true, false, true) => plan.dropped.push(mail),
            (true, true, _) => plan.batches.push(vec![mail]),
            (true, false, false) if until.is_some() => plan.deferred.push(mail),
            (true, false, false) => notifications.push(mail),
        }
    }
    if notifications.len() > MAX_SINGLE_MAILS {
        plan.batches.push(notifications);
    } else {
        plan.batches.extend(notifications.into_iter().map(|mail| vec![mail]));
    }
    plan
}

/// Returns the send time, given the queue times of the oldest and the newest email.
fn debounce_deadline(oldest: Timestamp, newest: Timestamp) -> Timestamp {
    (newest + DEBOUNCE_DELAY).min(oldest + MAX_DEBOUNCE_DELAY)
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::event::NotificationKind;
    use governance::samples::noon;
    use governance::timing::zone::Tz;
    use proptest::prelude::*;

    const NOTIFICATION: MailPurpose = MailPurpose::Notification(NotificationKind::Waiting);

    fn due_mails(count: u32, purpose: MailPurpose) -> Vec<DueMail<u32>> {
        (0..count).map(|mail| DueMail { mail, purpose, queued_at: seconds_ago(60), stale: false }).collect()
    }

    fn seconds_ago(seconds: i64) -> Timestamp {
        noon() - TimeDelta::seconds(seconds)
    }

    const RECIPIENT: RecipientState<'_> = RecipientState { active: true, quiet_hours: None, newest_queued_at: None };

    #[test]
    fn up_to_five_emails_are_sent_singly_and_more_as_a_digest() {
        assert_eq!(plan_mails(due_mails(5, NOTIFICATION), RECIPIENT, noon()).batches, [[0], [1], [2], [3], [4]]);
        assert_eq!(plan_mails(due_mails(6, NOTIFICATION), RECIPIENT, noon()).batches, [[0, 1, 2, 3, 4, 5]]);
        assert_eq!(
            plan_mails(due_mails(7, MailPurpose::Alert), RECIPIENT, noon()).batches.len(),
            7,
            "alerts are never put together"
        );
    }

    #[test]
    fn emails_are_debounced_up_to_the_maximum_delay() {
        // In seconds: the age of the oldest due email, the age of the newest queued email, and the expected wait.
        for (oldest, newest, wait) in [
            (20, 20, None),
            (20, 19, Some(1)),
            (22, 0, Some(20)),
            (110, 5, Some(10)),
            (119, 1, Some(1)),
            (120, 0, None),
            (8 * 3600, 0, None),
        ] {
            let all = vec![DueMail { mail: 0, purpose: NOTIFICATION, queued_at: seconds_ago(oldest), stale: false }];
            let plan =
                plan_mails(all, RecipientState { newest_queued_at: Some(seconds_ago(newest)), ..RECIPIENT }, noon());
            let until = wait.map(|wait| noon() + TimeDelta::seconds(wait));
            assert_eq!(
                (plan.deferred_until, plan.deferred.len()),
                (until, usize::from(wait.is_some())),
                "{oldest} {newest}"
            );
            assert_eq!(plan.batches.len(), 1 - plan.deferred.len());
        }
    }

    #[test]
    fn alert_is_sent_at_once_and_does_not_delay_other_emails() {
        let mut all = due_mails(1, NOTIFICATION);
        all.push(DueMail { mail: 1, purpose: MailPurpose::Alert, queued_at: noon(), stale: false });
        let plan_of =
            |newest| plan_mails(all.clone(), RecipientState { newest_queued_at: Some(newest), ..RECIPIENT }, noon());
        assert_eq!((plan_of(noon()).batches, plan_of(noon()).deferred), (vec![vec![1]], vec![0]));
        assert_eq!(plan_of(seconds_ago(60)).batches.len(), 2);
    }

    #[test]
    fn stale_email_does_not_shorten_the_debounce_delay() {
        let mut all = due_mails(2, NOTIFICATION);
        (all[0].queued_at, all[0].stale) = (seconds_ago(300), true);
        let plan = plan_mails(all, RecipientState { newest_queued_at: Some(noon()), ..RECIPIENT }, noon());
        assert_eq!((plan.dropped, plan.deferred, plan.batches), (vec![0], vec![1], Vec::new()));
    }

    #[test]
    fn quiet_hours_defer_everything_except_alerts() {
        let quiet = QuietHours::new("", 10, 14, Tz::UTC).unwrap();
        let mut all = due_mails(2, NOTIFICATION);
        all.push(DueMail { mail: 7, purpose: MailPurpose::Alert, queued_at: noon(), stale: true });
        let plan = plan_mails(
            all,
            RecipientState { quiet_hours: Some(&quiet), newest_queued_at: Some(noon()), ..RECIPIENT },
            noon(),
        );
        assert_eq!((plan.batches, plan.deferred), (vec![vec![7]], vec![0, 1]));
        assert_eq!(plan.deferred_until, Some(noon() + TimeDelta::hours(2)));
    }

    #[test]
    fn stale_email_is_dropped_and_does_not_count_towards_a_digest() {
        let mut all = due_mails(6, NOTIFICATION);
        all[3].stale = true;
        let plan = plan_mails(all, RECIPIENT, noon());
        assert_eq!((plan.batches.len(), plan.dropped), (5, vec![3]));
    }

    proptest! {
        #[test]
        fn every_email_is_sent_deferred_or_dropped_exactly_once(
            kinds in prop::collection::vec((0..2_u8, any::<bool>()), 0..20), active: bool, hours: Option<(u8, u8)>,
            newest: Option<u8>,
        ) {
            let quiet = hours.and_then(|(from, to)| QuietHours::new("", from % 24, to % 24, Tz::UTC).ok());
            let all: Vec<_> = kinds.iter().enumerate().map(|(mail, (kind, stale))| {
                let occasion = [NOTIFICATION, MailPurpose::Alert][usize::from(*kind)];
                DueMail { mail, purpose: occasion, queued_at: seconds_ago(60), stale: *stale }
            }).collect();
            let newest = newest.map(|seconds| seconds_ago(seconds.into()));
            let plan = plan_mails(all.clone(), RecipientState { active, quiet_hours: quiet.as_ref(), newest_queued_at: newest }, noon());
            let mut planned: Vec<_> = plan.batches.concat().into_iter().chain(plan.deferred.clone()).chain(plan.dropped.clone()).collect();
            planned.sort_unstable();
            prop_assert_eq!(planned, (0..all.len()).collect::<Vec<_>>());
            let alert = |mail: &usize| all[*mail].purpose == MailPurpose::Alert;
            for batch in &plan.batches {
                prop_assert!(batch.len() == 1 || batch.len() > MAX_SINGLE_MAILS && !batch.iter().any(alert));
            }
            prop_assert!(!plan.deferred.iter().any(alert));
            prop_assert!(!active || !plan.dropped.iter().any(alert), "an alert always goes out");
        }
    }
}
