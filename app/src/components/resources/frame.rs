//! The header of the pages below Environments, and the tabs that a project's or an environment's pages share.

use leptos::prelude::*;
use leptos_meta::Title;
use uuid::Uuid;
use words::view;

use crate::kit::{Crumb, PageHeader, Tab, Tabs};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResourceTab {
    Overview,
    /// Only for an environment.
    Calendar,
    Settings,
}

#[component]
pub fn BelowEnvironments(
    #[prop(into)] title: String,
    #[prop(into, optional)] description: String,
    children: Children,
) -> impl IntoView {
    let breadcrumb = vec![Crumb::new(t!(coverage.title), "/environments")];
    view! {
        <Title text=title.clone() />
        <div class="page">
            <PageHeader title description breadcrumb />
            {children()}
        </div>
    }
}

#[component]
pub fn EnvironmentFrame(id: Uuid, name: String, current: ResourceTab, children: Children) -> impl IntoView {
    let tabs = [
        (ResourceTab::Overview, t!(resources.overview), format!("/resources/environment/{id}")),
        (ResourceTab::Calendar, t!(schedules.calendar_title), format!("/resources/environment/{id}/calendar")),
        (ResourceTab::Settings, t!(resources.settings), format!("/settings/environments/{id}")),
    ];
    let tabs = tabs.map(|(tab, label, href)| Tab::new(label, href, tab == current)).to_vec();
    view! { <BelowEnvironments title=name><Tabs label=t!(resources.tabs_label) tabs /> {children()}</BelowEnvironments> }
}

#[component]
pub fn ProjectFrame(id: Uuid, slug: String, name: String, current: ResourceTab, children: Children) -> impl IntoView {
    let tabs = [
        (ResourceTab::Overview, t!(resources.overview), format!("/resources/project/{id}")),
        (ResourceTab::Settings, t!(resources.settings), format!("/settings/projects/{id}")),
    ];
    let tabs = tabs.map(|(tab, label, href)| Tab::new(label, href, tab == current)).to_vec();
    let description = if name == slug { String::new() } else { slug };
    view! {
        <BelowEnvironments title=name description><Tabs label=t!(resources.project) tabs /> {children()}</BelowEnvironments>
    }
}
