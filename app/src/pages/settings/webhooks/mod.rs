//! Settings pages for webhooks.

mod delivery;
mod list;
mod new;
mod show;

pub use delivery::DeliveryPage;
pub use list::WebhooksPage;
pub use new::NewWebhookPage;
pub use show::WebhookPage;

/// The form's field names and their labels, for the error summary.
const LABELS: [(&str, &str); 7] = [
    ("name", t!(webhooks.name)),
    ("url", t!(webhooks.url)),
    ("events", t!(webhooks.events)),
    ("projects", t!(settings.projects)),
    ("clusters", t!(settings.clusters)),
    ("cdevents", t!(webhooks.cdevents)),
    ("chat", t!(webhooks.chat)),
];
