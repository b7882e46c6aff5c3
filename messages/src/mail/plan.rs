//! Decides which of a member's due emails to send now, defer or drop.

use super::Occasion;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::event::QuietHours;

/// The wait after a recipient's newest email is queued. It skips notifications that are read or handled right away, and
/// batches emails that arrive together.
pub const SETTLES: TimeDelta = TimeDelta::seconds(20);

/// The limit on the wait if new emails keep arriving.
pub const SETTLES_MOST: TimeDelta = TimeDelta::minutes(2);

/// If more emails than this are due, they become one digest.
pub const SINGLE_MOST: usize = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Due<T> {
    pub mail: T,
    pub occasion: Occasion,
    pub since: Timestamp,
    /// Whether the notification was read or handled, or the recipient has turned its kind off.
    pub stale: bool,
}

/// A member's due emails, sorted into send, defer and drop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan<T> {
    /// Each batch is sent as one email. A batch with several entries is a digest.
    pub letters: Vec<Vec<T>>,
    /// Emails that wait for the end of the quiet hours or of the debounce delay.
    pub later: Vec<T>,
    pub until: Option<Timestamp>,
    /// Emails that will never be sent.
    pub dropped: Vec<T>,
}

/// The current state of the member whose emails are planned.
#[derive(Clone, Copy, Debug)]
pub struct Reader<'a> {
    /// Deactivated members get no email.
    pub active: bool,
    pub quiet: Option<&'a QuietHours>,
    /// The queue time of the member's newest non-urgent email that hasn't been attempted yet, due or not.
    pub newest: Option<Timestamp>,
}

/// Plans one member's emails that are due at `now`.
pub fn plan<T>(due: Vec<Due<T>>, reader: Reader<'_>, now: Timestamp) -> Plan<T> {
    let Reader { active, quiet, newest } = reader;
    let news = due.iter().filter(|due| !due.stale && !due.occasion.is_urgent());
    let settled = news.map(|due| due.since).min().zip(newest).map(|(oldest, newest)| settled(oldest, newest));
    let until = quiet.and_then(|quiet| quiet.until(now)).or_else(|| settled.filter(|settled| *settled > now));
    let mut plan = Plan { letters: Vec::new(), later: Vec::new(), until, dropped: Vec::new() };
    let mut news = Vec::new();
    for Due { mail, occasion, stale, .. } in due {
        match (active, occasion.is_urgent(), stale) {
            (false, ..) | (true, false, true) => plan.dropped.push(mail),
            (true, true, _) => plan.letters.push(vec![mail]),
            (true, false, false) if until.is_some() => plan.later.push(mail),
            (true, false, false) => news.push(mail),
        }
    }
    if news.len() > SINGLE_MOST {
        plan.letters.push(news);
    } else {
        plan.letters.extend(news.into_iter().map(|mail| vec![mail]));
    }
    plan
}

/// Returns the send time, given the queue times of the oldest and the newest email.
fn settled(oldest: Timestamp, newest: Timestamp) -> Timestamp {
    (newest + SETTLES).min(oldest + SETTLES_MOST)
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::event::NotificationKind;
    use governance::samples::noon;
    use governance::zone::Tz;
    use proptest::prelude::*;

    const NEWS: Occasion = Occasion::News(NotificationKind::Waiting);

    fn due(count: u32, occasion: Occasion) -> Vec<Due<u32>> {
        (0..count).map(|mail| Due { mail, occasion, since: ago(60), stale: false }).collect()
    }

    fn ago(seconds: i64) -> Timestamp {
        noon() - TimeDelta::seconds(seconds)
    }

    const READER: Reader<'_> = Reader { active: true, quiet: None, newest: None };

    #[test]
    fn up_to_five_go_out_one_by_one_and_more_as_a_digest() {
        assert_eq!(plan(due(5, NEWS), READER, noon()).letters, [[0], [1], [2], [3], [4]]);
        assert_eq!(plan(due(6, NEWS), READER, noon()).letters, [[0, 1, 2, 3, 4, 5]]);
        assert_eq!(plan(due(7, Occasion::Alert), READER, noon()).letters.len(), 7, "alerts are never put together");
    }

    #[test]
    fn what_comes_together_goes_out_together_and_nothing_waits_for_long() {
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
            let all = vec![Due { mail: 0, occasion: NEWS, since: ago(oldest), stale: false }];
            let plan = plan(all, Reader { newest: Some(ago(newest)), ..READER }, noon());
            let until = wait.map(|wait| noon() + TimeDelta::seconds(wait));
            assert_eq!((plan.until, plan.later.len()), (until, usize::from(wait.is_some())), "{oldest} {newest}");
            assert_eq!(plan.letters.len(), 1 - plan.later.len());
        }
    }

    #[test]
    fn an_alert_waits_for_nothing_and_keeps_nothing_waiting() {
        let mut all = due(1, NEWS);
        all.push(Due { mail: 1, occasion: Occasion::Alert, since: noon(), stale: false });
        let plan_of = |newest| plan(all.clone(), Reader { newest: Some(newest), ..READER }, noon());
        assert_eq!((plan_of(noon()).letters, plan_of(noon()).later), (vec![vec![1]], vec![0]));
        assert_eq!(plan_of(ago(60)).letters.len(), 2);
    }

    #[test]
    fn what_is_stale_keeps_nothing_from_waiting() {
        let mut all = due(2, NEWS);
        (all[0].since, all[0].stale) = (ago(300), true);
        let plan = plan(all, Reader { newest: Some(noon()), ..READER }, noon());
        assert_eq!((plan.dropped, plan.later, plan.letters), (vec![0], vec![1], Vec::new()));
    }

    #[test]
    fn quiet_hours_hold_back_everything_but_alerts() {
        let quiet = QuietHours::new("", 10, 14, Tz::UTC).unwrap();
        let mut all = due(2, NEWS);
        all.push(Due { mail: 7, occasion: Occasion::Alert, since: noon(), stale: true });
        let plan = plan(all, Reader { quiet: Some(&quiet), newest: Some(noon()), ..READER }, noon());
        assert_eq!((plan.letters, plan.later), (vec![vec![7]], vec![0, 1]));
        assert_eq!(plan.until, Some(noon() + TimeDelta::hours(2)));
    }

    #[test]
    fn what_is_stale_is_dropped_and_counts_for_no_digest() {
        let mut all = due(6, NEWS);
        all[3].stale = true;
        let plan = plan(all, READER, noon());
        assert_eq!((plan.letters.len(), plan.dropped), (5, vec![3]));
    }

    proptest! {
        #[test]
        fn every_mail_has_one_fate(
            kinds in prop::collection::vec((0..3_u8, any::<bool>()), 0..20), active: bool, hours: Option<(u8, u8)>,
            newest: Option<u8>,
        ) {
            let quiet = hours.and_then(|(from, to)| QuietHours::new("", from % 24, to % 24, Tz::UTC).ok());
            let all: Vec<_> = kinds.iter().enumerate().map(|(mail, (kind, stale))| {
                let occasion = [NEWS, Occasion::Handled, Occasion::Alert][usize::from(*kind)];
                Due { mail, occasion, since: ago(60), stale: *stale }
            }).collect();
            let newest = newest.map(|seconds| ago(seconds.into()));
            let plan = plan(all.clone(), Reader { active, quiet: quiet.as_ref(), newest }, noon());
            let mut fates: Vec<_> = plan.letters.concat().into_iter().chain(plan.later.clone()).chain(plan.dropped.clone()).collect();
            fates.sort_unstable();
            prop_assert_eq!(fates, (0..all.len()).collect::<Vec<_>>());
            let alert = |mail: &usize| all[*mail].occasion == Occasion::Alert;
            for letter in &plan.letters {
                prop_assert!(letter.len() == 1 || letter.len() > SINGLE_MOST && !letter.iter().any(alert));
            }
            prop_assert!(!plan.later.iter().any(alert));
            prop_assert!(!active || !plan.dropped.iter().any(alert), "an alert always goes out");
        }
    }
}
