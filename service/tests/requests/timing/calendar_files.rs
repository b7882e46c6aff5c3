//! The import of calendar files. The files are written for these tests, in the forms that calendar programs export.

use crate::support::{field_error, world_with_cast};
use governance::wire::schedules::CalendarFileBody;
use service::schedules;

fn file(events: &[&str]) -> CalendarFileBody {
    let events: String =
        events.iter().map(|event| format!("BEGIN:VEVENT\n{}\nEND:VEVENT\n", event.replace('|', "\n"))).collect();
    let calendar = format!("BEGIN:VCALENDAR\nVERSION:2.0\n{events}END:VCALENDAR\n").replace('\n', "\r\n");
    CalendarFileBody { calendar, timezone: Some("Europe/Berlin".into()) }
}

const WEEKLY: &str =
    "UID:1|SUMMARY:Freeze|DTSTART;TZID=Europe/Berlin:20260109T160000|DTEND;TZID=Europe/Berlin:20260112T080000";

#[tokio::test]
async fn events_become_windows_in_the_zone_of_the_schedule() {
    let (world, cast) = world_with_cast().await;
    let repeated = format!("{WEEKLY}|RRULE:FREQ=WEEKLY;WKST=SU;BYDAY=FR|EXDATE;TZID=Europe/Berlin:20260116T160000");
    let body = file(&[
        &repeated,
        "UID:1|SUMMARY:Moved|RECURRENCE-ID;TZID=Europe/Berlin:20260123T160000|DTSTART:20260122T150000Z|DURATION:PT2H",
        "UID:1|STATUS:CANCELLED|RECURRENCE-ID;TZID=Europe/Berlin:20260130T160000|DTSTART:20260130T150000Z",
        "UID:2|SUMMARY:Easter\\, all\n  of it|DTSTART;VALUE=DATE:20260403|DTEND;VALUE=DATE:20260407",
        "UID:3|SUMMARY:Launch|DTSTART;TZID=\"Eastern Standard Time\":20260701T090000|DTEND;TZID=\"Eastern Standard Time\":20260701T100000",
        "UID:4|SUMMARY:Over|DTSTART;VALUE=DATE:20251224",
    ]);
    let imported = schedules::import(&world.system, &cast.di, body).await.unwrap();
    let lines = imported.windows.iter().map(|window| {
        let rule = window.repeat.clone().unwrap_or_default();
        format!("{}: {} {} {rule} {}", window.name, window.start, window.end, window.except.join(",")).trim().to_owned()
    });
    let expected = [
        "Freeze: 2026-01-09T16:00 2026-01-12T08:00 FREQ=WEEKLY;BYDAY=FR 2026-01-16,2026-01-23,2026-01-30",
        "Moved: 2026-01-22T16:00 2026-01-22T18:00",
        "Easter, all of it: 2026-04-03T00:00 2026-04-07T00:00",
        "Launch: 2026-07-01T15:00 2026-07-01T16:00",
    ];
    assert_eq!((lines.collect::<Vec<_>>(), imported.skipped), (expected.map(String::from).to_vec(), 2));
}

#[tokio::test]
async fn what_would_be_kept_wrongly_is_refused_with_the_cause() {
    let (world, cast) = world_with_cast().await;
    let cut_off = CalendarFileBody {
        calendar: format!("BEGIN:VCALENDAR\nBEGIN:VEVENT\n{}\n", WEEKLY.replace('|', "\n")),
        timezone: None,
    };
    for (body, cause) in [
        (CalendarFileBody { calendar: "Subject,Start Date".into(), timezone: None }, "isn't a calendar file"),
        (cut_off, "is incomplete"),
        (file(&[]), "has no coming events"),
        (file(&[&WEEKLY.replace("Freeze", "Gr\u{fffd}n")]), "isn't UTF-8"),
        (file(&[&format!("{WEEKLY}|RRULE:FREQ=HOURLY")]), "“Freeze”"),
        (file(&[&WEEKLY.replace("Europe/Berlin", "Mars/Olympus")]), "`Mars/Olympus` is unknown"),
        (
            file(&[&format!("{WEEKLY}|RRULE:FREQ=WEEKLY").replace("Europe/Berlin", "America/New_York")]),
            "repeats in America/New_York",
        ),
    ] {
        let message = field_error(schedules::import(&world.system, &cast.di, body).await, "calendar");
        assert!(message.contains(cause), "{message}");
    }
}

#[tokio::test]
async fn all_day_series_keeps_its_days_in_every_zone() {
    let (world, cast) = world_with_cast().await;
    let body = file(&[
        "UID:1|DTSTART;VALUE=DATE:20260402|RRULE:FREQ=DAILY;UNTIL=20260409T220000Z|EXDATE;TZID=Asia/Tokyo:20260405T000000",
        "UID:2|DTSTART;VALUE=DATE:20260502|RRULE:FREQ=DAILY;UNTIL=20260509T235959Z",
    ]);
    for zone in ["America/New_York", "Europe/Berlin"] {
        let body = CalendarFileBody { timezone: Some(zone.into()), ..body.clone() };
        let windows = schedules::import(&world.system, &cast.di, body).await.unwrap().windows;
        let rules: Vec<_> = windows.iter().filter_map(|window| window.repeat.as_deref()).collect();
        assert_eq!(rules, ["FREQ=DAILY;UNTIL=20260410", "FREQ=DAILY;UNTIL=20260509"], "{zone}");
        assert_eq!(windows[0].except, ["2026-04-05"], "{zone}");
    }
}

#[tokio::test]
async fn zone_with_summer_time_is_not_read_as_the_offset_in_its_name() {
    let (world, cast) = world_with_cast().await;
    let name = "(UTC+02:00) Athens and elsewhere";
    let summer =
        "DTSTART:16010325T030000\nRRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3\nTZOFFSETFROM:+0200\nTZOFFSETTO:+0300";
    let zone =
        format!("BEGIN:VTIMEZONE\nTZID:{name}\nBEGIN:DAYLIGHT\n{summer}\nEND:DAYLIGHT\nEND:VTIMEZONE\nBEGIN:VEVENT");
    let mut body = file(&[&format!("UID:1|DTSTART;TZID=\"{name}\":20260701T090000|DURATION:PT1H")]);
    body.calendar = body.calendar.replace("BEGIN:VEVENT", &zone);
    let message = field_error(schedules::import(&world.system, &cast.di, body).await, "calendar");
    assert!(message.contains("Athens and elsewhere` is unknown"), "{message}");
}

#[tokio::test]
async fn line_ends_change_nothing() {
    let (world, cast) = world_with_cast().await;
    let clean = file(&[&format!("{WEEKLY}|RRULE:FREQ=WEEKLY")]);
    let import = async |body| schedules::import(&world.system, &cast.di, body).await.unwrap();
    for line_end in [" \t\r\n", "\r", "\r\r\n"] {
        let other = CalendarFileBody { calendar: clean.calendar.replace("\r\n", line_end), ..clean.clone() };
        assert_eq!(import(other).await, import(clean.clone()).await, "{line_end:?}");
    }
}

#[tokio::test]
async fn no_freeze_is_cut_short() {
    let (world, cast) = world_with_cast().await;
    let daily = "DTSTART;VALUE=DATE:20271220|RRULE:FREQ=DAILY;UNTIL=";
    let weekly = "DTSTART:20270104T090000|DURATION:PT1H|RRULE:FREQ=WEEKLY|RDATE:20270111T150000|EXDATE:";
    let until_christmas = "2027-12-20T00:00 2027-12-21T00:00 FREQ=DAILY;UNTIL=20271225";
    for (zone, event, expected) in [
        ("Pacific/Auckland", format!("{daily}20271224T110000Z"), until_christmas),
        ("Pacific/Auckland", format!("{daily}20271225T105959Z"), until_christmas),
        ("Europe/Berlin", format!("{daily}20271224T110000Z"), until_christmas),
        ("Pacific/Pago_Pago", format!("{daily}20271225T110000Z"), until_christmas),
        (
            "Europe/Berlin",
            format!("{weekly}20270111T090000"),
            "2027-01-04T09:00 2027-01-04T10:00 FREQ=WEEKLY 2027-01-11, 2027-01-11T15:00 2027-01-11T16:00",
        ),
        ("Europe/Berlin", format!("{weekly}20270111T150000"), "2027-01-04T09:00 2027-01-04T10:00 FREQ=WEEKLY"),
        (
            "Europe/Berlin",
            "DTSTART;VALUE=DATE:20271201|RDATE:20271224T230000Z".into(),
            "2027-12-01T00:00 2027-12-02T00:00, 2027-12-25T00:00 2027-12-26T00:00",
        ),
        ("Europe/Berlin", "DTSTART:20270326T170000Z|DURATION:PT72H".into(), "2027-03-26T18:00 2027-03-29T19:00"),
        ("Europe/Berlin", "DTSTART:20270326T180000|DURATION:P3D".into(), "2027-03-26T18:00 2027-03-29T18:00"),
    ] {
        let body = CalendarFileBody { timezone: Some(zone.into()), ..file(&[&event]) };
        let windows = schedules::import(&world.system, &cast.di, body).await.unwrap().windows;
        let lines = windows.into_iter().map(|window| {
            let parts = [window.start, window.end].into_iter().chain(window.repeat).chain(window.except);
            Vec::from_iter(parts).join(" ")
        });
        assert_eq!(Vec::from_iter(lines).join(", "), expected, "{zone}: {event}");
    }
}

#[tokio::test]
async fn events_with_the_same_times_count_once() {
    let (world, cast) = world_with_cast().await;
    let events =
        Vec::from_iter((0..210).map(|n| format!("UID:{n}|SUMMARY:Region {n}|DTSTART;VALUE=DATE:2027051{}", n % 10)));
    let body = file(&Vec::from_iter(events.iter().map(String::as_str)));
    let imported = schedules::import(&world.system, &cast.di, body).await.unwrap();
    assert_eq!((imported.windows.len(), imported.joined), (10, 200));
}
