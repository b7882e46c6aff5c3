//! `/audit/report`: the report of `countersign audit report`, for the server's own log.

use governance::reporting::report::{Report, ReportFormat, Section, Selection};
use leptos::prelude::*;
use leptos_meta::Title;
use service::audit::{self, WholeVerification};
use words::view;

use super::overview::{MAX_ROWS, more_rows, render_overview};
use super::tabs::{REPORT_PATH, audit_tabs};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{
    ActiveFilter, Card, Cell, CodeBlock, Column, Disclosure, Fact, Facts, FilterChips, Filters, Glyph, Icon, Menu,
    MenuItem, Notice, PageHeader, Row, Select, Table, Tone,
};
use crate::moment::Moment;
use crate::pages::filters::{
    DayRange, FROM, FilterChoices, UNTIL, choice_label, format_timestamp, ignored_filters_notice, period_menu,
    unknown_name_notices,
};
use crate::pages::link::link;
use crate::session::{caller, system};
use crate::{AppError, page};

const TARGET_FIELDS: [&str; 3] = ["project", "environment", "cluster"];
/// The label of each target's field, and of its empty option.
const TARGET_LABELS: [(&str, &str); 3] = [
    (t!(inbox.project_label), t!(inbox.any_project)),
    (t!(inbox.environment_label), t!(inbox.any_environment)),
    (t!(inbox.cluster_label), t!(inbox.any_cluster)),
];
/// Keeps times, results and most names on one line.
const MAX_UNWRAPPED_BYTES: usize = 20;
const COMMAND: &str = "countersign audit report export.jsonl --public-key countersign-audit.pem";

#[derive(Default)]
struct ReportQuery {
    days: DayRange,
    /// The values of [`TARGET_FIELDS`].
    targets: [Option<String>; 3],
    warnings: Vec<String>,
}

impl ReportQuery {
    fn url(&self, path: &str, params: &[(&str, Option<String>)]) -> String {
        let params = params.iter().map(|(name, value)| (*name, value.as_deref()));
        let targets = TARGET_FIELDS.into_iter().zip(self.targets.iter().map(Option::as_deref));
        link(path, &params.chain(targets).collect::<Vec<_>>())
    }

    fn page_url(&self, days: DayRange) -> String {
        self.url(REPORT_PATH, &days.query_params())
    }

    /// `target` is a position in [`TARGET_FIELDS`].
    fn url_without(&self, target: usize) -> String {
        let mut targets = self.targets.clone();
        targets[target] = None;
        Self { targets, ..Self::default() }.page_url(self.days)
    }

    fn target_values(&self) -> [&str; 3] {
        self.targets.each_ref().map(|value| value.as_deref().unwrap_or_default())
    }

    fn active_filters(&self, choices: &FilterChoices) -> Vec<ActiveFilter> {
        let choices = choices.targets(self.target_values());
        let filter = |(target, value): (usize, &Option<String>)| {
            let label = format!("{}: {}", TARGET_LABELS[target].0, choice_label(&choices[target], value.as_deref()?));
            Some(ActiveFilter::new(label, self.url_without(target)))
        };
        self.targets.iter().enumerate().filter_map(filter).collect()
    }

    /// Returns the command that gives the same report from an export.
    fn command(&self, moment: Moment) -> String {
        let zone = ("timezone", Some(moment.zone.name().to_owned()));
        let targets = TARGET_FIELDS.into_iter().zip(self.targets.clone());
        let flags = self.days.query_params().into_iter().chain([zone]).chain(targets);
        let flags = flags.filter_map(|(name, value)| {
            Some(format!(" --{name} '{}'", reveal_hidden(&value?).0.replace('\'', r"'\''")))
        });
        format!("{COMMAND}{}", flags.collect::<String>())
    }

    /// A file has the page's period and time zone.
    fn download_url(&self, format: ReportFormat, moment: Moment) -> String {
        let [from, until] = self.days.instants(moment.zone).map(format_timestamp);
        let zone = ("timezone", Some(moment.zone.name().to_owned()));
        let bom = (format == ReportFormat::Csv).then(|| "true".to_owned());
        self.url(
            "/api/v1/audit-events/report",
            &[("format", Some(format.into_str().to_owned())), ("bom", bom), (FROM, from), (UNTIL, until), zone],
        )
    }
}

#[component]
pub fn ReportPage() -> impl IntoView {
    let load = async {
        // Only the frame is live. Another report would add an event.
        if page::is_live_refresh() {
            return Ok(None);
        }
        let mut warnings = Vec::new();
        let query =
            ReportQuery { days: DayRange::from_url(&mut warnings), targets: TARGET_FIELDS.map(page::query), warnings };
        let system = system()?;
        let caller = caller().await?;
        let moment = Moment::load().await?;
        let mut selection = Selection::default();
        [selection.from, selection.until] = query.days.instants(moment.zone);
        [selection.project, selection.environment, selection.cluster] = query.targets.clone();
        let viewed = audit::view_report(&system, &caller, selection).await?;
        let (report, earlier) = (viewed.report.in_zone(moment.zone), viewed.verified_earlier);
        let history = audit::target_history(&system, &caller).await?;
        let selected = query.target_values().into_iter();
        let choices = FilterChoices::load(&system, &caller).await?.with_deleted(&history, selected, moment);
        Ok::<_, AppError>(Some((query, report, earlier, choices, moment)))
    };
    page::load_in_frame(load, |data| {
        view! {
            <Title text=t!(audit.report_title) />
            {data.map(|(query, report, earlier, choices, moment)| render(&query, &report, earlier, &choices, moment))}
        }
    })
}

fn render(
    query: &ReportQuery,
    report: &Report,
    earlier: Option<WholeVerification>,
    choices: &FilterChoices,
    moment: Moment,
) -> AnyView {
    let failure = report.failure().map(|why| {
        view! { <Notice tone=Tone::Danger title=reveal_hidden(&why).0>{t!(audit.report_failed)}</Notice> }
    });
    let overview = report.overview().map(|overview| render_overview(overview, moment));
    let left_out = report.left_out().map(|sentence| {
        let href = query.url_without(1);
        view! { <Notice tone=Tone::Warn title=reveal_hidden(sentence).0><a class="link" href=href>{t!(audit.report_all_environments)}</a></Notice> }
    });
    let filters = query.active_filters(choices);
    let clear = ReportQuery::default().page_url(query.days);
    view! {
        <div class="page">
            <PageHeader title=t!(audit.title) badges=audit_tabs(REPORT_PATH, query.days) actions=export_menu(query, moment) />
            {filter_form(query, choices, moment)}
            {ignored_filters_notice(&query.warnings, query.page_url(query.days))}
            <FilterChips filters clear />
            {unknown_name_notices(report.warnings())}
            {failure}
            {left_out}
            {overview}
            {report.access_section().map(render_section)}
            {report.weaker_section().map(render_section)}
            {report.is_log_intact().then(|| verification_times(earlier, moment))}
            {limits_and_scope(report, query.command(moment))}
        </div>
    }
    .into_any()
}

fn verification_times(earlier: Option<WholeVerification>, moment: Moment) -> AnyView {
    let sentence = match earlier {
        None => t!(audit.report_verified_now).into_any(),
        Some(WholeVerification { through, at }) => {
            view! { {rich!(audit.report_verified_earlier, through, when = moment.full_date(at))} }.into_any()
        }
    };
    view! { <p id="verified-when" class="text-sm text-muted">{sentence}</p> }.into_any()
}

fn export_menu(query: &ReportQuery, moment: Moment) -> AnyView {
    let item = |format: &ReportFormat| {
        let name = format.into_str().to_uppercase();
        view! { <MenuItem href=query.download_url(*format, moment) icon=Glyph::Download>{name}</MenuItem> }
    };
    let items = ReportFormat::ALL.iter().map(item).collect_view();
    let button = view! { <Icon glyph=Glyph::Download /> {t!(audit.export)} }.into_any();
    view! {
        <div><Menu id="report-export-menu" label=t!(audit.export_report_label) button class="btn btn-secondary" end=true>{items}</Menu></div>
    }
    .into_any()
}

fn limits_and_scope(report: &Report, command: String) -> AnyView {
    let fact = |(term, value): (&'static str, String)| view! { <Fact term>{reveal_hidden(&value).0}</Fact> };
    let scope = report.scope().into_iter().map(fact).collect_view();
    let (limits_title, limits) = report.limits();
    view! {
        <div>
            <Disclosure summary=limits_title>
                <div class="grid gap-3">
                    <ul class="grid gap-1 list-disc ps-5">{limits.into_iter().map(|limit| view! { <li>{limit}</li> }).collect_view()}</ul>
                    <p>{t!(audit.report_offline)}</p>
                    <CodeBlock text=command label=t!(verifier.command_label) wrap=true />
                </div>
            </Disclosure>
            <Disclosure summary=t!(audit.report_scope)><Facts>{scope}</Facts></Disclosure>
        </div>
    }
    .into_any()
}

/// Renders a form that waits for its button, because each report adds an event.
fn filter_form(query: &ReportQuery, choices: &FilterChoices, moment: Moment) -> AnyView {
    let values = query.target_values();
    let selects = choices.targets(values).into_iter().enumerate().map(|(index, choices)| {
        let (label, blank) = TARGET_LABELS[index];
        let selected = values[index].to_owned();
        view! { <Select name=TARGET_FIELDS[index] label blank choices selected /> }
    });
    let selects = selects.collect_view();
    let active = query.targets.iter().flatten().count() as u64;
    let period = Some(period_menu(query.days, moment, |days| query.page_url(days)));
    view! { <Filters label=t!(audit.report_filters_label) active period>{selects}</Filters> }.into_any()
}

fn render_section(section: Section) -> AnyView {
    let Section { title, description, columns, count, rows, .. } = section;
    let rows = rows.take(MAX_ROWS).map(|(cells, request)| {
        let mut cells = cells.iter().map(|cell| reveal_hidden(cell).0);
        let first = match (cells.next(), request) {
            (text, Some(id)) => view! { <a class="link" href=format!("/approvals/{id}")>{text}</a> }.into_any(),
            (text, None) => text.into_any(),
        };
        let others = cells
            .zip(&columns[1..])
            .map(|(text, label)| {
                let class = (text.len() <= MAX_UNWRAPPED_BYTES).then_some("whitespace-nowrap");
                view! { <Cell label=*label><span class=class>{text}</span></Cell> }
            })
            .collect_view();
        view! { <Row><Cell>{first}</Cell>{others}</Row> }
    });
    let (rows, columns) = (rows.collect_view(), columns.iter().copied().map(Column::text).collect());
    view! {
        <Card title=format!("{title}: {count}") description flush=true>
            <Table caption=title columns tall=true>{rows}</Table>
            {more_rows(count)}
        </Card>
    }
    .into_any()
}
