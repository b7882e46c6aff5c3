//! Finds the legs of a matrix in reasons. A request without a leg can name one there: `[eu] Fix checkout`.

use super::{BaseDoubt, ChosenBase, PastRelease, choose_base};
use crate::payloads::change_summary::ReleaseOutline;
use crate::payloads::change_summary::outline::Overlap;
use std::collections::{BTreeMap, BTreeSet};

/// The prefixes of reasons that are taken for legs, each with the number of messages that it shares with another.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LegsInReasons(BTreeMap<String, usize>);

impl LegsInReasons {
    /// A prefix can be anything, as in `[skip ci] Bump`. So it's a leg only if the same message also has another one,
    /// as `[eu] Fix checkout` and `[us] Fix checkout` do.
    pub fn from_reasons<'r>(reasons: impl IntoIterator<Item = &'r str>) -> Self {
        let mut by_message: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (prefix, message) in reasons.into_iter().filter_map(split_prefix) {
            by_message.entry(message).or_default().insert(prefix);
        }
        let mut messages = BTreeMap::new();
        for prefix in by_message.into_values().filter(|prefixes| prefixes.len() > 1).flatten() {
            *messages.entry(prefix.to_owned()).or_default() += 1;
        }
        Self(messages)
    }

    /// Returns the leg that `reason` starts with.
    pub fn find<'r>(&self, reason: &'r str) -> Option<&'r str> {
        let (prefix, _) = split_prefix(reason)?;
        self.0.contains_key(prefix).then_some(prefix)
    }

    /// Like [`choose_base`], for a release with this reason. `past` has [complete](Self::complete) outlines.
    pub fn choose_base(
        &self,
        release: &ReleaseOutline,
        reason: &str,
        past: &[PastRelease],
    ) -> Result<ChosenBase, BaseDoubt> {
        let base = choose_base(&self.complete(release.clone(), reason), past)?;
        // `[hotfix] Deploy` and `[weekly] Deploy` look like legs, but replace one another. So a prefix that has shared only
        // one message doesn't skip what the other deployed.
        let is_guess = release.leg.is_none() && self.find(reason).is_some_and(|leg| self.0[leg] == 1);
        let is_other_content = |other: &PastRelease| {
            release.overlap(&other.outline) != Overlap::None && !other.outline.has_same_content(release)
        };
        let mut skipped = past.iter().take_while(|other| other.id != base.id);
        if is_guess && skipped.any(is_other_content) { Err(BaseDoubt::OtherLeg) } else { Ok(base) }
    }

    /// Gives an outline without a leg the one in its request's reason.
    pub fn complete(&self, outline: ReleaseOutline, reason: &str) -> ReleaseOutline {
        if outline.leg.is_some() {
            return outline;
        }
        ReleaseOutline { leg: self.find(reason).map(str::to_owned), ..outline }
    }
}

fn split_prefix(reason: &str) -> Option<(&str, &str)> {
    let (prefix, message) = reason.strip_prefix('[')?.split_once("] ")?;
    // At Jenkins, a number counts the attempts of one leg.
    let is_number = prefix.bytes().all(|byte| byte.is_ascii_digit());
    (!is_number && !is_ticket(prefix)).then_some((prefix, message))
}

/// `OPS-42` and `#42` are tickets. `EU-1` and `DC-01` can be legs, which is the safer guess.
fn is_ticket(prefix: &str) -> bool {
    let Some((project, number)) = prefix.split_once(['-', '#']) else { return false };
    let is_large = !number.starts_with('0') && number.parse::<u64>().is_ok_and(|number| number >= 10);
    is_large && project.bytes().all(|byte| byte.is_ascii_uppercase())
}
