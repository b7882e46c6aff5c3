//! Groups timestamped items under a heading for each day.

use chrono::{DateTime, Datelike, Days, NaiveDate};
use governance::Timestamp;
use governance::timing::zone::Tz;
use leptos::prelude::*;

use crate::moment::Moment;

/// Renders the items in the given order, under a heading for each day in the time zone of `moment`.
///
/// `at` returns an item's time. `show` renders one day's items, and is never called with an empty slice.
pub fn group_by_day<T, V: IntoView + 'static>(
    items: &[T],
    moment: Moment,
    at: impl Fn(&T) -> Timestamp,
    show: impl Fn(&[T]) -> V,
) -> AnyView {
    let day = |item: &T| moment.local(at(item)).date_naive();
    let today = moment.local(moment.now);
    let days = items.chunk_by(|one, next| day(one) == day(next)).map(|items| {
        // The ID isn't the date, which repeats if the clock was set back. It must also differ between the audit log's
        // pages, because they end up in one document.
        let id = format!("day-{}", items.first().map_or(0, |first| at(first).timestamp_micros()));
        let key = items.first().map(|first| day(first).to_string());
        let labelled_by = id.clone();
        let (name, date) = items.first().map(|first| heading(day(first), &today)).unwrap_or_default();
        view! {
            <section aria-labelledby=labelled_by data-day=key>
                <h2 class="day" id=id>{name} " " <span class="text-muted font-normal">{date}</span></h2>
                {show(items)}
            </section>
        }
    });
    days.collect_view().into_any()
}

/// Returns the day's name ("Today", "Yesterday" or the weekday) and its full date.
fn heading(day: NaiveDate, today: &DateTime<Tz>) -> (String, String) {
    let now = today.date_naive();
    let name = if day == now {
        t!(time.today).to_owned()
    } else if Some(day) == now.checked_sub_days(Days::new(1)) {
        t!(time.yesterday).to_owned()
    } else {
        day.format("%A").to_string()
    };
    (name, format!("{} {}", day.day(), day.format("%B %Y")))
}
