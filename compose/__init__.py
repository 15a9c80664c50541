"""Deployment files and the launcher. Without this file, the package `compose` of docker-compose would hide them."""
