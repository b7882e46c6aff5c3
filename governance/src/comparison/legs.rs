//! Finds the legs of a matrix in reasons. Commands before 0.6.0 name their leg only there: `[eu] Fix checkout`.

use crate::change_summary::ReleaseOutline;
use std::collections::{BTreeMap, BTreeSet};

/// The prefixes of reasons that are known to be legs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LegsInReasons(BTreeSet<String>);

impl LegsInReasons {
    /// A prefix can also be a ticket, as in `[OPS-7] Fix checkout`. So it's a leg only if the same message also has
    /// another one, as `[eu] Fix checkout` and `[us] Fix checkout` do.
    pub fn from_reasons<'r>(reasons: impl IntoIterator<Item = &'r str>) -> Self {
        let mut by_message: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (prefix, message) in reasons.into_iter().filter_map(split_prefix) {
            by_message.entry(message).or_default().insert(prefix);
        }
        let legs = by_message.into_values().filter(|prefixes| prefixes.len() > 1).flatten();
        Self(legs.map(str::to_owned).collect())
    }

    /// Returns the leg that `reason` starts with.
    pub fn find<'r>(&self, reason: &'r str) -> Option<&'r str> {
        let (prefix, _) = split_prefix(reason)?;
        self.0.contains(prefix).then_some(prefix)
    }

    /// Gives an outline without a leg the one in its request's reason.
    pub fn complete(&self, outline: ReleaseOutline, reason: &str) -> ReleaseOutline {
        if outline.leg.is_some() {
            return outline;
        }
        outline.with_leg(self.find(reason).map(str::to_owned))
    }
}

fn split_prefix(reason: &str) -> Option<(&str, &str)> {
    let (prefix, message) = reason.strip_prefix('[')?.split_once("] ")?;
    // At Jenkins, a number counts the attempts of one leg.
    let is_number = prefix.bytes().all(|byte| byte.is_ascii_digit());
    (!is_number).then_some((prefix, message))
}
