//! Renders an email as plain text.

use super::layout::{DigestItem, EmailLayout, PRODUCT_NAME};

/// Renders the email with `\n` line endings.
pub(super) fn render(layout: &EmailLayout) -> String {
    let mut parts = Vec::new();
    if let Some(banner) = layout.banner {
        parts.push(format!("*** {banner} ***"));
    }
    parts.push(layout.title.clone());
    parts.push(match &layout.explanation {
        Some(explanation) => format!("{}\n{explanation}", layout.summary),
        None => layout.summary.clone(),
    });
    parts.extend(layout.quote.as_deref().map(|quote| prefix_lines(quote, "> ")));
    if !layout.details.is_empty() {
        let width = layout.details.iter().map(|(label, _)| label.len()).max().unwrap_or_default() + 2;
        let pad = " ".repeat(width);
        let fact = |(label, fact): &(&str, String)| {
            format!("{:width$}{}", format!("{label}:"), fact.lines().collect::<Vec<_>>().join(&format!("\n{pad}")))
        };
        parts.push(layout.details.iter().map(fact).collect::<Vec<_>>().join("\n"));
    }
    parts.extend(layout.items.iter().map(digest_item));
    if layout.omitted_count > 0 {
        parts.push(t!(email.and_more, count = layout.omitted_count));
    }
    let (label, url) = &layout.link;
    parts.push(format!("{label}: {url}"));
    let from = layout
        .from
        .as_ref()
        .map_or_else(|| PRODUCT_NAME.to_owned(), |name| t!(email.sender, organization = name, product = PRODUCT_NAME));
    let settings = layout.settings.as_ref().map(|(label, url)| format!("\n{label}: {url}")).unwrap_or_default();
    parts.push(format!("-- \n{from}. {}{settings}", layout.footer));
    format!("{}\n", parts.join("\n\n"))
}

fn digest_item(item: &DigestItem) -> String {
    let below = [&item.summary].into_iter().chain(&item.lines).chain([&item.url]);
    let below: String = below.map(|line| format!("\n  {line}")).collect();
    format!("{}{below}", item.title)
}

fn prefix_lines(text: &str, prefix: &str) -> String {
    text.lines().map(|line| format!("{prefix}{line}")).collect::<Vec<_>>().join("\n")
}
