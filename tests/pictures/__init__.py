"""`make pictures`: generate the images of the README."""
