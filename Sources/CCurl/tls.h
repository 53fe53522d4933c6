#pragma once

/* Both find the functions of OpenSSL through the handle that dlopen has returned for libcurl. */
void am_tls_load(void *libcurl);
void am_connection_load(void *libcurl);
