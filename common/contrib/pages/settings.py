"""Settings for the pages, which all three services share."""

# The service and path of each page, by its name in templates. `reverse()` cannot reach another service.
PAGES = {
    "start": ("user-service", "/start"),
    "event": ("user-service", "/event/new"),
    "book": ("user-service", "/event/book"),
    "contacts": ("user-service", "/contacts"),
    "week": ("user-service", "/week"),
    "find": ("suggestion-service", "/find"),
    "heatmap": ("availability-service", "/heatmap"),
}
