"""Settings for the pages."""

# The answer form has one field for each available hour, on up to 92 days. Django's default is 1000.
DATA_UPLOAD_MAX_NUMBER_FIELDS = 3000
