//! Warns of days and hours that look like "nights and weekends", but cover only the weekend's nights.
//!
//! The answer that saves such a policy has the code `off-hours-gap` under `warnings`, and its status stays the same.
//! Setting `timeMatch` avoids the warning. An export leaves out `timeMatch: all`.

use super::draft::ConditionsBody;
use super::{Hours, Weekday};

impl ConditionsBody {
    /// Names times that aren't covered, if a weekday and hours that cross midnight must both match.
    pub fn describe_off_hours_gap(&self) -> Option<String> {
        let hours = Hours::new(self.start_hour?, self.end_hour?).ok()?;
        let is_either = self.time_match.as_deref().is_some_and(|word| word.eq_ignore_ascii_case("any"));
        if is_either || hours.start() < hours.end() {
            return None;
        }
        let days: Vec<Weekday> = self.weekdays.iter().filter_map(|day| day.parse().ok()).collect();
        let day_hour = if hours.contains(12) { hours.end() } else { 12 };
        let daytime = t!(policy.day_and_hour, day = days.iter().min()?.title(), hour = day_hour);
        let mut week = [Weekday::Tuesday].into_iter().chain(Weekday::ALL);
        let Some(other_day) = week.find(|day| !days.contains(day)) else {
            return Some(t!(policy.off_hours_gap_by_day, daytime));
        };
        let night = t!(policy.day_and_hour, day = other_day.title(), hour = hours.start().max(22));
        Some(t!(policy.off_hours_gap, night, daytime))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::policy::Conditions;

    #[test]
    fn a_gap_is_named_exactly_for_hours_across_midnight_and_is_not_covered() {
        for days in [&Weekday::ALL[5..], &Weekday::ALL[..5], &Weekday::ALL[..]] {
            for (start, end) in (0..24).flat_map(|start| (0..=24).map(move |end| (start, end))) {
                let weekdays = days.iter().map(|day| day.word().to_owned()).collect();
                let body =
                    ConditionsBody { weekdays, start_hour: Some(start), end_hour: Some(end), ..Default::default() };
                let gap = body.describe_off_hours_gap();
                assert_eq!(gap.is_some(), start > end && end != 0, "{start} to {end}");
                let Some(gap) = gap else { continue };
                let hours = Hours::new(start, end).ok();
                let conditions = Conditions { weekdays: days.iter().copied().collect(), hours, ..Default::default() };
                let week = Weekday::ALL.into_iter().flat_map(|day| (0..24).map(move |hour| (day, hour)));
                let named =
                    Vec::from_iter(week.filter(|(day, hour)| gap.contains(&format!("{} {hour:02}:00", day.title()))));
                assert!(!named.is_empty(), "{gap}");
                assert!(named.iter().all(|(day, hour)| !conditions.covers(*day, *hour)), "{gap}");
            }
        }
    }
}
