//! Renders search results as groups of links.

use governance::Place;
use governance::ids::OrganizationId;
use governance::organization::action::CustomAction;
use governance::support::search_terms::SearchTerms;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use service::search::{FoundMember, MAX_RESULTS_PER_KIND, SearchResults};
use words::view;

use super::site_pages::{SitePage, visible_pages};
use crate::actions::settings_path;
use crate::components::plain_text::one_line;
use crate::components::policies::scope;
use crate::components::requests::badges::{action_glyph, headline, state_appearance};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::shell::SEARCH_RESULTS_ID;
use crate::kit::{Glyph, Icon};
use crate::pages::link::link;
use crate::session::Viewer;

/// The length of the reason excerpt next to a request.
const MAX_REASON_CHARS: usize = 120;

struct SearchHit {
    href: String,
    glyph: Glyph,
    title: String,
    detail: String,
}

impl SearchHit {
    fn new(glyph: Glyph, title: &str, detail: impl Into<String>, href: impl Into<String>) -> Self {
        Self { href: href.into(), glyph, title: reveal_hidden(title).0, detail: detail.into() }
    }
}

/// The grouped results, best matches first. Without a query, it lists the pages that the viewer can open.
#[component]
pub fn Results(viewer: Viewer, text: String, found: SearchResults) -> impl IntoView {
    let words = SearchTerms::parse(&text);
    let organization = viewer.caller.organization;
    let SearchResults { requests, policies, members, teams, places } = found;
    let pages = visible_pages(&viewer).filter(|page| words.matches(&format!("{} {}", page.title, page.description)));
    let people = members.into_iter().map(member_hit);
    let teams = teams
        .into_iter()
        .map(|(id, name)| SearchHit::new(Glyph::Users, &name, t!(search.team), format!("/settings/teams/{id}")));
    let policies = policies
        .into_iter()
        .map(|(id, name)| SearchHit::new(Glyph::ShieldCheck, &name, "", format!("/approval-policies/{id}")));
    let has_words = |custom: &&CustomAction| {
        let definition = &custom.definition;
        !words.is_empty() && words.matches(&format!("{} {}", definition.name, definition.action))
    };
    let actions = viewer.actions.custom().filter(has_words).take(MAX_RESULTS_PER_KIND).map(action_hit);
    let groups: Vec<(&str, Vec<SearchHit>)> = vec![
        (t!(search.requests), requests.into_iter().map(request_hit).collect()),
        (t!(search.policies), policies.collect()),
        (t!(search.actions), actions.collect()),
        (t!(search.people), people.chain(teams).collect()),
        (
            t!(search.resources),
            places.into_iter().map(|(place, name)| resource_hit(place, &name, organization)).collect(),
        ),
        (if words.is_empty() { t!(search.go_to) } else { t!(search.pages) }, pages.map(page_hit).collect()),
    ];
    let count: usize = groups.iter().map(|(_, hits)| hits.len()).sum();
    let says = match count {
        _ if words.is_empty() => String::new(),
        0 => t!(search.no_results).to_owned(),
        many => t!(search.results, count = many),
    };
    let empty_message = (count == 0).then(|| view! { <p class="p-2 text-muted">{t!(search.empty)}</p> });
    let elsewhere = (!words.is_empty()).then(|| other_searches(&text));
    let groups = groups.into_iter().chain(elsewhere).filter(|(_, hits)| !hits.is_empty()).map(|(title, hits)| {
        let hits: Vec<_> = hits.into_iter().map(render_hit).collect();
        view! { <section><h2 class="menu-label">{title}</h2><ul>{hits}</ul></section> }
    });
    view! {
        <div id=SEARCH_RESULTS_ID class="found" data-found=says>
            {empty_message}
            {groups.collect_view()}
        </div>
    }
}

/// Returns a group of links that run the same search in decided requests and in the manual.
fn other_searches(text: &str) -> (&'static str, Vec<SearchHit>) {
    let decided = link("/approvals", &[("view", Some("decided")), ("q", Some(text))]);
    let manual = link("/docs/search", &[("q", Some(text))]);
    let hits = vec![
        SearchHit::new(Glyph::History, t!(search.in_decided_requests), "", decided),
        SearchHit::new(Glyph::CircleQuestionMark, t!(search.in_documentation), "", manual),
    ];
    (t!(search.elsewhere), hits)
}

fn render_hit(SearchHit { href, glyph, title, detail }: SearchHit) -> impl IntoView {
    let detail = (!detail.is_empty()).then(|| view! { <small dir="auto">{detail}</small> });
    view! {
        <li>
            <a class="menu-item" href=href>
                <Icon glyph />
                <span class="menu-words"><bdi>{title}</bdi> {detail}</span>
            </a>
        </li>
    }
}

fn request_hit(request: RequestView) -> SearchHit {
    let reason: String = one_line(&request.reason).chars().take(MAX_REASON_CHARS).collect();
    let (.., state) = state_appearance(request.state);
    let detail = if reason.is_empty() { state.to_owned() } else { format!("{state} · {reason}") };
    let title = format!("#{} {}", request.number, headline(&request));
    SearchHit::new(action_glyph(request.action), &title, detail, format!("/approvals/{}", request.id))
}

fn action_hit(custom: &CustomAction) -> SearchHit {
    let definition = &custom.definition;
    let action = definition.action.to_string();
    let detail = if custom.archived { t!(search.archived_action, action) } else { action };
    SearchHit::new(action_glyph(definition.action), &definition.name, detail, settings_path(definition.action))
}

fn resource_hit(place: Place, name: &str, organization: OrganizationId) -> SearchHit {
    let id = match place {
        Place::Organization => organization.0,
        Place::Project(id) => id.0,
        Place::Cluster(id) => id.0,
        Place::Environment(id) => id.0,
    };
    let level = place.scope();
    SearchHit::new(scope::scope_icon(level), name, scope::scope_title(level), scope::resource_path(level, id))
}

fn member_hit(member: FoundMember) -> SearchHit {
    let FoundMember { id, name, email, active } = member;
    let detail = if active { email } else { t!(search.deactivated_member, email) };
    SearchHit::new(Glyph::User, &name, detail, format!("/settings/members/{id}"))
}

fn page_hit(SitePage { title, description, path, glyph }: SitePage) -> SearchHit {
    SearchHit::new(glyph, title, description, path)
}
