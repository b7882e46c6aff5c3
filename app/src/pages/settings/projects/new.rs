//! `/settings/projects/new`: the form for a new project.

use governance::Permission;
use governance::wire::Ref;
use leptos::prelude::*;
use service::directory::teams;
use service::service_accounts;
use words::view;

use super::LABELS;
use crate::components::datalist::{Suggestion, datalist};
use crate::components::resources::BelowEnvironments;
use crate::components::settings::ProjectFields;
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, ErrorSummary, Field, Form, FormRow, LinkButton, TextInput, Variant};
use crate::pages::settings::require_permission;
use crate::server_functions::projects::CreateProject;
use crate::session::system;
use crate::{AppError, form, page};

const USUAL_ENVIRONMENTS: &str = "production, staging";

struct PageData {
    teams: Vec<Ref>,
    accounts: Vec<Ref>,
}

async fn load() -> Result<PageData, AppError> {
    let (system, viewer) = (system()?, require_permission(Permission::ResourcesManage).await?);
    Ok(PageData {
        teams: teams::choices(&system, &viewer.caller).await?,
        accounts: service_accounts::names(&system, &viewer.caller).await?,
    })
}

#[component]
pub fn NewProjectPage() -> impl IntoView {
    page::load_in_frame(load(), |PageData { teams, accounts }| {
        let suggestions = [("teams", teams), ("accounts", accounts)].map(|(id, all)| {
            datalist(id, all.iter().map(|one| Suggestion { text: &one.name, ..Suggestion::default() }))
        });
        let form = FormHandle::new(form::state_for::<CreateProject>());
        view! {
            <BelowEnvironments title=t!(projects.new)>
                <Card class="max-w-4xl">
                    <Form action={form::action::<CreateProject>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <IdempotencyKeyInput />
                        <ProjectFields form>
                            <Field name="environments" label=t!(projects.environments) hint=t!(projects.environments_hint) error=form.error("environments")>
                                <TextInput value=form.value("environments", USUAL_ENVIRONMENTS) autocomplete="off" />
                            </Field>
                            <FormRow>
                                <Field name="team" label=t!(projects.team) hint=t!(projects.team_hint) error=form.error("team")>
                                    <TextInput value=form.value("team", "") autocomplete="off" attr:list="teams" />
                                </Field>
                                <Field name="serviceAccount" label=t!(projects.pipeline) hint=t!(projects.pipeline_hint) error=form.error("serviceAccount")>
                                    <TextInput value=form.value("serviceAccount", "") autocomplete="off" attr:list="accounts" />
                                </Field>
                            </FormRow>
                        </ProjectFields>
                        {suggestions}
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(projects.create)}</Button>
                            <LinkButton href="/environments" variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </BelowEnvironments>
        }
    })
}
