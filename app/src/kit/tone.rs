//! Semantic colours for states.

/// The colour of a state. Always pair it with an icon and a label.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tone {
    /// For drafts, past items and counts.
    #[default]
    Neutral,
    /// For the item that needs the user's action.
    Accent,
    /// For information that needs no action.
    Info,
    /// For approved, satisfied and succeeded states.
    Ok,
    /// For states that need attention soon, such as stale, unsatisfiable or expiring.
    Warn,
    /// For rejections, failures and destructive actions.
    Danger,
    /// Reserved for break-glass.
    Hazard,
}

impl Tone {
    /// Returns the CSS class that colours badges, notices and timeline icons.
    pub fn class(self) -> &'static str {
        match self {
            Self::Neutral => "tone-neutral",
            Self::Accent => "tone-accent",
            Self::Info => "tone-info",
            Self::Ok => "tone-ok",
            Self::Warn => "tone-warn",
            Self::Danger => "tone-danger",
            Self::Hazard => "tone-hazard",
        }
    }
}
