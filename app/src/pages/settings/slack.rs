//! `/settings/slack`: the Slack app's setup, its connection, and the members that it reaches.

use governance::Permission;
use leptos::prelude::*;
use messages::slack_app::SlackTransport;
use service::slack::{self, Reach, SlackOverview, SocketState};
use words::view;

use super::require_permission;
use crate::components::settings::slack::{MemberFilter, MembersCard, SetupSteps, StatusCard};
use crate::components::settings::{DestructiveActionCard, NotificationsFrame};
use crate::kit::{Card, Disclosure, ErrorSummary, Glyph};
use crate::server_functions::slack::{ConnectSlack, DisconnectSlack, LookUpSlackUsers, TestSlack, UnlinkSlack};
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

struct SlackPageData {
    viewer: Viewer,
    overview: Option<SlackOverview>,
    request_url: String,
    /// The transport that `?transport=` chooses for the setup.
    chosen: Option<SlackTransport>,
    filter: MemberFilter,
}

#[component]
pub fn SlackPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<SlackPageData, AppError> {
    let (chosen, filter) = (page::query("transport"), MemberFilter::from_query());
    let chosen = [SlackTransport::Socket, SlackTransport::Http]
        .into_iter()
        .find(|one| Some(one.into_str()) == chosen.as_deref());
    let (system, viewer) = (system()?, require_permission(Permission::OrganizationManage).await?);
    let overview = slack::overview(&system, &viewer.caller).await?;
    let request_url = slack::request_url(&system, viewer.caller.organization);
    Ok(SlackPageData { viewer, overview, request_url, chosen, filter })
}

fn render(data: SlackPageData) -> impl IntoView {
    let SlackPageData { viewer, overview, request_url, chosen, filter } = data;
    let (moment, current) = (viewer.moment, overview.as_ref().map(|overview| overview.transport));
    let (transport, url) = (chosen.or(current).unwrap_or_default(), request_url.clone());
    let steps = view! { <SetupSteps transport request_url=url current /> };
    let content = match overview {
        None => {
            view! { <Card id="setup" title=t!(slack.setup) description=t!(slack.setup_text)>{steps}</Card> }.into_any()
        }
        Some(mut overview) => {
            let refresh_ms = if is_changing(&overview) { "3000" } else { "15000" };
            let members = std::mem::take(&mut overview.members);
            let is_open = chosen.is_some() || !form::state_for::<ConnectSlack>().problems(&[]).is_empty();
            let errors = [
                form::state_for::<TestSlack>().problems(&[]),
                form::state_for::<LookUpSlackUsers>().problems(&[]),
                form::state_for::<UnlinkSlack>().problems(&[]),
                form::state_for::<DisconnectSlack>().problems(&[]),
            ];
            view! {
                <ErrorSummary title=t!(slack.failed) errors={errors.into_iter().flatten().collect::<Vec<_>>()} />
                <div id="slack" class="stack" data-live="" data-live-again=refresh_ms>
                    <StatusCard overview request_url moment />
                    <MembersCard members filter />
                </div>
                <Card id="setup"><Disclosure summary=t!(slack.replace) open=is_open>{steps}</Disclosure></Card>
                <DestructiveActionCard
                    id="disconnect"
                    title=t!(slack.disconnect)
                    text=t!(slack.disconnect_text)
                    question=t!(slack.disconnect_question)
                    action={form::action::<DisconnectSlack>()}
                    target=""
                    icon=Glyph::Unlink
                />
            }
            .into_any()
        }
    };
    view! {
        <NotificationsFrame viewer path="/settings/slack">{content}</NotificationsFrame>
    }
}

/// Whether the server is still connecting, sending or looking members up.
fn is_changing(overview: &SlackOverview) -> bool {
    let is_connected = matches!(overview.socket, Some(SocketState::Connected { .. }));
    (overview.transport == SlackTransport::Socket && !is_connected)
        || overview.waiting > 0
        || overview.members.iter().any(|member| member.reach == Reach::Unchecked)
}
