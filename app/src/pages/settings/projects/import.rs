//! `/settings/projects/import`: creates the projects of a list, after a preview.

use governance::Permission;
use governance::wire::project_lists::{ImportedProject, ProjectImport, ProjectListBody};
use leptos::prelude::*;
use service::directory::import::import;
use words::view;

use crate::components::file_text::FileText;
use crate::components::policies::RequiredReasonField;
use crate::components::resources::BelowEnvironments;
use crate::form::{FormHandle, FormState};
use crate::kit::{
    Badge, Button, Card, Cell, Column, Disclosure, ErrorSummary, Field, Form, Notice, Row, Size, Table, TextArea, Tone,
    Variant,
};
use crate::pages::settings::require_permission;
use crate::server_functions::policies::preview::PREVIEW_STATUS;
use crate::server_functions::projects::{ImportProjects, fingerprint};
use crate::session::system;
use crate::{AppError, form, page};

const FORM_ID: &str = "import";

struct PageData {
    form: FormState,
    preview: Option<ProjectImport>,
}

#[component]
pub fn ImportProjectsPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<PageData, AppError> {
    let viewer = require_permission(Permission::ResourcesManage).await?;
    let mut form = form::state_for::<ImportProjects>();
    let mut preview = None;
    // A policy can ask for the reason of a move, which the preview has offered.
    if form.refused.as_ref().is_some_and(|refused| refused.status == PREVIEW_STATUS) || form.error("reason").is_some() {
        match import(&system()?, &viewer.caller, ProjectListBody { list: form.value("list", ""), dry_run: true }).await
        {
            Ok(result) => preview = Some(result),
            Err(error) => form.refused = Some(error.into()),
        }
    }
    Ok(PageData { form, preview })
}

fn render(PageData { form, preview }: PageData) -> impl IntoView {
    let form = FormHandle::new(form);
    let list = form.value("list", "");
    let errors = if preview.is_some() { Vec::new() } else { form.problems(&[("list", t!(projects.list))]) };
    let variant = if preview.is_some() { Variant::Secondary } else { Variant::Primary };
    let preview = preview.map(|result| preview_card(result, fingerprint(&list)));
    view! {
        <BelowEnvironments title=t!(projects.import_title) description=t!(projects.import_description)>
            {preview}
            <Card>
                <Form action={form::action::<ImportProjects>()} id=FORM_ID>
                    <ErrorSummary errors />
                    <FileText label=t!(projects.import_file) accept=".csv,.tsv,.txt,text/csv,text/plain">
                        <Field name="list" label=t!(projects.list) hint=t!(projects.list_hint) required=true error=form.error("list")>
                            <TextArea rows=8 mono=true value=list placeholder=t!(projects.list_example) />
                        </Field>
                    </FileText>
                    <RequiredReasonField form id="import-reason" />
                    <div class="actions"><Button variant>{t!(projects.preview)}</Button></div>
                </Form>
            </Card>
        </BelowEnvironments>
    }
}

fn preview_card(result: ProjectImport, fingerprint: String) -> AnyView {
    let additions = result.describe_additions();
    let button = additions.is_some().then(|| {
        let fingerprint = fingerprint.clone();
        view! { <Button form=FORM_ID name="previewed" value=fingerprint variant=Variant::Primary>{t!(projects.import)}</Button> }
    });
    let title = additions
        .map_or_else(|| t!(projects.nothing_missing).to_owned(), |additions| t!(projects.would_create, additions));
    let ProjectImport { projects, new_teams, new_service_accounts: accounts, differences, warnings, moves } = result;
    let teams = (!new_teams.is_empty()).then(|| {
        let title = t!(projects.new_teams, count = new_teams.len());
        view! { <Notice tone=Tone::Info title>{new_teams.join(", ")}</Notice> }
    });
    let warnings = (!warnings.is_empty()).then(|| view! { <Notice tone=Tone::Warn>{lines(warnings)}</Notice> });
    let differences = (!differences.is_empty()).then(|| {
        let summary = t!(projects.differences, count = differences.len());
        view! { <Disclosure summary open=true>{lines(differences)}</Disclosure> }
    });
    let moves = (!moves.is_empty()).then(|| {
        let label = t!(projects.move_button, count = moves.len());
        view! {
            <Notice tone=Tone::Info title=t!(projects.move_title)>
                <p class="mb-2">{t!(projects.move_text, moves = moves.join(", "))}</p>
                <Button form=FORM_ID name="moved" value=fingerprint size=Size::Small>{label}</Button>
            </Notice>
        }
    });
    let accounts = (!accounts.is_empty()).then(|| {
        let summary = t!(projects.new_accounts, count = accounts.len());
        view! { <Disclosure summary><p>{accounts.join(", ")}</p></Disclosure> }
    });
    let table = (!projects.is_empty()).then(|| {
        let columns = [t!(projects.project), t!(projects.environments), t!(projects.team), t!(projects.pipeline)]
            .map(Column::text)
            .to_vec();
        view! { <Table caption=t!(projects.preview) columns>{projects.into_iter().map(row).collect_view()}</Table> }
    });
    view! { <Card title actions=button.into_any()><div class="form">{teams} {warnings} {differences} {moves} {accounts} {table}</div></Card> }.into_any()
}

fn lines(sentences: Vec<String>) -> impl IntoView {
    view! { <ul class="grid gap-1">{sentences.into_iter().map(|text| view! { <li>{text}</li> }).collect_view()}</ul> }
}

fn row(project: ImportedProject) -> impl IntoView {
    let environments = project.describe_environments();
    let ImportedProject { slug, name, new, team, service_account, .. } = project;
    let name = (name != slug).then(|| view! { <p class="text-sm text-muted">{name}</p> });
    let exists = (!new).then(|| view! { " " <Badge>{t!(projects.exists)}</Badge> });
    view! {
        <Row>
            <Cell><div><span class="font-medium">{slug}</span>{exists}{name}</div></Cell>
            <Cell label=t!(projects.environments)>{environments}</Cell>
            <Cell label=t!(projects.team)>{team}</Cell>
            <Cell label=t!(projects.pipeline)>{service_account}</Cell>
        </Row>
    }
}
