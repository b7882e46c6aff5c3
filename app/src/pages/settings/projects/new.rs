//! `/settings/projects/new`: the form for a new project.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{ProjectFields, Section, SettingsFrame};
use crate::form::{Once, Typed};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::reader_with;
use crate::server_functions::projects::CreateProject;
use crate::{form, page};

#[component]
pub fn NewProjectPage() -> impl IntoView {
    page::inside(reader_with(Permission::ResourcesManage), |viewer| {
        let form = Typed::new(form::of::<CreateProject>());
        view! {
            <SettingsFrame viewer section=Section::Projects title=t!(projects.new)>
                <Card>
                    <Form action={form::action::<CreateProject>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <Once />
                        <ProjectFields form />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(projects.create)}</Button>
                            <LinkButton href=Section::Projects.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
