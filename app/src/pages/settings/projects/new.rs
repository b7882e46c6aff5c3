//! `/settings/projects/new`: the form for a new project.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{ProjectFields, SettingsFrame, SettingsSection};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, ErrorSummary, Field, Form, LinkButton, TextInput, Variant};
use crate::pages::settings::require_permission;
use crate::server_functions::projects::CreateProject;
use crate::{form, page};

const USUAL_ENVIRONMENTS: &str = "production, staging";

#[component]
pub fn NewProjectPage() -> impl IntoView {
    page::load_in_frame(require_permission(Permission::ResourcesManage), |viewer| {
        let form = FormHandle::new(form::state_for::<CreateProject>());
        view! {
            <SettingsFrame viewer section=SettingsSection::Projects title=t!(projects.new)>
                <Card>
                    <Form action={form::action::<CreateProject>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <IdempotencyKeyInput />
                        <ProjectFields form>
                            <Field name="environments" label=t!(projects.environments) hint=t!(projects.environments_hint) error=form.error("environments")>
                                <TextInput value=form.value("environments", USUAL_ENVIRONMENTS) autocomplete="off" />
                            </Field>
                        </ProjectFields>
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(projects.create)}</Button>
                            <LinkButton href=SettingsSection::Projects.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
