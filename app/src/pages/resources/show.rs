//! `/resources/{kind}/{id}`: the policies that apply to a resource, and its recent requests.

use governance::ids::MemberId;
use governance::policy::Scope;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use leptos_meta::Title;
use uuid::Uuid;
use words::view;

use super::data::{Shown, load};
use crate::components::policies::scope::{glyph, resource_path, title};
use crate::components::policies::{BindForm, ChangeRefused, Open, WaitingChange};
use crate::components::requests::row::RequestRow;
use crate::components::resources::{LevelCard, ResourceFacts};
use crate::form::{self, Typed};
use crate::kit::{Badge, Card, Choice, Crumb, Disclosure, EmptyState, Glyph, Notice, PageHeader, Tone};
use crate::moment::Moment;
use crate::page;
use crate::server_functions::bindings::bind::Bind;

#[component]
pub fn ResourcePage() -> impl IntoView {
    page::inside(load(), body)
}

fn body(shown: Shown) -> impl IntoView {
    let Shown { found, levels, unbound, frozen_by, recent, waiting, me, manages, moment } = shown;
    let kind = found.kind;
    let next = resource_path(kind, found.id);
    let frozen = found.freeze.map(|freeze| {
        let reason = if freeze.reason.is_empty() { t!(resources.no_reason).to_owned() } else { freeze.reason };
        view! {
            <Notice tone=Tone::Info icon=Glyph::Snowflake title=t!(resources.frozen_title)>
                {rich!(resources.frozen_text, name = frozen_by.unwrap_or_default(), when = moment.ago(freeze.at), reason)}
            </Notice>
        }
    });
    let levels: Vec<_> = levels
        .into_iter()
        .map(|level| {
            let next = (manages && level.scope == kind).then(|| next.clone());
            view! { <LevelCard level next /> }
        })
        .collect();
    let bind = manages.then(|| bind(kind, found.id, unbound, next.clone()));
    let badges = view! { <Badge icon=glyph(kind)>{title(kind)}</Badge> };
    view! {
        <Title text=t!(resources.title, name = found.name) />
        <div class="page">
            <PageHeader
                title=found.name.clone()
                description=t!(resources.description)
                breadcrumb=vec![Crumb::new(t!(policies.title), "/approval-policies")]
                badges=badges.into_any()
            />
            {waiting.map(|request| view! { <WaitingChange request /> })}
            {frozen}
            <ChangeRefused />
            <div class="split">
                <div class="stack">
                    {levels}
                </div>
                <aside class="stack">
                    <ResourceFacts related=found.related plain=found.plain settings=found.settings />
                    {bind}
                </aside>
            </div>
            <Card title=t!(resources.requests_title) flush=true>{requests_here(recent, me, moment)}</Card>
        </div>
    }
}

/// Renders the form that binds a policy to this resource. The form is collapsed unless it has errors.
fn bind(kind: Scope, id: Uuid, unbound: Vec<Choice>, next: String) -> AnyView {
    if unbound.is_empty() {
        return view! {
            <Card title=t!(resources.bind_title)>
                <p class="text-muted">
                    {t!(resources.nothing_to_bind, scope = kind)}
                    <a class="link" href="/approval-policies/new">{t!(resources.create_policy)}</a>
                </p>
            </Card>
        }
        .into_any();
    }
    let open = Typed::new(form::of::<Bind>()).is_refused();
    let choices = Open::Policy { resource: id.to_string(), choices: unbound };
    view! {
        <Card>
            <Disclosure summary=t!(resources.bind_title) open><BindForm level=kind open=choices next /></Disclosure>
        </Card>
    }
    .into_any()
}

fn requests_here(recent: Vec<RequestView>, me: MemberId, moment: Moment) -> AnyView {
    if recent.is_empty() {
        return view! {
            <EmptyState icon=Glyph::Inbox title=t!(resources.no_requests_title) text=t!(resources.no_requests_text) />
        }
        .into_any();
    }
    let rows: Vec<_> = recent.into_iter().map(|request| view! { <RequestRow request me moment /> }).collect();
    view! { <ul class="rows">{rows}</ul> }.into_any()
}
