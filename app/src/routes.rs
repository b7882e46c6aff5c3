//! The route table of all pages.

use leptos::prelude::*;
use leptos_router::components::{FlatRoutes, Route, Router};
use leptos_router::path;

use crate::pages::accounts::{
    AccountPage, AuthenticatorPage, CommandLoginPage, ForgotPasswordPage, InvitationPage, LoginLinkPage, LoginPage,
    RecoveryCodesPage, ResetPasswordPage, SetupPage, SlackLinkPage, VerifyEmailPage,
};
use crate::pages::approvals::{BulkPage, InboxPage, RequestPage};
use crate::pages::audit::{AuditPage, ReportPage, VerifyExportPage};
use crate::pages::break_glass::{AddPage, LetThroughPage, RecordPage, SessionPage, SessionsPage, StartPage};
use crate::pages::environments::{BindTargetsPage, EnvironmentsPage};
use crate::pages::home::Home;
use crate::pages::insights::{DecidedPage, InsightsPage};
use crate::pages::manual::{ManualPage, ManualTextPage};
use crate::pages::notifications::{AlertsPage, NotificationsPage};
use crate::pages::policies::{EditPolicyPage, NewPolicyPage, PoliciesPage, PolicyPage, ReplayPage, VersionsPage};
use crate::pages::problem::NotFound;
use crate::pages::requests::{AccessPage, NewRequestPage};
use crate::pages::resources::ResourcePage;
use crate::pages::restore::RestorePage;
use crate::pages::schedules::{
    CalendarPage, EditSchedulePage, EnvironmentCalendarPage, NewSchedulePage, SchedulePage, SchedulesPage,
};
use crate::pages::search::SearchPage;
use crate::pages::settings::{
    ActionPage, ActionsPage, ClusterGatePage, ClusterPage, ClustersPage, CodeHostIdsPage, CredentialsPage,
    DeactivateMemberPage, DeliveryPage, EmailPage, EnvironmentPage, ImportProjectsPage, MemberPage, MembersPage,
    NewActionPage, NewClusterPage, NewOrgRolePage, NewProjectPage, NewServiceAccountPage, NewTeamPage, NewTokenPage,
    NewWebhookPage, OrgRolePage, OrgRolesPage, OrganizationPage, PeopleTrustPage, ProjectPage, RecipePage, RerunsPage,
    ServiceAccountPage, ServiceAccountsPage, SingleSignOnPage, SlackPage, TeamPage, TeamsPage, TokensPage, WebhookPage,
    WebhooksPage,
};
use crate::pages::simulator::SimulatorPage;

/// The router that maps each path to its page.
#[component]
pub fn Site() -> impl IntoView {
    view! {
        <Router>
            <FlatRoutes fallback=NotFound>
                <Route path=path!("/") view=Home/>
                <Route path=path!("/search") view=SearchPage/>
                <Route path=path!("/approvals") view=InboxPage/>
                <Route path=path!("/approvals/bulk") view=BulkPage/>
                <Route path=path!("/approvals/restore") view=RestorePage/>
                <Route path=path!("/approvals/:id") view=RequestPage/>
                <Route path=path!("/audit") view=AuditPage/>
                <Route path=path!("/audit/report") view=ReportPage/>
                <Route path=path!("/audit/verify") view=VerifyExportPage/>
                <Route path=path!("/break-glass") view=SessionsPage/>
                <Route path=path!("/approvals/:id/break-glass") view=LetThroughPage/>
                <Route path=path!("/break-glass/start") view=StartPage/>
                <Route path=path!("/break-glass/record") view=RecordPage/>
                <Route path=path!("/break-glass/:id") view=SessionPage/>
                <Route path=path!("/break-glass/:id/add") view=AddPage/>
                <Route path=path!("/insights") view=InsightsPage/>
                <Route path=path!("/insights/requests") view=DecidedPage/>
                <Route path=path!("/notifications") view=NotificationsPage/>
                <Route path=path!("/notifications/alerts") view=AlertsPage/>
                <Route path=path!("/requests/access") view=AccessPage/>
                <Route path=path!("/requests/new") view=NewRequestPage/>
                <Route path=path!("/approval-policies") view=PoliciesPage/>
                <Route path=path!("/approval-policies/new") view=NewPolicyPage/>
                <Route path=path!("/approval-policies/:id") view=PolicyPage/>
                <Route path=path!("/approval-policies/:id/edit") view=EditPolicyPage/>
                <Route path=path!("/approval-policies/:id/versions") view=VersionsPage/>
                <Route path=path!("/approval-policies/:id/replay") view=ReplayPage/>
                <Route path=path!("/schedules") view=SchedulesPage/>
                <Route path=path!("/schedules/new") view=NewSchedulePage/>
                <Route path=path!("/schedules/:id") view=SchedulePage/>
                <Route path=path!("/schedules/:id/edit") view=EditSchedulePage/>
                <Route path=path!("/calendar") view=CalendarPage/>
                <Route path=path!("/simulator") view=SimulatorPage/>
                <Route path=path!("/environments") view=EnvironmentsPage/>
                <Route path=path!("/environments/bind") view=BindTargetsPage/>
                <Route path=path!("/resources/:kind/:id") view=ResourcePage/>
                <Route path=path!("/resources/environment/:id/calendar") view=EnvironmentCalendarPage/>
                <Route path=path!("/docs") view=ManualPage/>
                <Route path=path!("/docs/search") view=ManualPage/>
                <Route path=path!("/docs/:name") view=ManualTextPage/>
                <Route path=path!("/setup/:secret") view=SetupPage/>
                <Route path=path!("/login") view=LoginPage/>
                <Route path=path!("/login/command") view=CommandLoginPage/>
                <Route path=path!("/login/forgot-password") view=ForgotPasswordPage/>
                <Route path=path!("/login/reset-password/:secret") view=ResetPasswordPage/>
                <Route path=path!("/login/link/:secret") view=LoginLinkPage/>
                <Route path=path!("/invitations/:secret") view=InvitationPage/>
                <Route path=path!("/account") view=AccountPage/>
                <Route path=path!("/account/email/:secret") view=VerifyEmailPage/>
                <Route path=path!("/account/slack/:secret") view=SlackLinkPage/>
                <Route path=path!("/account/authenticator") view=AuthenticatorPage/>
                <Route path=path!("/account/recovery-codes") view=RecoveryCodesPage/>
                <Route path=path!("/settings") view=MembersPage/>
                <Route path=path!("/settings/members") view=MembersPage/>
                <Route path=path!("/settings/members/:id") view=MemberPage/>
                <Route path=path!("/settings/members/:id/deactivate") view=DeactivateMemberPage/>
                <Route path=path!("/settings/teams") view=TeamsPage/>
                <Route path=path!("/settings/teams/new") view=NewTeamPage/>
                <Route path=path!("/settings/teams/:id") view=TeamPage/>
                <Route path=path!("/settings/org-roles") view=OrgRolesPage/>
                <Route path=path!("/settings/org-roles/new") view=NewOrgRolePage/>
                <Route path=path!("/settings/org-roles/:id") view=OrgRolePage/>
                <Route path=path!("/settings/single-sign-on") view=SingleSignOnPage/>
                <Route path=path!("/settings/projects/new") view=NewProjectPage/>
                <Route path=path!("/settings/projects/import") view=ImportProjectsPage/>
                <Route path=path!("/settings/projects/:id") view=ProjectPage/>
                <Route path=path!("/settings/environments/:id") view=EnvironmentPage/>
                <Route path=path!("/settings/clusters") view=ClustersPage/>
                <Route path=path!("/settings/clusters/new") view=NewClusterPage/>
                <Route path=path!("/settings/clusters/:id") view=ClusterPage/>
                <Route path=path!("/settings/clusters/:id/gate") view=ClusterGatePage/>
                <Route path=path!("/settings/actions") view=ActionsPage/>
                <Route path=path!("/settings/actions/:key") view=ActionPage/>
                <Route path=path!("/settings/actions/:key/credentials") view=PeopleTrustPage/>
                <Route path=path!("/settings/new-action") view=NewActionPage/>
                <Route path=path!("/settings/tokens") view=TokensPage/>
                <Route path=path!("/settings/tokens/new") view=NewTokenPage/>
                <Route path=path!("/settings/service-accounts") view=ServiceAccountsPage/>
                <Route path=path!("/settings/service-accounts/new") view=NewServiceAccountPage/>
                <Route path=path!("/settings/service-accounts/ids") view=CodeHostIdsPage/>
                <Route path=path!("/settings/service-accounts/reruns") view=RerunsPage/>
                <Route path=path!("/settings/service-accounts/:id") view=ServiceAccountPage/>
                <Route path=path!("/settings/service-accounts/:id/credentials") view=CredentialsPage/>
                <Route path=path!("/settings/service-accounts/:id/pipelines/:pipeline") view=RecipePage/>
                <Route path=path!("/settings/slack") view=SlackPage/>
                <Route path=path!("/settings/webhooks") view=WebhooksPage/>
                <Route path=path!("/settings/webhooks/new") view=NewWebhookPage/>
                <Route path=path!("/settings/webhooks/:id") view=WebhookPage/>
                <Route path=path!("/settings/webhooks/:id/deliveries/:delivery") view=DeliveryPage/>
                <Route path=path!("/settings/email") view=EmailPage/>
                <Route path=path!("/settings/organization") view=OrganizationPage/>
            </FlatRoutes>
        </Router>
    }
}
