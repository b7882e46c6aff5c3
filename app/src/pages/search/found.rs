//! Renders search results as groups of links.

use governance::Place;
use governance::action::CustomAction;
use governance::ids::OrganizationId;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use service::search::{Found, FoundMember, MOST, Words};
use words::view;

use super::places::{SitePage, open_to};
use crate::actions::page_of;
use crate::components::plain_text::one_line;
use crate::components::policies::scope;
use crate::components::requests::marks::{action_glyph, headline, state_mark};
use crate::components::requests::visible::visible;
use crate::components::shell::FOUND;
use crate::kit::{Glyph, Icon};
use crate::pages::link::link;
use crate::session::Viewer;

/// The length of the reason excerpt next to a request.
const REASON_MOST: usize = 120;

/// One search result.
struct Hit {
    href: String,
    glyph: Glyph,
    title: String,
    detail: String,
}

impl Hit {
    fn new(glyph: Glyph, title: &str, detail: impl Into<String>, href: impl Into<String>) -> Self {
        Self { href: href.into(), glyph, title: visible(title).0, detail: detail.into() }
    }
}

/// The grouped results, best matches first. Without a query, it lists the pages that the viewer can open.
#[component]
pub fn Results(viewer: Viewer, text: String, found: Found) -> impl IntoView {
    let words = Words::of(&text);
    let organization = viewer.caller.organization;
    let Found { requests, policies, members, teams, places } = found;
    let pages = open_to(&viewer).filter(|page| words.are_in(&format!("{} {}", page.title, page.says)));
    let people = members.into_iter().map(member);
    let teams = teams
        .into_iter()
        .map(|(id, name)| Hit::new(Glyph::Users, &name, t!(search.team), format!("/settings/teams/{id}")));
    let policies = policies
        .into_iter()
        .map(|(id, name)| Hit::new(Glyph::ShieldCheck, &name, "", format!("/approval-policies/{id}")));
    let has_words = |custom: &&CustomAction| {
        let definition = &custom.definition;
        !words.is_empty() && words.are_in(&format!("{} {}", definition.name, definition.action))
    };
    let actions = viewer.actions.custom().filter(has_words).take(MOST).map(action);
    let groups: Vec<(&str, Vec<Hit>)> = vec![
        (t!(search.requests), requests.into_iter().map(request).collect()),
        (t!(search.policies), policies.collect()),
        (t!(search.actions), actions.collect()),
        (t!(search.people), people.chain(teams).collect()),
        (t!(search.resources), places.into_iter().map(|(place, name)| resource(place, &name, organization)).collect()),
        (if words.is_empty() { t!(search.go_to) } else { t!(search.pages) }, pages.map(page).collect()),
    ];
    let count: usize = groups.iter().map(|(_, hits)| hits.len()).sum();
    let says = match count {
        _ if words.is_empty() => String::new(),
        0 => t!(search.no_results).to_owned(),
        many => t!(search.results, count = many),
    };
    let nothing = (count == 0).then(|| view! { <p class="p-2 text-muted">{t!(search.empty)}</p> });
    let elsewhere = (!words.is_empty()).then(|| elsewhere(&text));
    let groups = groups.into_iter().chain(elsewhere).filter(|(_, hits)| !hits.is_empty()).map(|(title, hits)| {
        let hits: Vec<_> = hits.into_iter().map(line).collect();
        view! { <section><h2 class="menu-label">{title}</h2><ul>{hits}</ul></section> }
    });
    view! {
        <div id=FOUND class="found" data-found=says>
            {nothing}
            {groups.collect_view()}
        </div>
    }
}

/// Returns a group of links that run the same search in decided requests and in the manual.
fn elsewhere(text: &str) -> (&'static str, Vec<Hit>) {
    let decided = link("/approvals", &[("view", Some("decided")), ("q", Some(text))]);
    let manual = link("/docs/search", &[("q", Some(text))]);
    let hits = vec![
        Hit::new(Glyph::History, t!(search.in_decided_requests), "", decided),
        Hit::new(Glyph::CircleQuestionMark, t!(search.in_documentation), "", manual),
    ];
    (t!(search.elsewhere), hits)
}

fn line(Hit { href, glyph, title, detail }: Hit) -> impl IntoView {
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

fn request(request: RequestView) -> Hit {
    let reason: String = one_line(&request.reason).chars().take(REASON_MOST).collect();
    let (.., state) = state_mark(request.state);
    let detail = if reason.is_empty() { state.to_owned() } else { format!("{state} · {reason}") };
    let title = format!("#{} {}", request.number, headline(&request));
    Hit::new(action_glyph(request.action), &title, detail, format!("/approvals/{}", request.id))
}

fn action(custom: &CustomAction) -> Hit {
    let definition = &custom.definition;
    let action = definition.action.to_string();
    let detail = if custom.archived { t!(search.archived_action, action) } else { action };
    Hit::new(action_glyph(definition.action), &definition.name, detail, page_of(definition.action))
}

fn resource(place: Place, name: &str, organization: OrganizationId) -> Hit {
    let id = match place {
        Place::Organization => organization.0,
        Place::Project(id) => id.0,
        Place::Cluster(id) => id.0,
        Place::Environment(id) => id.0,
    };
    let level = place.scope();
    Hit::new(scope::glyph(level), name, scope::title(level), scope::resource_path(level, id))
}

fn member(member: FoundMember) -> Hit {
    let FoundMember { id, name, email, active } = member;
    let detail = if active { email } else { t!(search.deactivated_member, email) };
    Hit::new(Glyph::User, &name, detail, format!("/settings/members/{id}"))
}

fn page(SitePage { title, says, path, glyph }: SitePage) -> Hit {
    Hit::new(glyph, title, says, path)
}
