//! The setting that turns single-key shortcuts on or off.

/// Whether the user wants keyboard shortcuts. Stored in the `shortcuts` cookie. If they're off, pages omit their key
/// handlers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Shortcuts {
    #[default]
    On,
    Off,
}

impl Shortcuts {
    /// All values, in the order of the account page.
    pub const ALL: [Self; 2] = [Self::On, Self::Off];

    /// Parses a key. An unknown key means `On`.
    pub fn from_key(key: &str) -> Self {
        if key == Self::Off.into_str() { Self::Off } else { Self::On }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::On => t!(account.shortcuts_on),
            Self::Off => t!(account.shortcuts_off),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Shortcuts;

    #[test]
    fn keys_round_trip_and_unknown_key_means_on() {
        for choice in Shortcuts::ALL {
            assert_eq!(Shortcuts::from_key(choice.into_str()), choice);
        }
        assert_eq!(Shortcuts::from_key("maybe"), Shortcuts::On);
    }
}
