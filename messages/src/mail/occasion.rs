//! The reasons for which a member gets an email.

use governance::event::NotificationKind;
use std::str::FromStr;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Occasion {
    News(NotificationKind),
    /// A follow-up to an approval email: the request was decided or ended without the recipient.
    Handled,
    Alert,
    /// A test that checks whether email arrives.
    Test,
}

impl Occasion {
    /// Returns the stable key that the outbox stores.
    pub const fn key(self) -> &'static str {
        match self {
            Self::News(kind) => kind.key(),
            Self::Handled => "handled",
            Self::Alert => "alert",
            Self::Test => "test",
        }
    }

    /// Returns whether the email is sent at once and on its own, even during quiet hours.
    pub const fn is_urgent(self) -> bool {
        matches!(self, Self::Alert | Self::Test)
    }

    /// Returns the notification kind whose preference controls this email.
    pub const fn kind(self) -> Option<NotificationKind> {
        match self {
            Self::News(kind) => Some(kind),
            Self::Handled => Some(NotificationKind::Waiting),
            Self::Alert | Self::Test => None,
        }
    }
}

impl FromStr for Occasion {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        match text {
            "handled" => Ok(Self::Handled),
            "alert" => Ok(Self::Alert),
            "test" => Ok(Self::Test),
            kind => kind.parse().map(Self::News),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_occasion_comes_back_from_its_key() {
        let news = NotificationKind::ALL.into_iter().map(Occasion::News);
        for occasion in news.chain([Occasion::Handled, Occasion::Alert, Occasion::Test]) {
            assert_eq!(occasion.key().parse(), Ok(occasion));
        }
        assert_eq!("nothing".parse::<Occasion>(), Err(()));
    }
}
