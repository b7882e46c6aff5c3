//! Global search, by a request's number or ID, or by words.
//!
//! Requests are searched with the text filter of request lists. Everything else is searched in the cached facts.

use crate::page::PageRequest;
use crate::requests::{RequestQuery, find};
use crate::store::organization::facts;
use crate::store::requests;
use crate::{Caller, Error, System};
use governance::ids::{MemberId, RequestId, TeamId, TemplateId};
use governance::organization::resources::Resources;
use governance::support::names::sort_key;
use governance::wire::directory::TokenScope;
use governance::wire::requests::RequestView;
use governance::{Facts, Place};

use governance::support::search_terms::SearchTerms;

pub const MAX_RESULTS_PER_KIND: usize = 8;

/// The results of a search, grouped by kind. All but the requests are sorted by name.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SearchResults {
    /// The request whose number was searched for, if any, followed by the newest matches.
    pub requests: Vec<RequestView>,
    pub policies: Vec<(TemplateId, String)>,
    pub members: Vec<FoundMember>,
    pub teams: Vec<(TeamId, String)>,
    /// Projects, environments and clusters.
    pub places: Vec<(Place, String)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundMember {
    pub id: MemberId,
    pub name: String,
    pub email: String,
    pub active: bool,
}

const MAX_QUERY_CHARS: usize = 200;

/// Finds everything that contains all words of `text`. Requests match as in the inbox, and everything else on its
/// names.
#[operation]
pub async fn search(system: &System, caller: &Caller, text: &str) -> Result<SearchResults, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let words = SearchTerms::parse(text);
    if words.is_empty() || text.chars().count() > MAX_QUERY_CHARS {
        return Ok(SearchResults::default());
    }
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let mut ids: Vec<RequestId> = Vec::new();
    if let Some(number) = parse_request_number(text) {
        ids.extend(requests::find_by_number(&tx, caller.organization, number).await?);
    }
    if let Ok(id) = text.trim().parse()
        && requests::digest(&tx, caller.organization, id).await?.is_some()
    {
        ids.push(id);
    }
    let mut ids = caller.reader().readable(&tx, ids, system.now()).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let (filter, first) = (
        RequestQuery { text: Some(text.to_owned()), ..RequestQuery::default() },
        PageRequest { after: None, limit: Some(MAX_RESULTS_PER_KIND as u64) },
    );
    for request in find(&tx, caller, &filter, &first, &facts, system.now()).await?.items {
        if !ids.contains(&request.id) && ids.len() < MAX_RESULTS_PER_KIND {
            ids.push(request.id);
        }
    }
    drop(tx);
    let requests = if ids.is_empty() { Vec::new() } else { crate::requests::show_all(system, caller, &ids).await? };
    Ok(SearchResults { requests, ..search_facts(&facts, &words) })
}

/// Parses `48` or `#48` as a request number.
fn parse_request_number(text: &str) -> Option<i64> {
    let text = text.trim();
    text.strip_prefix('#').unwrap_or(text).parse().ok()
}

fn search_facts(facts: &Facts, words: &SearchTerms) -> SearchResults {
    let Facts { roster, resources, policies, .. } = facts;
    let policies = policies.policies.iter().map(|policy| (policy.id, policy.template.name.clone()));
    let members = roster.members().filter(|member| words.matches_across(&[&member.name, &member.email]));
    // Inactive members come last.
    let members = top_results(members, |member| (!member.active, member.name.clone()));
    let members = members.into_iter().map(|member| FoundMember {
        id: member.id,
        name: member.name.clone(),
        email: member.email.clone(),
        active: member.active,
    });
    let teams =
        roster.teams().filter(|team| words.matches_across(&[&team.name])).map(|team| (team.id, team.name.clone()));
    SearchResults {
        requests: Vec::new(),
        policies: top_results(policies.filter(|(_, name)| words.matches_across(&[name])), |(_, name)| {
            (false, name.clone())
        }),
        members: members.collect(),
        teams: top_results(teams, |(_, name)| (false, name.clone())),
        places: top_results(search_places(resources, words).into_iter(), |(_, name)| (false, name.clone())),
    }
}

/// Returns the projects, environments and clusters whose names and aliases contain all words.
fn search_places(resources: &Resources, words: &SearchTerms) -> Vec<(Place, String)> {
    let projects = resources.projects().map(|project| (Place::Project(project.id), project.name.as_str()));
    let clusters = resources.clusters().map(|cluster| (Place::Cluster(cluster.id), cluster.name.as_str()));
    let environments = resources.environments().map(|environment| (Place::Environment(environment.id), ""));
    let named = projects.chain(environments).chain(clusters).filter_map(|(place, title)| {
        let name = place.name(resources);
        let aliases = resources.aliases(place).join(" ");
        words.matches_across(&[&name, title, &aliases]).then_some((place, name))
    });
    named.collect()
}

/// Sorts the matches and keeps the first [`MAX_RESULTS_PER_KIND`]. `key` returns `(sorts_last, name)`.
fn top_results<T>(results: impl Iterator<Item = T>, key: impl Fn(&T) -> (bool, String)) -> Vec<T> {
    let mut results: Vec<T> = results.collect();
    results.sort_by_cached_key(|result| {
        let (sorts_last, name) = key(result);
        (sorts_last, sort_key(&name))
    });
    results.truncate(MAX_RESULTS_PER_KIND);
    results
}

#[cfg(test)]
mod tests {
    use super::parse_request_number;

    #[test]
    fn request_number_parses_with_and_without_hash_sign() {
        assert_eq!(parse_request_number(" #48 "), Some(48));
        assert_eq!(parse_request_number("48"), Some(48));
        for other in ["", "#", "48a", "##48", "release 48"] {
            assert_eq!(parse_request_number(other), None, "{other}");
        }
    }
}
