// The core flow with clients made by OpenAPI Generator.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"example/availability"
	"example/suggestion"
	"example/user"
)

func must[T any](result T, response *http.Response, err error) T {
	check(response, err)
	return result
}

func check(response *http.Response, err error) int {
	if failure, ok := err.(interface{ Body() []byte }); ok {
		log.Panicf("%v: %s", err, failure.Body())
	} else if err != nil {
		log.Panic(err)
	}
	return response.StatusCode
}

// toRequest converts a response to the body that sends it back.
func toRequest[T any](response any) (request T) {
	data, err := json.Marshal(response)
	if err == nil {
		err = json.Unmarshal(data, &request)
	}
	if err != nil {
		log.Panic(err)
	}
	return request
}

func main() {
	userConfig := user.NewConfiguration()
	userConfig.Servers = user.ServerConfigurations{{URL: os.Args[1]}}
	client := user.NewAPIClient(userConfig)
	users, events, bookings := client.UsersAPI, client.EventsAPI, client.BookingsAPI
	availabilityConfig := availability.NewConfiguration()
	availabilityConfig.Servers = availability.ServerConfigurations{{URL: os.Args[2]}}
	queries := availability.NewAPIClient(availabilityConfig).AvailabilityAPI
	suggestionConfig := suggestion.NewConfiguration()
	suggestionConfig.Servers = suggestion.ServerConfigurations{{URL: os.Args[3]}}
	suggestions := suggestion.NewAPIClient(suggestionConfig).SuggestionsAPI
	ctx, berlin := context.Background(), "Europe/Berlin"

	group := []string{"ann@go.example", "bob@go.example"}
	monday := user.Interval{Day: user.DAYENUM_MONDAY, Start: "09:00", End: "11:00"}
	week := user.AvailabilityInput{Intervals: []user.Interval{monday}}
	for _, email := range group {
		must(users.CreateUser(ctx).UserInput(user.UserInput{Email: email, Name: "Someone", Timezone: &berlin}).Execute())
		must(users.ReplaceAvailability(ctx, email).AvailabilityInput(week).Execute())
	}
	common := queries.Common(ctx).Attendees(group).Start("2030-01-07").Timezone(berlin)
	fmt.Println(must(common.Execute()).Common[0].End.Format(time.RFC3339))
	suggest := suggestions.Suggest(ctx).Attendees(group).Start("2030-01-07").Timezone(berlin)
	first := must(suggest.Execute()).Suggestions[0]
	fmt.Println(first.Start.Format(time.RFC3339))
	fmt.Println(must(suggest.Prefer("random").Seed(1<<53 - 1).Execute()).GetSeed())

	lunch := user.EventInput{Title: "Lunch", Timezone: berlin, Dates: []string{"2030-01-08"}, Start: "11:00", End: "15:00"}
	event := must(events.CreateEvent(ctx).EventInput(lunch).Execute())
	noon := user.AnswerInterval{Date: user.PtrString("2030-01-08"), Start: "12:00", End: "14:00"}
	answer := user.AnswerInput{Intervals: []user.AnswerInterval{noon}}
	must(events.SaveAnswer(ctx, event.Id, "Ben").AnswerInput(answer).Execute())
	result := must(queries.Common(ctx).Event(event.Id).Execute())
	fmt.Println(result.Attendees[0], result.Common[0].Start.Format(time.RFC3339))

	organizer := context.WithValue(ctx, user.ContextAccessToken, event.Key)
	slot := user.NewSlotInput(result.Common[0].Start, result.Common[0].End)
	slot.SetIfFree(user.BoolAsNewSlotIfFree(user.PtrBool(true)))
	scheduled := must(events.AgreeOnSlot(organizer, event.Id).SlotInput(*slot).Execute())
	changes := toRequest[user.EventChanges](scheduled)
	changes.SetTitle("Dinner")
	fmt.Println(scheduled.State, must(events.UpdateEvent(organizer, event.Id).EventChanges(changes).Execute()).Title)

	ann := group[0]
	renamed := toRequest[user.UserChanges](must(users.ReadUser(ctx, ann).Execute()))
	renamed.SetName("Anna")
	fmt.Println(must(users.UpdateUser(ctx, ann).UserChanges(renamed).Execute()).Name)
	work := users.ReplaceCalendar(ctx, ann, "work")
	pushed := user.CalendarInput{Kind: user.NEWCALENDARKINDENUM_BUSY, Intervals: []user.BusyInterval{}}
	calendar := must(work.CalendarInput(pushed).Execute())
	calendar.AdditionalProperties = nil
	edited := toRequest[user.CalendarInput](calendar)
	edited.SetTentative(user.TENTATIVEENUM_FREE)
	fmt.Println(must(work.CalendarInput(edited).Execute()).Tentative)
	sync := must(common.Execute()).GetCalendars()
	fmt.Println(len(*sync.Stale.ArrayOfString), (*sync.NotConnected.ArrayOfString)[0])

	interview := user.BookingInput{Title: "Interview", Attendees: group, Start: first.Start, End: first.End}
	fmt.Println(must(bookings.Book(ctx, "go").BookingInput(interview).Execute()).Title)
	fmt.Println(check(bookings.CancelBooking(ctx, "go").Execute()))
	check(users.DeleteUser(ctx, ann).Execute())

	_, _, err := common.Execute()
	problem := err.(*availability.GenericOpenAPIError).Model().(availability.Problem)
	fmt.Println(problem.Type, problem.UnknownAttendees[0])
}
