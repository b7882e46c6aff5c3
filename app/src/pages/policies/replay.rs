//! `/approval-policies/{id}/replay`: shows how a policy version would have affected recent requests.

use governance::ids::TemplateId;
use governance::wire::policies::PolicyView;
use governance::wire::replays::{DAYS, ReplayBody, ReplayView};
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use super::{data, trail_through};
use crate::components::replays::ReplayReport;
use crate::kit::{Button, Card, Checkbox, Choice, EmptyState, Glyph, Notice, PageHeader, Select, Tone};
use crate::moment::Moment;
use crate::session::system;
use crate::{Refused, page};

struct Replayed {
    policy: PolicyView,
    wanted: ReplayBody,
    /// The replay's result, or the validation errors of `options`.
    outcome: Result<ReplayView, Refused>,
    moment: Moment,
}

#[component]
pub fn ReplayPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<Replayed, Refused> {
    let id: TemplateId = page::param("id")?;
    let system = system()?;
    let viewer = data::manager().await?;
    let caller = &viewer.caller;
    let policy = service::policies::show(&system, caller, id).await?;
    let number = |name: &str| page::query(name).and_then(|text| text.parse().ok());
    let wanted = ReplayBody {
        days: Some(number("days").unwrap_or(DAYS)),
        version: number("version"),
        observed: page::query("observed").is_some(),
        ..ReplayBody::default()
    };
    let outcome = match service::replay::of_policy(&system, caller, id, &wanted).await.map_err(Refused::from) {
        Err(refused) if refused.errors.is_empty() => return Err(refused),
        outcome => outcome,
    };
    Ok(Replayed { policy, wanted, outcome, moment: Moment::load().await? })
}

fn body(replayed: Replayed) -> impl IntoView {
    let Replayed { policy, wanted, outcome, moment } = replayed;
    let (id, name) = (policy.id, policy.body.name);
    let result = match outcome {
        Ok(replay) if replay.places.is_empty() => view! {
            <Card>
                <EmptyState
                    icon=Glyph::Link
                    title={if replay.observed > 0 { t!(replay.only_test_mode_title) } else { t!(replay.not_in_use_title) }}
                    text=t!(replay.not_in_use_text)
                />
            </Card>
        }
        .into_any(),
        Ok(replay) => view! { <ReplayReport replay moment /> }.into_any(),
        Err(refused) => {
            let says = refused.errors.into_iter().map(|(field, says)| format!("{field} {says}."));
            view! {
                <Notice tone=Tone::Danger live=true title=t!(replay.failed_title)>
                    {says.collect::<Vec<_>>().join(" ")}
                </Notice>
            }
            .into_any()
        }
    };
    view! {
        <Title text=t!(replay.page_title, policy = name) />
        <div class="page">
            <PageHeader
                title=t!(replay.title)
                description=t!(replay.description)
                breadcrumb=trail_through(&name, id)
            />
            {filters(policy.version, &wanted)}
            {result}
        </div>
    }
}

fn filters(newest: u32, wanted: &ReplayBody) -> impl IntoView + use<> {
    let spans = [1, 7, 30, 90, 365].map(|days| Choice::new(days.to_string(), t!(replay.last_days, count = days)));
    let versions = (1..=newest).rev().map(|number| Choice::new(number.to_string(), t!(replay.version, number)));
    let selected = |number: Option<u32>| number.map(|number| number.to_string()).unwrap_or_default();
    view! {
        <form method="get" class="filters" aria-label=t!(replay.options_label)>
            <div class="filters-fields">
                <Select name="version" label=t!(replay.version_label) blank=t!(replay.current_version) choices=versions.collect() selected=selected(wanted.version) />
                <Select name="days" label=t!(replay.time_label) choices=spans.to_vec() selected=selected(wanted.days) />
                <Checkbox name="observed" label=t!(replay.include_test_mode) checked=wanted.observed />
            </div>
            <Button icon=Glyph::RotateCcw>{t!(replay.submit)}</Button>
        </form>
    }
}
