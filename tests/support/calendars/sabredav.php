<?php
// A CalDAV server of sabre/dav for the tests, with its data in the SQLite file DATABASE.
require 'Sabre/autoload.php';

date_default_timezone_set('UTC');
$data = new PDO('sqlite:' . getenv('DATABASE'));
$data->setAttribute(PDO::ATTR_ERRMODE, PDO::ERRMODE_EXCEPTION);
$principals = new Sabre\DAVACL\PrincipalBackend\PDO($data);
$calendars = new Sabre\CalDAV\Backend\PDO($data);

$server = new Sabre\DAV\Server([
    new Sabre\CalDAV\Principal\Collection($principals),
    new Sabre\CalDAV\CalendarRootNode($principals, $calendars),
]);
$server->setBaseUri('/');
$server->addPlugin(new Sabre\DAV\Auth\Plugin(new Sabre\DAV\Auth\Backend\PDO($data), 'SabreDAV'));
$server->addPlugin(new Sabre\DAVACL\Plugin());
$server->addPlugin(new Sabre\CalDAV\Plugin());
$server->exec();
