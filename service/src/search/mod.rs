//! Global search, by request number or by words.
//!
//! Requests are searched with the text filter of request lists. Everything else is searched in the cached facts.

mod words;

use crate::page::Seek;
use crate::requests::{Filter, find};
use crate::store::{facts, requests};
use crate::{Caller, Error, System};
use governance::ids::{MemberId, RequestId, TeamId, TemplateId};
use governance::names::sort_key;
use governance::resources::Directory;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;
use governance::{Facts, Place};

pub use words::Words;

/// The maximum number of results of each kind, such as requests or members.
pub const MOST: usize = 8;

/// The results of a search, grouped by kind. All but the requests are sorted by name.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Found {
    /// The request whose number was searched for, if any, followed by the newest matches.
    pub requests: Vec<RequestView>,
    pub policies: Vec<(TemplateId, String)>,
    pub members: Vec<FoundMember>,
    pub teams: Vec<(TeamId, String)>,
    /// Projects, environments and clusters.
    pub places: Vec<(Place, String)>,
}

/// A member who matches a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundMember {
    pub id: MemberId,
    pub name: String,
    pub email: String,
    pub active: bool,
}

const TEXT_MOST: usize = 200;

/// Finds everything that contains all words of `text`. Requests match on their action, target, reason and requester,
/// and everything else on its names. All members get the same results.
#[tracing::instrument(skip_all)]
pub async fn search(system: &System, caller: &Caller, text: &str) -> Result<Found, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let words = Words::of(text);
    if words.is_empty() || text.chars().count() > TEXT_MOST {
        return Ok(Found::default());
    }
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let mut ids: Vec<RequestId> = Vec::new();
    if let Some(number) = number(text) {
        ids.extend(requests::numbered(&tx, caller.organization, number).await?);
    }
    let facts = facts::load(&tx, caller.organization).await?;
    let (filter, first) =
        (Filter { text: Some(text.to_owned()), ..Filter::default() }, Seek { after: None, limit: Some(MOST as u64) });
    for request in find(&tx, caller, &filter, &first, &facts, system.now()).await?.items {
        if !ids.contains(&request.id) && ids.len() < MOST {
            ids.push(request.id);
        }
    }
    drop(tx);
    let requests = if ids.is_empty() { Vec::new() } else { crate::requests::show_all(system, caller, &ids).await? };
    Ok(Found { requests, ..among(&facts, &words) })
}

/// Parses `48` or `#48` as a request number.
fn number(text: &str) -> Option<i64> {
    let text = text.trim();
    text.strip_prefix('#').unwrap_or(text).parse().ok()
}

fn among(facts: &Facts, words: &Words) -> Found {
    let Facts { roster, directory, policies, .. } = facts;
    let policies = policies.policies.iter().map(|policy| (policy.id, policy.template.name.clone()));
    let members = roster.members().filter(|member| words.are_in_any(&[&member.name, &member.email]));
    // Inactive members come last.
    let members = best(members, |member| (!member.active, member.name.clone()));
    let members = members.into_iter().map(|member| FoundMember {
        id: member.id,
        name: member.name.clone(),
        email: member.email.clone(),
        active: member.active,
    });
    let teams = roster.teams().filter(|team| words.are_in_any(&[&team.name])).map(|team| (team.id, team.name.clone()));
    Found {
        requests: Vec::new(),
        policies: best(policies.filter(|(_, name)| words.are_in_any(&[name])), |(_, name)| (false, name.clone())),
        members: members.collect(),
        teams: best(teams, |(_, name)| (false, name.clone())),
        places: best(places(directory, words).into_iter(), |(_, name)| (false, name.clone())),
    }
}

/// Returns the projects, environments and clusters whose names and aliases contain all words.
fn places(directory: &Directory, words: &Words) -> Vec<(Place, String)> {
    let projects = directory.projects().map(|project| (Place::Project(project.id), project.name.as_str()));
    let clusters = directory.clusters().map(|cluster| (Place::Cluster(cluster.id), cluster.name.as_str()));
    let environments = directory.environments().map(|environment| (Place::Environment(environment.id), ""));
    let named = projects.chain(environments).chain(clusters).filter_map(|(place, title)| {
        let name = place.name(directory);
        let aliases = directory.aliases(place).join(" ");
        words.are_in_any(&[&name, title, &aliases]).then_some((place, name))
    });
    named.collect()
}

/// Sorts the matches and keeps the first [`MAX_RESULTS_PER_KIND`]. `key` returns whether a match sorts last, and its
/// name.
fn best<T>(found: impl Iterator<Item = T>, key: impl Fn(&T) -> (bool, String)) -> Vec<T> {
    let mut found: Vec<T> = found.collect();
    found.sort_by_cached_key(|one| {
        let (last, name) = key(one);
        (last, sort_key(&name))
    });
    found.truncate(MOST);
    found
}

#[cfg(test)]
mod tests {
    use super::number;

    #[test]
    fn a_number_is_one_with_and_without_its_mark() {
        assert_eq!(number(" #48 "), Some(48));
        assert_eq!(number("48"), Some(48));
        for other in ["", "#", "48a", "##48", "release 48"] {
            assert_eq!(number(other), None, "{other}");
        }
    }
}
