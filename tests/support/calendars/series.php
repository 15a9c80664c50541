<?php
// Print the start of each event in the calendar on standard input, as seconds since 1970. sabre/vobject expands series.
require 'Sabre/VObject/autoload.php';

$calendar = Sabre\VObject\Reader::read(file_get_contents('php://stdin'));
$calendar->expand(new DateTime('2030-01-01T00:00:00Z'), new DateTime('2031-12-31T00:00:00Z'));
foreach ($calendar->VEVENT as $event) {
    echo $event->DTSTART->getDateTime()->getTimestamp(), "\n";
}
