//! What a list of sessions is narrowed by, as addresses and interfaces write it.

use crate::Caller;
use crate::audit::filter::{found, place, searched};
use crate::store::break_glass::{Criteria, Which};
use governance::break_glass::Session;
use governance::resources::{Directory, Target};
use governance::wire::break_glass::SkippedView;
use governance::{Facts, Place, Timestamp, names};
use std::collections::BTreeSet;
use std::str::FromStr;

/// Which sessions a list shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SessionFilter {
    Active,
    Over,
    /// Over and not reviewed, the oldest first.
    Owing,
    /// Not reviewed although the review was due, the oldest first.
    Overdue,
    /// Over and reviewed.
    Reviewed,
    /// Reviewed, and found to be justified.
    Justified,
    /// Reviewed, and found not to be justified.
    Unjustified,
    #[default]
    All,
}

impl SessionFilter {
    /// All but [`Self::All`], for which there is no word.
    pub const NAMED: [Self; 7] =
        [Self::Active, Self::Over, Self::Owing, Self::Overdue, Self::Reviewed, Self::Justified, Self::Unjustified];

    /// The word for it, as it stands in an address; empty for all.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Over => "over",
            Self::Owing => "owing",
            Self::Overdue => "overdue",
            Self::Reviewed => "reviewed",
            Self::Justified => "justified",
            Self::Unjustified => "unjustified",
            Self::All => "",
        }
    }

    pub(super) fn which(self, facts: &Facts, now: Timestamp) -> Which {
        let at = facts.sessions.instant(now);
        match self {
            Self::Active => Which::Active(at),
            Self::Over => Which::Over(at),
            Self::Owing => Which::Owing(at),
            Self::Overdue => Which::Overdue { at, within: facts.settings.break_glass.review_due },
            Self::Reviewed => Which::Reviewed,
            Self::Justified => Which::Found { justified: true },
            Self::Unjustified => Which::Found { justified: false },
            Self::All => Which::All,
        }
    }
}

impl FromStr for SessionFilter {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::NAMED.into_iter().find(|sessions| sessions.word() == text).ok_or(())
    }
}

/// What to look for; absent parts do not restrict. What names something that does not exist finds nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    pub sessions: SessionFilter,
    /// A member by id, email address or name, or `me`.
    pub holder: Option<String>,
    /// By slug or id: sessions that covered anything there.
    pub project: Option<String>,
    /// By `project/name`, by name within the project that is given, or by id.
    pub environment: Option<String>,
    /// By slug or id, with the environments that it hosts now.
    pub cluster: Option<String>,
    /// Started not before.
    pub from: Option<Timestamp>,
    /// Started before.
    pub until: Option<Timestamp>,
    /// A part of the reason, of the holder's name, of the places, or of what was skipped.
    pub text: Option<String>,
}

impl Filter {
    /// What it looks for by the names of now; `None` where it names something that does not exist.
    pub(super) fn search(&self, caller: &Caller, facts: &Facts, now: Timestamp) -> Option<Search> {
        let member = |text: &str| match text {
            "me" => Some(caller.member),
            text => facts.roster.find_member(text).map(|member| member.id),
        };
        let criteria = Criteria {
            which: self.sessions.which(facts, now),
            holder: found(self.holder.as_deref(), member)?,
            from: self.from,
            until: self.until,
        };
        let at = place([&self.project, &self.environment, &self.cluster], &facts.directory)?;
        // An environment stands for its project.
        let project = at.project.filter(|_| at.environment.is_none()).map(Place::Project);
        let places = [project, at.environment.map(Place::Environment), at.cluster.map(Place::Cluster)];
        Some(Search {
            criteria,
            scopes: places.into_iter().flatten().map(|place| covering(place, &facts.directory)).collect(),
            text: found(self.text.as_deref(), searched)?.map(|text| names::search_key(&text)),
        })
    }
}

/// A filter that names what there is.
#[derive(Clone, Debug, Default)]
pub(super) struct Search {
    /// What the database looks for.
    pub criteria: Criteria,
    /// Of each of these, a session names one.
    scopes: Vec<BTreeSet<Place>>,
    /// What a text of the session holds, in the form in which names are compared.
    pub text: Option<String>,
}

impl Search {
    /// Whether each session has to be looked at: the database knows neither its places nor what it skipped.
    pub fn looks(&self) -> bool {
        !self.scopes.is_empty() || self.text.is_some()
    }

    /// Whether a session that the database found fits, too.
    pub fn fits(&self, session: &Session, skipped: Option<&SkippedView>, facts: &Facts) -> bool {
        let scope = &session.grant.scope;
        let covers = self.scopes.iter().all(|places| !places.is_disjoint(scope));
        covers && self.text.as_deref().is_none_or(|text| holds(text, session, skipped, facts))
    }
}

/// The places of which a session names one if it covers anything at this one.
fn covering(place: Place, directory: &Directory) -> BTreeSet<Place> {
    let within = directory.environments().map(Target::of).filter(|target| place.holds(target, directory));
    let targets = std::iter::once(place.target(directory)).chain(within);
    targets.flat_map(|target| Place::of(&target, directory)).collect()
}

fn holds(text: &str, session: &Session, skipped: Option<&SkippedView>, facts: &Facts) -> bool {
    let holds = |whole: &str| names::search_key(whole).contains(text);
    holds(facts.roster.member_name(session.holder))
        || holds(&session.reason)
        || holds(&session.grant.scope_says(&facts.directory))
        || skipped.is_some_and(|skipped| {
            skipped.policies.iter().any(|policy| holds(&policy.name))
                || skipped.freezes.iter().any(|freeze| holds(freeze))
        })
}
