//! The reasons for which a member gets an email.

use governance::event::NotificationKind;
use std::str::FromStr;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MailPurpose {
    Notification(NotificationKind),
    Alert,
    /// A test that checks whether email arrives.
    Test,
}

impl MailPurpose {
    /// Returns the stable key that the outbox stores.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Notification(kind) => kind.into_str(),
            Self::Alert => "alert",
            Self::Test => "test",
        }
    }

    /// Returns whether the email is sent at once and on its own, even during quiet hours.
    pub const fn is_urgent(self) -> bool {
        matches!(self, Self::Alert | Self::Test)
    }
}

impl FromStr for MailPurpose {
    type Err = strum::ParseError;
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "alert" => Ok(Self::Alert),
            "test" => Ok(Self::Test),
            kind => kind.parse().map(Self::Notification),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_purpose_round_trips_through_its_key() {
        let notifications = NotificationKind::ALL.into_iter().map(MailPurpose::Notification);
        for purpose in notifications.chain([MailPurpose::Alert, MailPurpose::Test]) {
            assert_eq!(purpose.key().parse(), Ok(purpose));
        }
        assert_eq!("nothing".parse::<MailPurpose>().ok(), None);
    }
}
