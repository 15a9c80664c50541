// The core flow with clients made by OpenAPI Generator.

import availability.api.AvailabilityApi;
import availability.api.AvailabilityApi.APICommonRequest;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.List;
import suggestion.api.SuggestionsApi;
import suggestion.api.SuggestionsApi.APISuggestRequest;
import user.api.*;
import user.api.UsersApi.APIReplaceCalendarRequest;
import user.model.*;

class OpenApiGenerator {
    public static void main(String[] urls) throws Exception {
        var client = new user.ApiClient();
        client.updateBaseUri(urls[0]);
        var users = new UsersApi(client);
        var events = new EventsApi(client);
        var bookings = new BookingsApi(client);
        var availabilityClient = new availability.ApiClient();
        availabilityClient.updateBaseUri(urls[1]);
        var queries = new AvailabilityApi(availabilityClient);
        var suggestionClient = new suggestion.ApiClient();
        suggestionClient.updateBaseUri(urls[2]);
        var suggestions = new SuggestionsApi(suggestionClient);
        var json = client.getObjectMapper();
        var iso = DateTimeFormatter.ISO_OFFSET_DATE_TIME;
        var berlin = "Europe/Berlin";

        var group = List.of("ann@java.example", "bob@java.example");
        var week = new NewAvailability().addIntervalsItem(new Interval().day(DayEnum.MONDAY).start("09:00").end("11:00"));
        for (var email : group) {
            users.createUser(new NewUser().email(email).name("Someone").timezone(berlin).availability(week));
        }
        var common = APICommonRequest.newBuilder().attendees(group).start("2030-01-07").timezone(berlin).build();
        System.out.println(iso.format(queries.common(common).getCommon().get(0).getEnd()));
        var suggest = APISuggestRequest.newBuilder().attendees(group).start("2030-01-07").timezone(berlin);
        var first = suggestions.suggest(suggest.build()).getSuggestions().get(0);
        System.out.println(iso.format(first.getStart()));
        System.out.println(suggestions.suggest(suggest.prefer("random").seed((1L << 53) - 1).build()).getSeed());

        var day = LocalDate.of(2030, 1, 8);
        var event = events.createEvent(new NewEvent().title("Lunch").timezone(berlin).addDatesItem(day).start("11:00").end("15:00"));
        var noon = new NewAnswer().addIntervalsItem(new AnswerInterval().date(day).start("12:00").end("14:00"));
        events.saveAnswer(event.getId(), "Ben", noon, null, null);
        var result = queries.common(APICommonRequest.newBuilder().event(event.getId()).build());
        var time = result.getCommon().get(0);
        System.out.println(result.getAttendees().get(0) + " " + iso.format(time.getStart()));

        client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + event.getKey()));
        var organizer = new EventsApi(client);
        var slot = new NewSlot().start(time.getStart()).end(time.getEnd()).ifFree(true);
        var scheduled = organizer.agreeOnSlot(event.getId(), slot, null, null);
        var changes = json.convertValue(scheduled, EventChanges.class).title("Dinner");
        System.out.println(scheduled.getState() + " " + organizer.updateEvent(event.getId(), null, null, changes).getTitle());

        var ann = group.get(0);
        System.out.println(users.updateUser(ann, null, null, new UserChanges().name("Anna")).getName());
        var pushed = new NewCalendar().kind(NewCalendarKindEnum.BUSY).intervals(List.of());
        var work = APIReplaceCalendarRequest.newBuilder().email(ann).name("work");
        var edited = json.convertValue(users.replaceCalendar(work.newCalendar(pushed).build()), NewCalendar.class);
        edited.tentative(TentativeEnum.FREE);
        System.out.println(users.replaceCalendar(work.newCalendar(edited).build()).getTentative());
        var sync = queries.common(common).getCalendars();
        System.out.println(((List<?>) sync.getStale()).size() + " " + ((List<?>) sync.getNotConnected()).get(0));

        var interview = new NewBooking().title("Interview").attendees(group).start(first.getStart()).end(first.getEnd());
        System.out.println(bookings.book("java", interview, null, null).getTitle());
        System.out.println(bookings.cancelBookingWithHttpInfo("java", null, null).getStatusCode());
        users.deleteUser(ann, null, null);

        try {
            queries.common(common);
        } catch (availability.ApiException rejected) {
            var problem = json.readValue(rejected.getResponseBody(), Problem.class);
            System.out.println(problem.getType() + " " + problem.getUnknownAttendees().get(0));
        }
    }
}
