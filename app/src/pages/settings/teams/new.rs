//! `/settings/teams/new`: the form for a new team.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{SettingsFrame, SettingsSection, TeamFields};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::people::load_all_members;
use crate::pages::settings::require_permission;
use crate::server_functions::teams::CreateTeam;
use crate::session::system;
use crate::{AppError, form, page};

#[component]
pub fn NewTeamPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = require_permission(Permission::MembersManage).await?;
            let members = load_all_members(&system()?, &viewer.caller).await?;
            Ok::<_, AppError>((viewer, members))
        },
        |(viewer, members)| {
            let form = FormHandle::new(form::state_for::<CreateTeam>());
            view! {
                <SettingsFrame viewer section=SettingsSection::Teams title=t!(teams.new)>
                    <Card>
                        <Form action={form::action::<CreateTeam>()}>
                            <ErrorSummary errors=form.problems(&LABELS) />
                            <IdempotencyKeyInput />
                            <TeamFields form members />
                            <div class="actions">
                                <Button variant=Variant::Primary>{t!(teams.create)}</Button>
                                <LinkButton href=SettingsSection::Teams.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                            </div>
                        </Form>
                    </Card>
                </SettingsFrame>
            }
        },
    )
}
