//! What a list of requests is narrowed by, as addresses and interfaces write it.

use crate::Caller;
use crate::store::search::{Criteria, Order, States, Text};
use governance::action::{ActionType, Actions};
use governance::ids::TemplateId;
use governance::insights::Age;
use governance::request::{STALE_AFTER, StateName};
use governance::resources::{Directory, Environment};
use governance::{Facts, Place, Roster, Timestamp, names};
use std::str::FromStr;

/// Which part of a life is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// Not decided yet.
    Pending,
    /// Everything else.
    Decided,
    /// One state.
    Only(StateName),
}

impl FromStr for Status {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        match text {
            "pending" => Ok(Self::Pending),
            "decided" => Ok(Self::Decided),
            _ => text.parse().map(Self::Only),
        }
    }
}

impl Status {
    fn states(self) -> States {
        match self {
            Self::Pending | Self::Only(StateName::Pending) => States::Pending,
            Self::Decided => States::Decided,
            Self::Only(state) => States::Only(state),
        }
    }
}

/// What to look for; absent parts do not restrict. What names something that does not exist finds
/// nothing. A place is found by every request that is aimed at it or touches it, as a change of policies
/// touches several environments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    pub status: Option<Status>,
    pub kind: Option<ActionType>,
    /// Only what the caller can approve now, or cannot.
    pub can_approve: Option<bool>,
    /// Only what needs the caller's approval now, or only the rest: what others can approve.
    pub needs_me: Option<bool>,
    /// A member by id, email address or name, a service account by id or name, or `me`.
    pub requester: Option<String>,
    /// By slug or id.
    pub project: Option<String>,
    /// By slug or id.
    pub cluster: Option<String>,
    /// By name (in the project if one is given, otherwise in every one), another name or id.
    pub environment: Option<String>,
    /// By id or name.
    pub policy: Option<String>,
    pub stale: bool,
    /// Only requests of this age. Use it with [`Status::Pending`].
    pub age: Option<Age>,
    /// The one with this number.
    pub number: Option<u64>,
    /// A number, or a part of the reason, the action, the target or the requester's name.
    pub text: Option<String>,
    pub order: Order,
    /// On the first page, pending requests for break-glass come before all others, whatever the order. No other page has them.
    pub emergencies_first: bool,
}

impl Filter {
    /// Its criteria, but for what the caller can approve and what needs them; `None` where it names something that does not
    /// exist.
    pub(super) fn criteria(&self, caller: &Caller, facts: &Facts, now: Timestamp) -> Option<Criteria> {
        let Facts { roster, directory, .. } = facts;
        let mut criteria = Criteria {
            states: self.status.map(Status::states).unwrap_or_default(),
            kind: self.kind,
            number: self.number,
            stale_before: self.stale.then(|| now - STALE_AFTER),
            opened: self.age.map(|age| age.opened(now)).unwrap_or_default(),
            ..Criteria::default()
        };
        criteria.requester = match self.requester.as_deref() {
            Some("me") => Some(caller.member),
            Some(text) => Some(roster.find_actor(text)?),
            None => None,
        };
        let project = match &self.project {
            Some(text) => Some(directory.find_project(text)?.id),
            None => None,
        };
        if let Some(text) = &self.environment {
            // An environment stands for its project.
            let named = environments(text, directory)
                .filter(|environment| project.is_none_or(|project| project == environment.project));
            criteria.places.push(named.map(|environment| environment.id.0).collect());
        } else if let Some(project) = project {
            criteria.places.push(vec![project.0]);
        }
        if let Some(text) = &self.cluster {
            criteria.places.push(vec![directory.find_cluster(text)?.id.0]);
        }
        if let Some(text) = &self.policy {
            criteria.policy = Some(match text.parse::<TemplateId>() {
                Ok(id) => id,
                Err(_) => facts.policies.find(text)?.id,
            });
        }
        if let Some(text) = self.text.as_ref().filter(|text| !text.trim().is_empty()) {
            criteria.text = Some(searched(text, roster, directory.actions())?);
        }
        Some(criteria)
    }
}

fn environments<'a>(text: &'a str, directory: &'a Directory) -> impl Iterator<Item = &'a Environment> {
    let id = text.parse().ok();
    directory.environments().filter(move |environment| {
        Some(environment.id) == id || directory.is_named(Place::Environment(environment.id), text)
    })
}

/// How long what is looked for can be, in characters: about what an address can hold.
const TEXT_MOST: usize = 1_000;

/// What a text can stand for; `None` where no stored text holds it.
fn searched(text: &str, roster: &Roster, actions: &Actions) -> Option<Text> {
    // No stored text holds NUL, and PostgreSQL does not even take it as a parameter.
    let part = text.trim();
    if part.contains('\0') || part.chars().count() > TEXT_MOST {
        return None;
    }
    let text = Text { part: part.to_owned(), number: part.trim_start_matches('#').parse().ok(), ..Text::default() };
    let words = text.words();
    let matching =
        |names: &str| Some(names::search_key(names)).filter(|key| words.iter().any(|word| key.contains(word)));
    let people = roster.members().map(|member| (member.id, member.name.as_str()));
    let accounts = roster.service_accounts().map(|account| (account.id, account.name.as_str()));
    let actions = actions.with_archived().filter_map(|definition| {
        Some((definition.action, matching(&format!("{} {} {}", definition.action, definition.name, definition.verb))?))
    });
    let requesters = people.chain(accounts).filter_map(|(id, name)| Some((id, matching(name)?)));
    Some(Text { actions: actions.collect(), requesters: requesters.collect(), ..text })
}
