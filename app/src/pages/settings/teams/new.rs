//! `/settings/teams/new`: the form for a new team.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{Section, SettingsFrame, TeamFields};
use crate::form::{Once, Typed};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::people::everyone;
use crate::pages::settings::reader_with;
use crate::server_functions::teams::CreateTeam;
use crate::session::system;
use crate::{Refused, form, page};

#[component]
pub fn NewTeamPage() -> impl IntoView {
    page::inside(
        async {
            let viewer = reader_with(Permission::MembersManage).await?;
            let members = everyone(&system()?, &viewer.caller).await?;
            Ok::<_, Refused>((viewer, members))
        },
        |(viewer, members)| {
            let form = Typed::new(form::of::<CreateTeam>());
            view! {
                <SettingsFrame viewer section=Section::Teams title=t!(teams.new)>
                    <Card>
                        <Form action={form::action::<CreateTeam>()}>
                            <ErrorSummary errors=form.problems(&LABELS) />
                            <Once />
                            <TeamFields form members />
                            <div class="actions">
                                <Button variant=Variant::Primary>{t!(teams.create)}</Button>
                                <LinkButton href=Section::Teams.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                            </div>
                        </Form>
                    </Card>
                </SettingsFrame>
            }
        },
    )
}
