//! `/approval-policies/{id}/replay`: shows how a policy version would have affected recent requests.

use governance::ids::TemplateId;
use governance::wire::policies::PolicyView;
use governance::wire::replays::{DEFAULT_REPLAY_DAYS, ReplayBody, ReplayView};
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use super::{data, policy_breadcrumbs};
use crate::components::replays::ReplayReport;
use crate::kit::{Button, Card, Checkbox, Choice, EmptyState, Glyph, Notice, PageHeader, Select, Tone};
use crate::moment::Moment;
use crate::session::system;
use crate::{AppError, page};

struct ReplayPageData {
    policy: PolicyView,
    options: ReplayBody,
    /// The replay's result, or the validation errors of `options`.
    outcome: Result<ReplayView, AppError>,
    moment: Moment,
}

#[component]
pub fn ReplayPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<ReplayPageData, AppError> {
    let id: TemplateId = page::param("id")?;
    let system = system()?;
    let viewer = data::require_policy_manager().await?;
    let caller = &viewer.caller;
    let policy = service::policies::show(&system, caller, id).await?;
    let number = |name: &str| page::query(name).and_then(|text| text.parse().ok());
    let options = ReplayBody {
        days: Some(number("days").unwrap_or(DEFAULT_REPLAY_DAYS)),
        version: number("version"),
        observed: page::query("observed").is_some(),
        ..ReplayBody::default()
    };
    let outcome = match service::replay::replay_policy(&system, caller, id, &options).await.map_err(AppError::from) {
        Err(refused) if refused.errors.is_empty() => return Err(refused),
        outcome => outcome,
    };
    Ok(ReplayPageData { policy, options, outcome, moment: Moment::load_in_organization().await? })
}

fn render(data: ReplayPageData) -> impl IntoView {
    let ReplayPageData { policy, options, outcome, moment } = data;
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
            let message = refused.errors.into_iter().map(|(field, message)| format!("{field} {message}."));
            view! {
                <Notice tone=Tone::Danger live=true title=t!(replay.failed_title)>
                    {message.collect::<Vec<_>>().join(" ")}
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
                breadcrumb=policy_breadcrumbs(&name, id)
            />
            {filter_form(policy.version, &options)}
            {result}
        </div>
    }
}

fn filter_form(latest_version: u32, options: &ReplayBody) -> impl IntoView + use<> {
    let spans = [1, 7, 30, 90, 365].map(|days| Choice::new(days.to_string(), t!(replay.last_days, count = days)));
    let versions = (1..=latest_version).rev().map(|number| Choice::new(number.to_string(), t!(replay.version, number)));
    let selected = |number: Option<u32>| number.map(|number| number.to_string()).unwrap_or_default();
    view! {
        <form method="get" class="filters" aria-label=t!(replay.options_label)>
            <div class="filters-fields">
                <Select name="version" label=t!(replay.version_label) blank=t!(replay.current_version) choices=versions.collect() selected=selected(options.version) />
                <Select name="days" label=t!(replay.time_label) choices=spans.to_vec() selected=selected(options.days) />
                <Checkbox name="observed" label=t!(replay.include_test_mode) checked=options.observed />
            </div>
            <Button icon=Glyph::RotateCcw>{t!(replay.submit)}</Button>
        </form>
    }
}
